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

export { EngineError, type EngineErrorCode } from '@murmuration/base';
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
export { isOnBattery, type MachineMemory, machineCores, machineMemory, othersMs } from '@murmuration/machine';
export type { EncodedDelta, ExecutionInput, ReplicatedParameters } from '@murmuration/parameters';
export { createEngine } from './child/create-engine.ts';
export { checkpointPosition } from './child/engine-checkpoint.ts';
export { openStoredModel } from './child/open-stored-model.ts';
export type { CommonState, StoredModel, StoredModelInit } from './child/stored-model.ts';
export { copyCheckpoint } from './disk/checkpoint.ts';
export type {
  Engine,
  EngineInit,
  EngineState,
  ExportOptions,
  PrivacyState,
  TrainingTrouble,
} from './engine.ts';
export type { Evaluation, Evaluator, ScoredDelta } from './evaluator.ts';
export { checkRun } from './graph/check-run.ts';
export { type ModelWithTokenizer, readModelFile, readModelWithTokenizer } from './graph/model-file.ts';
export { checkTokenizer, readTokenizer, type TokenizerChoice } from './graph/tokenizer-choice.ts';
export { vocabularyOf } from './graph/vocabulary.ts';
export type { LocalTrainer, TimeUse, TrainProgress } from './local-trainer.ts';
export { momentCount } from './optimizers/factored-moments.ts';
export { checkParameterCount } from './optimizers/parameters-max.ts';
export { type DeviceChoice, type DeviceName, type DeviceWish, deviceWishes } from './runtime/devices.ts';
export { loadRuntime, ownErrorsOnly } from './runtime/load-runtime.ts';
export { openInPlaceSession } from './runtime/open-session.ts';
export type { InPlaceSession } from './runtime/session.ts';
export { resolveDevice } from './training/device/resolve-device.ts';
export { estimateTraining, type TrainingEstimate, type TrainingSizes } from './training/estimate-training.ts';
export type { StepParts } from './training/step-parts.ts';
export { evaluateText, openTextModel } from './use/evaluate-file.ts';
export {
  createExportedModel,
  type ExportedFile,
  type ExportedModel,
  readExportedModel,
} from './use/exported-model.ts';
export { generateFromFile } from './use/generate-from-file.ts';
export type { GenerationOptions } from './use/generation.ts';
export { type FileInspection, type InspectionLimits, inspectFile } from './use/inspect-file.ts';
export type {
  InspectionOptions,
  InspectionProgress,
  ModelInspection,
  SampleSizes,
} from './use/inspect-model.ts';
