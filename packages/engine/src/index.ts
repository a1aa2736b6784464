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

export { deviceWishes, EngineError, type EngineErrorCode } from '@murmuration/base';
export {
  type CheckedRun,
  type CountedRows,
  checkTexts,
  countRows,
  type MeasuredPart,
  openRunTokenizer,
  type ReadingProgress,
  type SamplesReport,
  type TextSamplesReport,
  type TextsReport,
  type UnitsReport,
  unitFieldOf,
} from '@murmuration/datasets';
export {
  type CommonState,
  createExportedModel,
  type Evaluation,
  type Evaluator,
  type ExportedFile,
  type ExportedModel,
  type ExportOptions,
  evaluateText,
  type FileInspection,
  type GenerationOptions,
  generateFromFile,
  type InspectionLimits,
  type InspectionOptions,
  type InspectionProgress,
  inspectFile,
  type ModelInspection,
  openTextModel,
  readExportedModel,
  type SampleSizes,
  type StoredModel,
  type StoredModelInit,
} from '@murmuration/evaluator';
export { isOnBattery, type MachineMemory, machineCores, machineMemory, othersMs } from '@murmuration/machine';
export type {
  EncodedDelta,
  ExecutionInput,
  ReplicatedParameters,
  ScoredDelta,
} from '@murmuration/parameters';
export {
  checkParameterCount,
  checkRun,
  checkTokenizer,
  type DeviceChoice,
  type DeviceName,
  type DeviceWish,
  estimateTraining,
  type InPlaceSession,
  type LocalTrainer,
  loadRuntime,
  type ModelWithTokenizer,
  momentCount,
  openInPlaceSession,
  ownErrorsOnly,
  type PrivacyState,
  readModelFile,
  readModelWithTokenizer,
  readTokenizer,
  resolveDevice,
  type StepParts,
  type TimeUse,
  type TokenizerChoice,
  type TrainingEstimate,
  type TrainingSizes,
  type TrainingTrouble,
  type TrainProgress,
  vocabularyOf,
} from '@murmuration/training';
export { createEngine } from './child/create-engine.ts';
export { checkpointPosition, checkpointSteps } from './child/engine-checkpoint.ts';
export { noLocalPart, openStoredModel } from './child/open-stored-model.ts';
export { copyCheckpoint, copyLastDelta } from './disk/checkpoint.ts';
export type { SavingProgress } from './disk/checkpoint-file.ts';
export type { CheckpointPlan, Engine, EngineInit, EngineState } from './engine.ts';
export type { DeltaFile } from './process/delta-files.ts';
