/** The ledger's rules without consensus: peers and blocks have made-up names, and every block is final at once. */
import { type Cid, cidOf, type PeerId, peerIdOf, type RunConfig } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { Execution, Testimony } from '@murmuration/protocol';
import { nextState } from '../../packages/protocol/src/ledger/next-state.ts';
import { type LedgerState, weightContext } from '../../packages/protocol/src/state.ts';
import { executionOf } from '../../packages/protocol/src/weights.ts';

export const peerOf = (index: number): PeerId =>
  peerIdOf(new Uint8Array(32).fill(index + 1).fill(index + 1 + (index >> 8), 16));

export const blockAt = (height: number): Cid =>
  cidOf(new TextEncoder().encode(`block ${height}`), 'dag-cbor');

/** A delta that is neither in a block nor too old. */
export interface Offer {
  readonly trainee: { readonly index: number };
  readonly delta: EncodedDelta;
  /** Counts its author's deltas from 0. */
  readonly sequence: number;
  readonly testimony?: Testimony | undefined;
}

/** The execution of the block of a height, as every voter computes it, and the ledger's state after it. */
export function decide(
  run: RunConfig,
  state: LedgerState,
  offers: readonly Offer[],
  height: number,
): { readonly execution: Execution; readonly state: LedgerState } {
  const contributions = offers.map(({ trainee, delta, sequence, testimony }) => ({
    ...delta,
    cid: delta.blob,
    author: peerOf(trainee.index),
    sequence,
    blobBytes: delta.bytes.length,
    testimony,
  }));
  contributions.sort((a, b) => (a.cid < b.cid ? -1 : 1));
  return {
    execution: executionOf(weightContext(run, state), blockAt(height - 1), height, contributions),
    state: nextState(run, state, height, contributions, []),
  };
}
