/**
 * What one can do with a run: create it, train in it, let it go on, ask where it is, link to it, invite and exclude peers,
 * read and check its ledger, prove a share of the work, use its model, find out what keeps a peer from it, reopen it,
 * leave it. Each function works on the folder of a peer, and prints nothing. What does not come about is a `RunError`,
 * or another `FactError` with a code and facts.
 *
 * @example
 * const job = await train({ directory: 'run', model: 'HuggingFaceTB/SmolLM2-135M-Instruct', data: ['chats.jsonl'] });
 * await job.peer.finished;
 * const chat = await openChat({ directory: 'run' });
 * console.log(await chat.ask('Where is our cabin?'));
 */
export { type Cid, FactError, type PeerId, type RunConfig } from '@murmuration/base';
export type { DocumentsReport } from '@murmuration/documents';
export type {
  LedgerVerdict,
  MeasuredRound,
  MetPeer,
  PeerStatus,
  RunModel,
  RunOptions,
  SavedStatus,
  StateChoice,
} from '@murmuration/peer';
export type { Checkpoint, InvitedRole } from '@murmuration/protocol';
export { RunError } from './errors.ts';
export { settingsOf } from './run-of.ts';

// Train: what `murmur train`, `murmur part found` and `murmur join` do.

export type { DataReview, JoinPlan } from '@murmuration/peer';
export type { Progress } from './create/progress.ts';
export type { PeerRequest, TrainRequest } from './create/request.ts';
export { join, planJoin, planTraining, train } from './train/open-training.ts';
export type { TrainingPlan } from './train/plan.ts';
export type { Job, TrainingJob, TrainOptions } from './train/train.ts';

// Prepare: inspect the data, train a tokenizer, load a base model.

export {
  classifierFromEncoder,
  type EncoderModel,
  type EncoderOptions,
} from './prepare/classifier-from-encoder.ts';
export { describeRows } from './prepare/describe-rows.ts';
export { type DescribedTable, describeTable } from './prepare/describe-table.ts';
export { type DescribedTexts, describeTexts, type TextsOptions } from './prepare/describe-texts.ts';
export { type MadeVocabulary, makeVocabulary, type VocabularyOptions } from './prepare/make-vocabulary.ts';
export { type MeasureTextsOptions, measureTexts, type TextMeasure } from './prepare/measure-texts.ts';
export {
  contextDefault,
  type FileModel,
  type FileModelOptions,
  modelFromFile,
} from './prepare/model-from-file.ts';
export { checkModelSize, type ModelUse, tooLargeError } from './prepare/model-size.ts';
export { type OwnTexts, ownTexts } from './prepare/own-texts.ts';

// Govern: create a run and sign the decisions of its founders.

export { type AcceptOptions, acceptAmendment } from './amend/accept-amendment.ts';
export type { AmendOptions, SignedAmendment } from './amend/amend.ts';
export { amend } from './amend/open-amend.ts';
export type { AmendmentPlan } from './audit/amendment-plan.ts';
export { type ExcludeOptions, type ExclusionState, exclude } from './govern/exclude.ts';
export { type ExtendOptions, type Extension, extend } from './govern/extend.ts';
export { type FoundedRun, type FoundOptions, found } from './govern/found.ts';
export { type InvitedLink, type InviteOptions, invite } from './govern/invite.ts';
export { type RecoverOptions, type Recovery, type RecoveryPlan, recover } from './govern/recover.ts';
export { type Release, type ReleaseOptions, release } from './govern/release.ts';
export {
  type SignedBySpare,
  type SpareOptions,
  type SparePlan,
  signWithSpare,
} from './govern/sign-with-spare.ts';
export { type Spare, spareIn } from './govern/spare-key.ts';
export type { WayOn } from './govern/way-on.ts';

// Parts: a model of a frozen trunk and parts, each of which is a run of its own.

export type { EditionReport, PartReport } from './parts/edition-report.ts';
export type { KeepOptions, RunningKeeper } from './parts/keep-parts.ts';
export type { ListedEdition, ListOptions } from './parts/list-parts.ts';
export type { Offered, OfferOptions } from './parts/offer-part.ts';
export { type PartOperations, partOperations } from './parts/open-parts.ts';

