/** For our other packages only: any release may change these. */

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
export { keepAtMost } from './collections.ts';
export { improvingHeights, normHistory } from './defaults.ts';
export { createWalk } from './ledger/audit.ts';
export { firstEntryAt } from './ledger/checkpoint.ts';
export { EpochChain, type KnownEpoch, renewalRecordsOf } from './ledger/epoch-chain.ts';
export { genesisState } from './ledger/genesis-state.ts';
export { mayRegainSeat } from './ledger/opened-record.ts';
export { readLastRound } from './ledger/read-last-round.ts';
export { checkReceiptProof, encodeReceiptProof, type ProvenReceipts } from './ledger/receipt-proof.ts';
export { EpochSteps, LedgerProver } from './ledger/share-prover.ts';
export { encodeState } from './ledger/state-bytes.ts';
export { storedBase } from './ledger/stored-base.ts';
export { isOfOtherRun } from './machine/receiving/receive.ts';
export type { RosterView } from './replica-view.ts';
export { isBlockFull } from './size-limits.ts';
export { restartHeightMax } from './start.ts';
export {
  isReceiptAuthentic,
  parseReceipt,
  type Receipt,
  type ReceiptTerms,
  signReceipt,
} from './statements/receipt.ts';
export {
  isWithdrawalAuthentic,
  parseWithdrawal,
  signWithdrawal,
  type Withdrawal,
} from './statements/withdrawal.ts';
export { executionOf } from './weights.ts';
