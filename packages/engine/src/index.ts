/**
 * The engine owns every tensor of a peer: the certified parameters θ, the local ones, the residual, the optimizer's
 * moments. It lives in a child process of lower priority; this package's factory starts that process and speaks to it.
 * Calls are served in the order in which they were made; one made while `train` runs is served between two steps.
 *
 * @example
 * const data = ['texts/fr'];
 * const engine = await createEngine({ run, runId, self, graph, directory, data, threads: 1, niceness: 10 });
 * await engine.train({ steps: 5, round: 0 });
 * const delta = await engine.encode({ base, baseHeight: 0 });
 */
export { createEngine, createFullEngine } from './child/create-engine.ts';
export {
  checkpointPosition,
  checkpointSteps,
  checkpointStepsWithoutNoise,
} from './child/engine-checkpoint.ts';
export { noLocalPart, openStoredModel } from './child/open-stored-model.ts';
export { copyCheckpoint, copyLastDelta, forgetLastDelta } from './disk/checkpoint.ts';
export type { SavingProgress } from './disk/checkpoint-file.ts';
export type { CheckpointPlan, Engine, EngineInit, EngineState, FullEngine } from './engine.ts';
export type { DeltaFile } from './process/delta-files.ts';