// Join: links to a run, and connection diagnostics.

export { checkpointLink } from './join/checkpoint-link.ts';
export { type CurrentLink, currentLink } from './join/current-link.ts';
export { diagnose } from './join/diagnose.ts';
export type {
  DiagnoseOptions,
  Diagnosis,
  MachineDiagnosis,
  NetworkDiagnosis,
  TrainerDiagnosis,
  Verdict,
} from './join/diagnosis.ts';
export { formatRunLink } from './join/link-url.ts';
export { formatRunWord } from './join/link-word.ts';
export { parseRunLink } from './join/parse-link.ts';
export type { RunLink } from './join/run-link.ts';

// Operate: limit, stop, back up and remove a peer.

export { type Backup, type BackupOptions, backUp } from './operate/backup/back-up.ts';
export type { BackupFacts } from './operate/backup/backup-format.ts';
export { type Restored, type RestoreOptions, restore } from './operate/backup/restore.ts';
export { type Farewell, type LeaveOptions, leave, leaveWaitMs } from './operate/leave.ts';
export type { LimitCost, RoundPace } from './operate/limit-costs.ts';
export { type LimitsReport, limitsOf } from './operate/limits.ts';
export { peerOf } from './operate/peer-of.ts';
export { type PolicyReport, policyOf } from './operate/policy.ts';
export { removeFolder } from './operate/remove-folder.ts';
export { stopPeer } from './operate/stop-peer.ts';
export { type WithdrawOptions, withdrawFromReplay } from './operate/withdraw.ts';
export { withdrawClassSums } from './operate/withdraw-sums.ts';

// Monitor: status and warnings.

export { type BestRound, bestRound } from './monitor/best-round.ts';
export type { Finding } from './monitor/findings.ts';
export { pictureOf, stallIn, statusOf, watchRun } from './monitor/open-watch.ts';
export { type Stall, stallOf } from './monitor/stall.ts';
export type { RunRules, RunStatus } from './monitor/status.ts';
export type { Warning } from './monitor/warnings.ts';
export type { LearningCurves, RunPicture, RunWatch, WatchedPeer } from './monitor/watch-run.ts';

// Personal: the shared model after local fine-tuning, and whether joining paid off.

export type { Comparison, SetCurves } from './personal/baseline/set-curves.ts';
export type { AloneNews, AloneResult, TrainAloneOptions } from './personal/baseline/train-alone.ts';
export { compareModels, trainAlone, trainPersonal } from './personal/open-personal.ts';
export type {
  CompareOptions,
  ModelComparison,
  PersonalModel,
  PersonalOptions,
  PersonalProgress,
} from './personal/personal.ts';

// Audit: the ledger, evaluation results, and what a peer has sent.

export type { ContributionLine, PeerSummary } from './audit/contributions.ts';
export type { DeltaTensor } from './audit/delta-tensors.ts';
export { evaluationsIn } from './audit/evaluations-in.ts';
export type {
  EvaluatedRound,
  ReleasedRound,
  RunEvaluations,
  StateEvaluation,
} from './audit/evaluations-of.ts';
export { type OpenedDelta, type OpenedThing, openSent } from './audit/open-sent.ts';
export { checkEditionFile, checkProofFile, type ProvenShare, writeProofFile } from './audit/proof-file.ts';
export { type ProveOptions, proveShare } from './audit/prove-share.ts';
export { type Log, type LogOptions, type LogRound, readLog } from './audit/read-log.ts';
export { readSent, type SentOptions, type SentReport } from './audit/read-sent.ts';
export { limitInWords, resultInWords, valueInWords } from './audit/result-in-words.ts';
export { type SentSums, sumSent } from './audit/sum-sent.ts';
export { type LedgerPlace, type Verification, type VerifyOptions, verify } from './audit/verify.ts';

// Chat: a conversation with the model.

export type { AskOptions, Chat, ChatEvent, ChatOptions } from './chat/chat.ts';
export { openChat } from './chat/open-chat.ts';

// Use: evaluate, predict, generate and export.

