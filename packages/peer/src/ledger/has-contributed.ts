import type { PeerId } from '@murmuration/base';
import { readLedgerState, readLedgerWork } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

/** Whether the stored ledger, up to a height, has certified work of a peer. */
export function hasContributed(
  store: Pick<Store, 'state' | 'everyEntry'>,
  peer: PeerId,
  heightMax: number,
): boolean {
  // The state outlasts entries that a checkpoint replaced, and the entries outlast a membership.
  const state = store.state(heightMax);
  if (state && readLedgerState(state).members.some((member) => member.peer === peer && member.tokens > 0))
    return true;
  for (const { height, bytes } of store.everyEntry()) {
    if (height > heightMax) break;
    if (readLedgerWork(bytes).some(({ author }) => author === peer)) return true;
  }
  return false;
}
