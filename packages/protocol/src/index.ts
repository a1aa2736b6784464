/**
 * The replica: one peer's view of a run, as a pure machine. `handle(event, now)` returns effects; time, randomness,
 * hashing and signing come in; sends, timers, fetches, state changes go out as values. It moves digests and
 * decisions, never tensors. docs/protocol is the normative text.
 *
 * The driver performs the effects of one call in order, and each before the next: a `persist` is durable before the
 * `publish` that follows it. `execute`, `fetch` and `sync` are answered later by events.
 */
export type {
  AggregationInput,
  Block,
  BlockId,
  Contribution,
  ContributionDraft,
  Execution,
  LedgerEntry,
} from './block.ts';
export { type ContributionLoss, meanLoss, saidLoss } from './contribution-loss.ts';
export {
  endingFormat,
  offerBytesMax,
  partsMax,
  releaseTextBytesMax,
  shareProofBytesMax,
} from './defaults.ts';
export { ProtocolError } from './errors.ts';
export {
  type Audit,
  type AuditComponents,
  type AuditedBlock,
  type AuditedChange,
  type AuditedOpening,
  type AuditInit,
  type AuditStep,
  createAudit,
  type JudgedAuthor,
  type LedgerFault,
} from './ledger/audit.ts';
export {
  baseOf,
  type Checkpoint,
  type CheckpointInit,
  firstEntryOf,
  openCheckpoint,
} from './ledger/checkpoint.ts';
export type { Evaluations } from './ledger/evaluations.ts';
export { rivalVoters } from './ledger/opened-record.ts';
export {
  type LedgerRound,
  type LedgerStanding,
  readLedgerEntry,
  readLedgerState,
  readLedgerWork,
} from './ledger/read-entry.ts';
export type { ChangeKind } from './ledger/roster-change.ts';
export { checkShareProof, type Share, shareProofVersion } from './ledger/share-proof.ts';
export { createShareProver, type ShareProver } from './ledger/share-prover.ts';
export {
  type Standing,
  type Standings,
  scoredHeight,
  scoredPlaces,
  scoreOf,
  standingFactor,
  withAuthors,
} from './ledger/standings.ts';
export { type WeighedDelta, weighEntries } from './ledger/weigh-entries.ts';
export type {
  DurableRecord,
  Effect,
  FetchPriority,
  Replica,
  ReplicaComponents,
  ReplicaEvent,
  ReplicaInit,
  ReplicaView,
  Role,
  Verdict,
  VoteKey,
} from './machine/interface.ts';
export type { Report } from './machine/report.ts';
export {
  type CheckedEdition,
  checkEdition,
  editionIdOf,
  encodeEdition,
  isEdition,
} from './parts/edition.ts';
export { checkOffer, isPartOf, type Offer, signOffer, type Trunk } from './parts/offer.ts';
export { provisionalEntries } from './recovery/records.ts';
export { createReplica } from './replica.ts';
export {
  type AgreedResults,
  areNear,
  type Hold,
  holdOf,
  type NamedResult,
  nameResults,
} from './results.ts';
export { quorumOf } from './roster.ts';
export {
  type AskedPrivacy,
  askedInWords,
  mechanisms,
  type PrivacyClaim,
  problemOfClaim,
} from './statements/claim.ts';
export {
  type Exclusion,
  Exclusions,
  type ExclusionsInit,
  type ExclusionTerms,
  parseExclusion,
  signExclusion,
} from './statements/exclusion.ts';
export { genesisBlockId } from './statements/header.ts';
export {
  checkInvitation,
  createInvitation,
  type Invitation,
  type InvitationTerms,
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
  encodeOpening,
  foundersNeeded,
  type Opening,
  type OpeningAuthority,
  type OpeningTerms,
  openersNeeded,
  openersOf,
  openingName,
  parseOpening,
  signaturesMissing,
  signOpening,
} from './statements/opening.ts';
export {
  type EvaluatedState,
  parseRelease,
  type ReleasedState,
  ReleasedStates,
  type ReleasedStatesInit,
  type ReleaseTerms,
  signRelease,
} from './statements/release.ts';
export { type Results, type Scores, scoresMax, type Testimony } from './statements/testimony.ts';
