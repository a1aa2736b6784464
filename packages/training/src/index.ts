/**
 * Local training on the CPU, on a GPU, with DP-SGD or in an external trainer; text generation; and generative replay.
 * This is the only package that loads onnxruntime, and importing it does not.
 */
export { errorTailBytes, probeTuning } from './defaults.ts';
export { latestDevice, rememberDevice, rememberedDevice, spareDevices } from './device/remembered-device.ts';
export { checkRun } from './graph/check-run.ts';
export { createPredictor, type Predict } from './graph/distributions.ts';
export {
  amendedGenesis,
  checkSeeded,
  firstParameters,
  frozenWeights,
  seededPieces,
} from './graph/first-weights.ts';
export { openFrozenWeights } from './graph/frozen-weights.ts';
export { readModelFile, readModelWithTokenizer } from './graph/model-file.ts';
export { createPackedLoss } from './graph/packed-program.ts';
export { passesOf, sequencesIn } from './graph/passes.ts';
export { createForwardPass, createForwardProgram } from './graph/program.ts';
export { factsOf, withFrozenA, withPrivateTuning } from './graph/recipe-facts.ts';
export { type RunModel, readRunModel, sharedOf } from './graph/run-model.ts';
export { certifiesStatistics, statisticsLayersOf } from './graph/statistics-layers.ts';
export { checkGrows, textContextOf } from './graph/text-model.ts';
export { checkTokenizer, readTokenizer, type TokenizerChoice } from './graph/tokenizer-choice.ts';
export type { LocalTrainer, PoolTrainer, TimeUse, TrainProgress } from './local-trainer.ts';
export { type OpenedRun, openRun } from './open-run.ts';
export { momentCount } from './optimizers/factored-moments.ts';
export { createOptimizer, type Optimizer } from './optimizers/optimizer.ts';
export { checkParameterCount } from './optimizers/parameters-max.ts';
export { type PreparedTrainer, prepareTrainer } from './prepare-trainer.ts';
export type { PrivacyState } from './private/protection.ts';
export { type PrivateRandomness, secretRandomness } from './private/secret-random.ts';
export { whitenedParameters } from './private/whitened-adapters.ts';
export type { ProbeOrder, ProbeStatus } from './probe/probe-site.ts';
export { GenerativeReplay } from './replay/generative-replay.ts';
export { childOptions, childSettings } from './runtime/child-options.ts';
export type { DeviceChoice, DeviceName, DeviceWish } from './runtime/devices.ts';
export {
  createTensor,
  type InferenceSession,
  loadRuntime,
  ownErrorsOnly,
  type Tensor,
} from './runtime/load-runtime.ts';
export { createProfile } from './runtime/profile.ts';
export { createSession, runSession } from './runtime/session.ts';
export { createWeightFiles } from './runtime/weight-files.ts';
export { createSchedule, type Elsewhere, type Job, type Schedule } from './schedule/schedule.ts';
export { serveTrainer } from './served/serve-trainer.ts';
export { ServedProbe } from './served/served-probe.ts';
export { ServedSite } from './served/served-site.ts';
export type { ServedTrainer } from './served/served-trainer.ts';
export type { TrainerParts, TrainingState } from './served/trainer-parts.ts';
export { type Absence, generativeReplayOf, isGenerativeReplayOn } from './steps/absence.ts';
export { createLearner } from './steps/create-learner.ts';
export { estimateTraining, type TrainingEstimate } from './steps/estimate-training.ts';
export { exposureOf } from './steps/exposure.ts';
export type { Learner } from './steps/learner.ts';
export { type StepParts, waysToStep } from './steps/step-parts.ts';
export type { SiteGradient, SiteTrainer } from './steps/summed-steps.ts';
export { freshCounters, type TrainingCounters, unchargedStepsOf } from './steps/training-context.ts';
export { whenDoubled } from './steps/when-doubled.ts';
export { cleanUpTrainer, type OpenedTrainer } from './trainer/open-trainer.ts';
export type { TrainingInit } from './training-init.ts';
export { measureDevices } from './trials/measure-devices.ts';
export { rankDevices, resolveDevice } from './trials/resolve-device.ts';
export { findCards } from './trials/trial-process.ts';
export { tryStep } from './trials/trial-step.ts';
export type { TrainingTrouble } from './trouble.ts';
export { createWriter } from './writer/create-writer.ts';
export { drawToken, notFinite } from './writer/draw-token.ts';
export { WriterError } from './writer/errors.ts';
export type { LanguageModel, Reading } from './writer/language-model.ts';
export { promptOfText, promptOfTurns } from './writer/prompts.ts';
export {
  createRememberingModel,
  type RememberingModel,
  type RememberingModelInit,
} from './writer/remembering-model.ts';
export { createRereadingModel } from './writer/rereading-model.ts';
export { createSpeechDecoder } from './writer/speech/speech-decoder.ts';
export {
  createTranscriber,
  detectLanguage,
  type Segment,
  type Transcriber,
} from './writer/speech/transcriber.ts';
export { storageFor } from './writer/storage.ts';
export type {
  Alternative,
  LogprobOptions,
  Prompt,
  ScoredToken,
  WriteOptions,
  Writer,
  Written,
} from './writer/writer.ts';
export { checkpointAt, storageWithin } from './writer/writer-copy.ts';
