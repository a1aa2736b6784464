/**
 * What one can do with a run besides training in it: found it, let it go on, ask where it is, link to it, invite and exclude peers,
 * read and check its ledger, prove a share of the work, use its model, find out what keeps a peer from it, reopen it,
 * leave it. Each function works on the folder of a peer, and prints nothing. What does not come about is a `RunError`,
 * or another `FactError` with a code and facts.
 *
 * @example
 * const { runId } = await found({ directory: 'my-run', name: 'our model', model: textModel(sizes) });
 * const peer = await createPeer({ config: { directory: 'my-run', data: ['texts'] } });
 * const link = formatRunLink({ runId, peers: peer.addresses() });
 * const invited = await invite({ directory: 'my-run', guest: '12D3KooW…', link });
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
export { trainAlone } from './alone/open-alone.ts';
export type { Comparison, SetCurves } from './alone/set-curves.ts';
export type { AloneNews, AloneResult, TrainAloneOptions } from './alone/train-alone.ts';
export { type Backup, type BackupOptions, backUp } from './backup/back-up.ts';
export type { BackupFacts } from './backup/backup-format.ts';
export { type Restored, type RestoreOptions, restore } from './backup/restore.ts';
export { diagnose } from './diagnosis/diagnose.ts';
export type {
  DiagnoseOptions,
  Diagnosis,
  MachineDiagnosis,
  NetworkDiagnosis,
  Verdict,
} from './diagnosis/diagnosis.ts';
export { RunError } from './errors.ts';
export type {
  EvaluatedRound,
  ReleasedRound,
  RunEvaluations,
  StateEvaluation,
} from './evaluations/evaluations-of.ts';
export { limitInWords, resultInWords, valueInWords } from './evaluations/result-in-words.ts';
export { exportedRound, exportKindsOf } from './export/export-choices.ts';
export { type SavedModel, type SaveModelOptions, saveModel } from './export/save-model.ts';
export { evaluationsIn } from './folder/evaluations-in.ts';
export { type Farewell, type LeaveOptions, leave, leaveWaitMs } from './folder/leave.ts';
export type { LimitCost, RoundPace } from './folder/limit-costs.ts';
export { type LimitsReport, limitsOf } from './folder/limits.ts';
export { peerOf } from './folder/peer-of.ts';
export { type PolicyReport, policyOf } from './folder/policy.ts';
export { removeFolder } from './folder/remove-folder.ts';
export { settingsOf } from './folder/run-of.ts';
export { type RunRules, type RunStatus, statusOf } from './folder/status.ts';
export { stopPeer } from './folder/stop-peer.ts';
export { type ExcludeOptions, type ExclusionState, exclude } from './founders/exclude.ts';
export { type ExtendOptions, type Extension, extend } from './founders/extend.ts';
export { type FoundedRun, type FoundOptions, found } from './founders/found.ts';
export { type InvitedLink, type InviteOptions, invite } from './founders/invite.ts';
export { type RecoverOptions, type Recovery, type RecoveryPlan, recover } from './founders/recover.ts';
export { type Release, type ReleaseOptions, release } from './founders/release.ts';
export {
  type SignedBySpare,
  type SpareOptions,
  type SparePlan,
  signWithSpare,
} from './founders/sign-with-spare.ts';
export { type Spare, spareIn } from './founders/spare-key.ts';
export type { WayOn } from './founders/way-on.ts';
export type { ContributionLine, PeerSummary } from './ledger/contributions.ts';
export { checkProofFile, type ProvenShare, writeProofFile } from './ledger/proof-file.ts';
export { type ProveOptions, proveShare } from './ledger/prove-share.ts';
export { type Log, type LogOptions, type LogRound, readLog } from './ledger/read-log.ts';
export { type LedgerPlace, type Verification, type VerifyOptions, verify } from './ledger/verify.ts';
export { checkpointLink } from './links/checkpoint-link.ts';
export { type CurrentLink, currentLink } from './links/current-link.ts';
export { formatRunLink } from './links/link-url.ts';
export { formatRunWord } from './links/link-word.ts';
export { parseRunLink } from './links/parse-link.ts';
export type { RunLink } from './links/run-link.ts';
export { type BestRound, bestRound } from './model/best-round.ts';
export type { CertifiedModel, CommonModel } from './model/common-model.ts';
export type { EvaluatedSet, EvaluateSetsOptions, SetProgress } from './model/evaluate-sets.ts';
export { type MadeVocabulary, makeVocabulary, type VocabularyOptions } from './model/make-vocabulary.ts';
export {
  contextDefault,
  type FileModel,
  type FileModelOptions,
  modelFromFile,
} from './model/model-from-file.ts';
export { checkModelSize, type ModelUse } from './model/model-size.ts';
export type { ChosenSet, SetLimit } from './model/named-sets.ts';
export type { NewestModel, NewestModelOptions, ReadyModel } from './model/newest-model.ts';
export { openCommonModel, openNewestModel } from './model/open-model.ts';
export {
  type EvaluatedData,
  type EvaluateFileOptions,
  type EvaluateOptions,
  type ExportedFiles,
  type ExportModelOptions,
  evaluate,
  exportModel,
  type GenerateOptions,
  generate,
  type ModelPlace,
} from './model/use-model.ts';
export { evaluateSets, setsToFoundWith } from './model/use-sets.ts';
export { type DeltaTensor, type OpenedDelta, type OpenedThing, openSent } from './sent/open-sent.ts';
export { readSent, type SentOptions, type SentReport } from './sent/read-sent.ts';
export { type SentSums, sumSent } from './sent/sum-sent.ts';
export { describeRows } from './texts/describe-rows.ts';
export { type DescribedTexts, describeTexts, type TextsOptions } from './texts/describe-texts.ts';
export { type MeasureTextsOptions, measureTexts, type TextMeasure } from './texts/measure-texts.ts';
export { type OwnTexts, ownTexts } from './texts/own-texts.ts';
export type { Finding } from './watching/findings.ts';
export { watchRun } from './watching/open-watch.ts';
export type { Warning } from './watching/warnings.ts';
export type { LearningCurves, RunPicture, RunWatch, WatchedPeer } from './watching/watch-run.ts';
