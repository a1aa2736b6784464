import type { Store } from '@murmuration/store';
import { ledgerWindow } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';

/** Whether old ledger entries may be pruned or skipped. */
export const isBounded = (store: Pick<Store, 'retention'>): boolean => store.retention() === 'bounded';

export function retentionStatus(
  store: Pick<Store, 'retention' | 'bounds'>,
): NonNullable<PeerStatus['retention']> {
  const bounds = isBounded(store) && store.bounds();
  return bounds
    ? { kind: 'bounded', ...bounds, ledgerBytes: ledgerWindow.bytes, ledgerRounds: ledgerWindow.rounds }
    : { kind: 'full' };
}
