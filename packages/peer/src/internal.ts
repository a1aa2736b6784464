/** For our other packages only: any release may change these. */

export { rendezvousHosts } from '@murmuration/network/internal';
export { holdLeaseMs, matchingSuccessor, type RegisteredVolunteer } from '@murmuration/session/internal';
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
export { type Ports, withPorts } from './ports.ts';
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
