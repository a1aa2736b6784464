/**
 * The replica: one peer's view of a run, as a pure machine. `handle(event, now)` returns effects; time, randomness,
 * hashing and signing come in; sends, timers, fetches, state changes go out as values. It moves digests and
 * decisions, never tensors. docs/protocol is the normative text.
 *
 * The driver performs the effects of one call in order, and each before the next: a `persist` is durable before the
 * `publish` that follows it. `execute`, `fetch` and `sync` are answered later by events.
 */
export { type Amendment, nameSecret, parseAmendment, type RollBack } from './amendment/amendment.ts';
export { differencesOf, type SettingChange, whyUnamendable } from './amendment/differences.ts';
export { hasQuorum, isAuthentic, type SigningKey, signedBy, signersOf } from './amendment/signatures.ts';
export {
  isSameSuccession,
  type Succession,
  Successions,
  successionIn,
  successionTo,
} from './amendment/successions.ts';
export { type Fork, successorOf } from './amendment/successor.ts';
export type {
  AggregationInput,
  Block,
  BlockId,
  Contribution,
  ContributionDraft,
  Execution,
  LedgerEntry,
} from './block.ts';
export { keepAtMost } from './collections.ts';
export { meanLoss, saidLoss } from './contribution-loss.ts';
export {
  improvingHeights,
  normHistory,
  offerBytesMax,
  partsMax,
  releaseTextBytesMax,
  shareProofBytesMax,
} from './defaults.ts';
export { ProtocolError } from './errors.ts';
export {
  type Audit,
  type AuditedBlock,
  type AuditedChange,
  type AuditedOpening,
  createAudit,
  createWalk,
  type JudgedAuthor,
  type LedgerFault,
} from './ledger/audit.ts';
export { baseOf, type Checkpoint, firstEntryAt, firstEntryOf, openCheckpoint } from './ledger/checkpoint.ts';
export { EpochChain, type KnownEpoch, renewalRecordsOf } from './ledger/epoch-chain.ts';
export type { Evaluations } from './ledger/evaluations.ts';
export { genesisState } from './ledger/genesis-state.ts';
export { mayRegainSeat, rivalVoters } from './ledger/opened-record.ts';
export { type LedgerRound, readLedgerEntry, readLedgerState, readLedgerWork } from './ledger/read-entry.ts';
export { readLastRound } from './ledger/read-last-round.ts';
export { checkReceiptProof, encodeReceiptProof, type ProvenReceipts } from './ledger/receipt-proof.ts';
export type { ChangeKind } from './ledger/roster-change.ts';
export { checkShareProof, type Share } from './ledger/share-proof.ts';
export { EpochSteps, LedgerProver } from './ledger/share-prover.ts';
export { scoredHeight, scoredPlaces, scoreOf, standingFactor, withAuthors } from './ledger/standings.ts';
export { encodeState } from './ledger/state-bytes.ts';
export { storedBase } from './ledger/stored-base.ts';
export { type WeighedDelta, weighEntries } from './ledger/weigh-entries.ts';
export type {
  DurableRecord,
  Effect,
  FetchPriority,
  Replica,
  ReplicaComponents,
  ReplicaEvent,
  ReplicaView,
  Role,
  Verdict,
  VoteKey,
} from './machine/interface.ts';
export { isOfOtherRun } from './machine/receiving/receive.ts';
export type { Report } from './machine/report.ts';
export { type CheckedEdition, checkEdition, editionIdOf, encodeEdition, isEdition } from './parts/edition.ts';
export { checkOffer, isPartOf, type Offer, signOffer, type Trunk } from './parts/offer.ts';
export { provisionalEntries } from './recovery/records.ts';
export { createReplica } from './replica.ts';
export type { RosterView } from './replica-view.ts';
export { type AgreedResults, areNear, holdOf, type NamedResult, nameResults } from './results.ts';
export { quorumOf } from './roster.ts';
export { isBlockFull } from './size-limits.ts';
export { restartHeightMax } from './start.ts';
export { type AskedPrivacy, askedInWords, type PrivacyClaim, problemOfClaim } from './statements/claim.ts';
export { Exclusions, type ExclusionTerms, parseExclusion, signExclusion } from './statements/exclusion.ts';
export { genesisBlockId } from './statements/header.ts';
export {
  checkInvitation,
  createInvitation,
  type Invitation,
  type InvitedRole,
  parseInvitation,
  signInvitation,
} from './statements/invitation.ts';
export {
  isNicknameAuthentic,
  type Nickname,
  type NicknameTerms,
  parseNickname,
  signNickname,
} from './statements/nickname.ts';
export {
  areSignaturesGood,
  createOpening,
  foundersNeeded,
  type Opening,
  openersNeeded,
  openersOf,
  openingName,
  parseOpening,
  signaturesMissing,
  signOpening,
} from './statements/opening.ts';
export { isReceiptAuthentic, parseReceipt, type Receipt, signReceipt } from './statements/receipt.ts';
export {
  type EvaluatedState,
  parseRelease,
  type ReleasedState,
  ReleasedStates,
  type ReleaseTerms,
  signRelease,
} from './statements/release.ts';
export type { Scores, Testimony } from './statements/testimony.ts';
export {
  isWithdrawalAuthentic,
  parseWithdrawal,
  signWithdrawal,
  type Withdrawal,
} from './statements/withdrawal.ts';
export { executionOf, lowerMedian } from './weights.ts';
