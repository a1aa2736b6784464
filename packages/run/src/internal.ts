/** For our other packages only: any release may change these. */

export { sumsLength } from '@murmuration/delta/internal';
export { generationThreads, openChosenModel } from './chat/chosen-model.ts';
export { temperatureDefault } from './use/use-model.ts';

/** They load the runtime. */
export const chatOperations = (): Promise<typeof import('./chat/model-chat.ts')> =>
  import('./chat/model-chat.ts');
export const speechOperations = (): Promise<typeof import('./use/speech/speech-model.ts')> =>
  import('./use/speech/speech-model.ts');
export const reviewOperations = (): Promise<typeof import('./review/operations.ts')> =>
  import('./review/operations.ts');
export {
  adapterDeltas,
  adapterOptimizer,
  adapterOptions,
  fewPrivacyUnits,
} from '@murmuration/recipe/presets';
export { summedDataOf } from '@murmuration/secure';
export { checkReceiptFile } from './audit/proof-file.ts';
export { proveReceipts } from './audit/prove-receipts.ts';
export { readVolunteers } from './audit/read-volunteers.ts';
export { settledDataPaths } from './create/data-paths.ts';
export { type InitializedRun, initRun } from './create/init-run.ts';
export { isSetting, labelInNameMax } from './create/request.ts';
export { resolveModelOptions } from './create/resolve-model.ts';
export { roundsMax } from './create/schedule.ts';
export {
  classWeightRange,
  type Setting,
  type SettingName,
  settingGroups,
  settingTable,
} from './create/setting-table.ts';
export { flagOf, type NamedWeights, type RunSettings } from './create/settings.ts';
export { knownOf, type TrainingOptions, trainingRequest } from './create/training-request.ts';
export { baseModelIn } from './monitor/open-watch.ts';
export { bagOfWordsWarnings, outcomeWarnings } from './monitor/outcome-warnings.ts';
export { stopHolder } from './operate/stop-peer.ts';
export { replayOf } from './operate/withdraw.ts';
export { checkHasClassSums } from './operate/withdraw-sums.ts';
export { describeRecordings } from './prepare/describe-recordings.ts';
export type { OfferedModel } from './review/offered-models.ts';
export type { AskedTable } from './review/questions.ts';
export type { ReviewedFile } from './review/review-files.ts';
export type { ReviewQuestions, StartReview } from './review/review-start.ts';
export type { Reading, StartForm } from './review/start-form.ts';
export { startPeer } from './train/open-training.ts';
export { savedData } from './train/saved-data.ts';
export { resultSections } from './use/all-sites/result-sections.ts';
export { checkMayExport } from './use/export/exported-state.ts';
export { metricRows } from './use/metrics-in-words.ts';
export { driftInWords, outcomeRows } from './use/outcome-in-words.ts';
export type { SpeechModel, Transcript } from './use/speech/speech-model.ts';
