import type { PeerId } from '@murmuration/base';
import { readLedgerState, readLedgerWork } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { ledgerReadWhole, restartRoundsMax } from '../defaults.ts';

/** Whether the stored ledger, up to a height, has certified work of a peer. */
export function hasContributed(
  store: Pick<Store, 'state' | 'entries'>,
  peer: PeerId,
  heightMax: number,
): boolean {
  // The state outlasts entries that a checkpoint replaced, and the entries outlast a membership.
  for (let height = heightMax; ; height--) {
    const state = store.state(height);
    const { members = [], guests = [] } = state ? readLedgerState(state) : {};
    if ([...members, ...guests].some((one) => one.peer === peer && one.tokens > 0)) return true;
    const [entry] = store.entries(height, 1);
    if (!entry || heightMax - height > (state ? ledgerReadWhole : restartRoundsMax)) return false;
    if (readLedgerWork(entry.bytes).some(({ author }) => author === peer)) return true;
  }
}
