/**
 * One peer of a run: wires store, network, engine and replica together, performs the replica's effects, trains, and
 * tells what happens to any number of listeners.
 *
 * @example
 * const peer = await createPeer({ runId, config: { directory: 'my-run', data: ['texts'] } });
 * peer.on((event) => console.log(event.kind));
 * await peer.finished;
 * await peer.stop();
 */

export type { Cid, PeerId, RunConfig, RunConfigInput } from '@murmuration/base';
export type { Engine } from '@murmuration/engine';
export type { GptConfig, Model } from '@murmuration/graph';
export type { DialReport, Surroundings, Traffic } from '@murmuration/network';
export { checkCertificate } from '@murmuration/network';
export type { AuditedOpening, Checkpoint, LedgerEntry, LedgerFault, Role } from '@murmuration/protocol';
export type { Store } from '@murmuration/store';
export type { DeviceChoice, DeviceWish, TimeUse } from '@murmuration/training';
export { type Commands, readWish, writeCommand } from './commands/commands.ts';
export { announceAt } from './connecting/announce-at.ts';
export { type LinkAddresses, type LinkAddressOptions, linkAddresses } from './connecting/link-addresses.ts';
export { usualPort } from './connecting/listen-addresses.ts';
export { lastAddresses, lastPort } from './connecting/saved-addresses.ts';
export { excludedPeers, loadExclusions } from './connecting/stored-exclusions.ts';
export { type NetworkTrial, type NetworkTrialInit, tryNetwork } from './connecting/try-network.ts';
export { createPeer } from './create-peer.ts';
export {
  type CreatedRun,
  createRun,
  draftRun,
  freshNonce,
  nameTokenizer,
  type RunDraft,
  type RunOptions,
  storeRun,
  type TextModelConfig,
  textModel,
} from './create-run.ts';
export { engineInitOf } from './engine-init.ts';
export { PeerError } from './errors.ts';
export type { PeerListener } from './events/listeners.ts';
export type { MetPeer } from './events/met-peers.ts';
export type { PeerEvent, RunPart } from './events/peer-event.ts';
export type { NamedPeer, PeerStatus, TrainerStatus } from './events/peer-status.ts';
export { lastStatus, type SavedStatus } from './events/saved-status.ts';
export { fetchRun } from './fetching/fetch-run.ts';
export { type PathModelConfig, pathModel } from './founding/path-model.ts';
export type { RunModel } from './founding/run-model.ts';
export { sizesOfModel } from './founding/run-weights.ts';
export { blocksAfter, isCertified, LedgerFollower } from './ledger/blocks-after.ts';
export { type LedgerSource, openStoredLedger } from './ledger/ledger-source.ts';
export { openRemoteLedger, type RemoteLedgerInit } from './ledger/remote-ledger.ts';
export type { ReplayedRange } from './ledger/replay.ts';
export { type AuditProgress, type LedgerVerdict, verifyLedger } from './ledger/verify-ledger.ts';
export { lengthOf } from './limits/hours.ts';
export {
  type Alternative,
  gigabytes,
  type MachineRoom,
  machineRoom,
  misfitInWords,
  roleOf,
  shortfallOf,
} from './limits/machine-fit.ts';
export {
  changedLimits,
  type Hours,
  type LimitsChange,
  type OwnersWish,
  type PeerLimits,
  type Rest,
  type UnenforcedLimit,
} from './limits/peer-limits.ts';
export {
  bestOf,
  betterThanLast,
  type HeldOutStatus,
  type MeasuredCurve,
  type MeasuredRound,
  measuredCurve,
  measuredRounds,
} from './measured-rounds.ts';
export { knownNicknames } from './nicknames/stored-nicknames.ts';
export { type OfflineRun, openOffline } from './offline.ts';
export { rememberKeeperOptions, savedKeeperOptions } from './parts/keeper-options.ts';
export { trunkFilesOf } from './parts/model-blobs.ts';
export { ModelNode, savedKeepers, saveLinkAddresses } from './parts/model-node.ts';
export { mayEnterUnasked } from './parts/own-keeper.ts';
export { draftPartRun } from './parts/part-run.ts';
export { noParts, runOrTrunkOf } from './parts/part-state.ts';
export type { Peer, PeerComponents, PeerInit } from './peer.ts';
export { type PeerConfig, type PeerConfigInput, parsePeerConfig, savedConfig } from './peer-config.ts';
export { checkLimitsIn, checkPeerIn, checkRunIn, checkWay } from './policy/check-policy.ts';
export { type Policy, policyPath, readPolicy } from './policy/policy.ts';
export {
  examplePolicy,
  limitsOfPolicy,
  type PolicyKey,
  type PolicyValues,
  type Way,
  ways,
} from './policy/policy-keys.ts';
export { checkBestMayLeave } from './privacy/best-round.ts';
export { checkLocalPartIsCharged, checkLocalPartMayLeave } from './privacy/local-part.ts';
export type { PrivacyStatus } from './privacy/privacy-watch.ts';
export { checkLedgerIsRemembered, hasHadPrivacy, noteRestored } from './privacy/protected-data.ts';
export { whyBudgetProtects, whyPolicyProtects } from './privacy/why-protected.ts';
export { type KeptState, keptState, type StateChoice } from './releases/kept-state.ts';
export { type KnownResults, knownResults, ownResults } from './releases/known-results.ts';
export { loadReleases, releasesIn } from './releases/stored-releases.ts';
export { runFiles } from './run-files.ts';
export { type Leaving, leavingElsewhere, leavingKinds, type Safety, safeties } from './sent/leaving-kinds.ts';
export { type DataRead, dataRead } from './session/data-read.ts';
export { stepsLeftMin } from './session/early-stopping.ts';
export { type EvaluationSet, evaluationSets, type SetStatus } from './session/evaluation-sets.ts';
export { measuredBytes } from './session/held-out-loss.ts';
export { type MeasuredLoss, type MeasuredSamples, measureLoss } from './session/measure-loss.ts';
export {
  keptReports,
  type MetricsReport,
  metricCurve,
  type RoundReport,
  reportOf,
} from './session/measured-metrics.ts';
export { type RoundMetrics, roundMetrics, untimedRounds } from './session/round-metrics.ts';
export { type KnownEnd, knownEnd, type WantedEnd } from './session/run-end.ts';