export type { PastAmendment } from './audit/amendment-plan.ts';
export { countClasses } from './prepare/count-classes.ts';
export { evaluateAllSites } from './use/all-sites/evaluate-all-sites.ts';
export type { AllSitesOptions, AllSitesResults } from './use/all-sites/results.ts';
export type { CertifiedModel, CommonModel } from './use/common-model.ts';
export { evaluate } from './use/eval/evaluate.ts';
export type { EvaluatedSet, EvaluateSetsOptions, SetProgress } from './use/evaluate-sets.ts';
export { exportedRound, exportKindsOf } from './use/export/export-choices.ts';
export { type ExportedFiles, type ExportModelOptions, exportModel } from './use/export/export-onnx.ts';
export { type SavedModel, type SaveModelOptions, saveModel } from './use/export/save-model.ts';
export { hasLocalStatistics } from './use/local-statistics.ts';
export { metricsInWords } from './use/metrics-in-words.ts';
export type { ChosenSet, SetLimit } from './use/named-sets.ts';
export type {
  ModelPlace,
  NewestModel,
  NewestModelOptions,
  PartWish,
  ReadyModel,
} from './use/newest-model.ts';
export { openCommonModel, openNewestModel } from './use/open-model.ts';
export { predict } from './use/predict/predict.ts';
export type { PredictedRow, PredictionSummary, PredictOptions } from './use/predict/prediction.ts';
export {
  type EvaluatedData,
  type EvaluateFileOptions,
  type EvaluateOptions,
  type GenerateOptions,
  generate,
  generateWith,
} from './use/use-model.ts';
export { evaluateSets, setsToFoundWith } from './use/use-sets.ts';

// For our other packages. The npm package and the manual leave these out.

export { checkReceiptFile } from './audit/proof-file.ts';
export { proveReceipts } from './audit/prove-receipts.ts';
export { readVolunteers } from './audit/read-volunteers.ts';
export { generationThreads, openChosenModel } from './chat/chosen-model.ts';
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
export { flagOf, type NamedWeights, type RunSettings, settingsIn } from './create/settings.ts';
export { knownOf, type TrainingOptions, trainingRequest } from './create/training-request.ts';
export { baseModelIn } from './monitor/open-watch.ts';
export { bagOfWordsWarnings, outcomeWarnings } from './monitor/outcome-warnings.ts';
export {
  amountOfBytes,
  type LimitOptions,
  limitReaders,
  limitsChangeOf,
  orNone,
} from './operate/limits-from-words.ts';
export { stopHolder } from './operate/stop-peer.ts';
export { replayOf } from './operate/withdraw.ts';
export { checkHasClassSums } from './operate/withdraw-sums.ts';
export { describeRecordings } from './prepare/describe-recordings.ts';
export type { OfferedModel } from './review/offered-models.ts';
export type { AskedTable } from './review/questions.ts';
export type { ReviewedFile } from './review/review-files.ts';
export type { ReviewQuestions, StartReview } from './review/review-start.ts';
export type { Reading, StartForm } from './review/start-form.ts';
export { environmentFileOf, proxyVariables } from './service/environment-file.ts';
export { launchdPlan } from './service/launchd.ts';
export { ServiceManager } from './service/manager.ts';
export type { ServiceInit, ServiceOptions } from './service/service.ts';
export { appendLog, supervise } from './service/supervisor.ts';
export { systemdPlan } from './service/systemd.ts';
export { taskPlan } from './service/task-scheduler.ts';
export { savedData, startPeer } from './train/open-training.ts';
export { resultSections } from './use/all-sites/result-sections.ts';
export { checkMayExport } from './use/export/exported-state.ts';
export { nextStepsInWords, nextStepsOf } from './use/export/next-steps.ts';
export { driftInWords, metricRows, outcomeRows } from './use/metrics-in-words.ts';
export { temperatureDefault } from './use/use-model.ts';

/** They load the runtime, or the peer. */
export const chatOperations = (): Promise<typeof import('./chat/model-chat.ts')> =>
  import('./chat/model-chat.ts');
export const speechOperations = (): Promise<typeof import('./use/speech/speech-model.ts')> =>
  import('./use/speech/speech-model.ts');
export const reviewOperations = (): Promise<typeof import('./review/operations.ts')> =>
  import('./review/operations.ts');
export const policyWords = (): Promise<typeof import('./operate/policy-in-words.ts')> =>
  import('./operate/policy-in-words.ts');
