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
export type { DialReport, Surroundings, Traffic } from '@murmuration/network';
export { checkCertificate } from '@murmuration/network';
export type { GptConfig, Model } from '@murmuration/onnx';
export type { AuditedOpening, Checkpoint, LedgerEntry, LedgerFault, Role } from '@murmuration/protocol';
export type { Store } from '@murmuration/store';
export type { DeviceChoice, DeviceWish, TimeUse } from '@murmuration/training';
export { type Commands, writeCommand } from './commands/commands.ts';
export { readWish, writeSigned, writeWantedEnd, writeWish } from './commands/shorthands.ts';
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
export type { RunModel, UnstoredRunModel } from './founding/run-model.ts';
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