// For our other packages. The npm package and the manual leave these out.

export { lastSurvey } from './amendment/head-survey.ts';
export {
  alreadySigned,
  forkAt,
  noteAmendment,
  ownAmendment,
  signSuccession,
  stagedPath,
  stageRound,
} from './amendment/own-amendment.ts';
export { checkCombination } from './check-combination.ts';
export { checkTrainer } from './check-trainer.ts';
export { consentedNodes, rendezvousOf } from './connecting/rendezvous.ts';
export { notableRise } from './defaults.ts';
export { type Delivery, deliverWithdrawal } from './deliver-withdrawal.ts';
export { baseModelOf } from './fetching/base-model-name.ts';
export { checkLeftOut, leftOutWarnings, previewLeftOut } from './files/left-out-files.ts';
export { type FollowedColumns, followColumns, keepColumns } from './files/saved-columns.ts';
export { checkPatterns, settledPatterns } from './files/saved-patterns.ts';
export { afterHold, shortestRoundSeconds } from './founding/pool-settings.ts';
export { agreedModel, agreedRound } from './history/agreed-round.ts';
export { applyStored } from './history/apply-stored.ts';
export { chosenRound } from './history/chosen-round.ts';
export { checkPersonalMayLeave, personalModelCaveat } from './history/personal-consent.ts';
export { type PersonalFacts, personalFolder, personalPath } from './history/personal-state.ts';
export { noRound, readRound } from './history/read-round.ts';
export { recordedRound } from './history/round-sources.ts';
export { getJson, putJson } from './json-settings.ts';
export { Catalog, type ListedPart, type PartState } from './keeper/catalog.ts';
export { type EditionPart, editionOf, findPart, trunkName } from './keeper/edition.ts';
export { PartsError } from './keeper/errors.ts';
export { Keeper, type KnownKeeper } from './keeper/keeper.ts';
export { isModelLink, modelSecretOf } from './keeper/model-secret.ts';
export { restartOf } from './ledger/ledger-base.ts';
export { openLedgerNear } from './ledger/ledger-source.ts';
export { isRolledBack, runAt, type StoredRun, storedChain } from './ledger/stored-chain.ts';
export { storedSuccessions } from './ledger/stored-successions.ts';
export { unenforcedLimits } from './limits/unenforced-limits.ts';
export {
  isStricter,
  lapsedConsent,
  type PastChoices,
  pastChoices,
  recordChoices,
} from './memorizing/past-choices.ts';
export { type JoinPlan, previewJoin } from './memorizing/preview-join.ts';
export {
  askOwner,
  audienceOf,
  checkMemorize,
  type DataReview,
  noReplay,
  reviewData,
  reviewInRun,
} from './memorizing/review.ts';
export { allowsTag } from './memorizing/tag-consent.ts';
export { type Outcome, outcomeOf } from './outcome.ts';
export { saveConfig } from './peer-config.ts';
export { allWays } from './policy/policy-keys.ts';
export { checkHostData } from './pool/check-pool.ts';
export { volunteersIn } from './pool/pool-ports.ts';
export { readmitVolunteer } from './pool/readmissions.ts';
export { withPorts } from './ports.ts';
export { checkAskedPrivacy } from './privacy/asked-privacy.ts';
export { inheritStepsWithoutNoise, whyLocalPartIsUncovered } from './privacy/inherited-steps.ts';
export { stateFolder } from './privacy/ledger-folder.ts';
export { ledgerOf, protectedAmong } from './privacy/protected-data.ts';
export { protectionWarnings, whyDataAreProtected } from './privacy/why-protected.ts';
export { bestReplay } from './releases/best-replay.ts';
export { isDefaultChoice } from './releases/kept-state.ts';
export { noteBackup } from './restoring/restore-point.ts';
export { savePeer } from './running-peer.ts';
export { recordSumsWithdrawal } from './session/probe-watch.ts';
export { checkOwnSites, readSites } from './sums/check-sites.ts';
export { checkRunPlan } from './sums/plan-approval.ts';
export { checkPlan, studyOfPlan } from './sums/plan-file.ts';
export { storedTranscripts } from './sums/stored-transcripts.ts';
export { checkDoubts, doubtInWords, skippedFiles } from './upgrade/skipped-files.ts';
export { upgrade } from './upgrade/upgrade.ts';
