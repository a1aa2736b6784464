import type { Store } from '@murmuration/store';
import { ledgerWindow } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { storedChain } from '../ledger/stored-chain.ts';
import type { PeerConfig } from '../peer-config.ts';

/** Every release that reads this run format creates bounded directories. */
const boundedFormat = 7;

/** Whether old ledger entries may be pruned or skipped. */
export const isBounded = (store: Pick<Store, 'retention'>): boolean => store.retention?.() === 'bounded';

/** Records the owner's choice. A directory without a record is bounded only if it cannot be from 0.6.0 or earlier. */
export function settleRetention(store: Store, chosen: PeerConfig['retention']): void {
  if (chosen) store.putRetention?.(chosen);
  if (store.retention?.()) return;
  const [oldest] = storedChain(store);
  store.putRetention?.(oldest?.first === 0 && oldest.run.protocol >= boundedFormat ? 'bounded' : 'full');
}

export function retentionStatus(
  store: Pick<Store, 'retention' | 'bounds'>,
): NonNullable<PeerStatus['retention']> {
  const bounds = isBounded(store) && store.bounds?.();
  return bounds
    ? { kind: 'bounded', ...bounds, ledgerBytes: ledgerWindow.bytes, ledgerRounds: ledgerWindow.rounds }
    : { kind: 'full' };
}
