/**
 * The engine owns every tensor of a peer: the certified parameters θ, the local ones, the residual, the optimizer's
 * moments. It lives in a child process of lower priority; `createEngine` starts that process and speaks to it.
 * Calls are served in the order in which they were made; one made while `train` runs is served between two steps.
 * `evaluator/` uses a model without changing it.
 */
export { createEngine } from './child/create-engine.ts';
export {
  checkpointPosition,
  checkpointSteps,
  checkpointStepsWithoutNoise,
} from './child/engine-checkpoint.ts';
export { type CommonState, noLocalPart, openStoredModel, type StoredModel } from './child/stored-model.ts';
export { copyCheckpoint, copyLastDelta, forgetLastDelta } from './disk/checkpoint.ts';
export type { SavingProgress } from './disk/checkpoint-file.ts';
export type { CheckpointPlan, Engine, EngineInit, EngineState, FullEngine } from './engine.ts';
export { answerFiles, evaluateFiles, openTextModel } from './evaluator/evaluate-file.ts';
export type { Evaluation } from './evaluator/evaluator.ts';
export {
  createExportedModel,
  type ExportedFile,
  type ExportedModel,
  readExportedModel,
} from './evaluator/exported-model.ts';
export { inspectFile } from './evaluator/inspect-file.ts';
export type { InspectionProgress } from './evaluator/inspect-model.ts';
export type { SampleLoss } from './evaluator/local-models.ts';
export { type PredictionHead, predictionHeadOf } from './evaluator/metrics/prediction-head.ts';
export { risksOf } from './evaluator/metrics/survival-tally.ts';
export type { GeneratedAnswers } from './evaluator/own-text/generated-answers.ts';
export type { OwnText } from './evaluator/own-text/own-text.ts';
export type { Recitation } from './evaluator/own-text/recitation.ts';
export { type SummedMetrics, summedMetrics } from './evaluator/sites/summed-metrics.ts';
export type { ExportOptions } from './evaluator/write-exported-model.ts';
export type { DeltaFile } from './process/delta-files.ts';
