import { type Cid, decodeKeptCbor, runDigest, sha256 } from '@murmuration/base';
import type { Block, Contribution } from '../block.ts';
import type { LedgerState } from '../state.ts';
import { decodeEntry } from './entry.ts';
import { decodeState } from './state-bytes.ts';

/** One round as the ledger tells it. */
export interface LedgerRound extends Omit<Block, 'parent' | 'execution'> {}

/** Reads a ledger entry for display; nothing is verified. Throws `ProtocolError` `bad-entry`. */
export function readLedgerEntry(bytes: Uint8Array, runId: Cid): LedgerRound {
  const { id, header, announcements } = decodeEntry(bytes, runDigest(runId), sha256);
  const { height, epoch, view, proposer, tensors, root } = header;
  const contributions = announcements.map(({ contribution }) => contribution);
  return { id, height, epoch, view, proposer, tensors, stateRoot: root, contributions };
}

/** Who brought how many tokens to a round, by an entry that this machine has checked before it kept it. */
export function readLedgerWork(bytes: Uint8Array): readonly Pick<Contribution, 'author' | 'tokens'>[] {
  const { announcements } = decodeKeptCbor(bytes) as { readonly announcements: readonly Uint8Array[] };
  return announcements.map(
    (announcement) => (decodeKeptCbor(announcement) as { readonly body: Contribution }).body,
  );
}

/** Who takes part after a block, and how many tokens each has brought. */
export type LedgerStanding = Pick<LedgerState, 'members' | 'guests' | 'voters' | 'tokens'>;

/** Reads the ledger state after a block for display; nothing is verified. Throws `ProtocolError` `bad-message`. */
export const readLedgerState = (bytes: Uint8Array): LedgerStanding => decodeState(bytes);
