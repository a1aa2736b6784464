/**
 * Brings a data directory of 0.9.0 or earlier to the present format, at a peer's first start and after a restore. The
 * steps write down what such a directory leaves unsaid. They are one transaction, which raises the format last, so a crash
 * leaves either format whole. Nothing but the ledger's file changes: several directories share a privacy account.
 *
 * Commands that only read upgrade nothing, so they work beside an earlier version's peer. They infer the same records.
 */
import type { Store } from '@murmuration/store';
import { storedChain } from '../ledger/stored-chain.ts';
import { recordChoices } from '../memorizing/past-choices.ts';
import { earlierFilesOf, recordEarlierFiles } from './earlier-files.ts';

/** Every release that reads this run format creates bounded directories. */
const boundedFormat = 7;

/** Up to 0.7.0 none was recorded. A directory is bounded only if it cannot be from 0.6.0 or earlier. */
function recordRetention(store: Store): void {
  if (store.retention()) return;
  const [oldest] = storedChain(store);
  store.putRetention(oldest?.first === 0 && oldest.run.protocol >= boundedFormat ? 'bounded' : 'full');
}

/** Call it before a saved setting changes. Does nothing in a directory of the present format. Throws `StoreError`. */
export function upgrade(store: Store): void {
  if (!store.isOutdated()) return;
  store.atomically(() => {
    recordRetention(store);
    // Before the choices, whose absence shows that 0.9.0 has never started here.
    recordEarlierFiles(store, earlierFilesOf(store));
    recordChoices(store);
    store.raiseFormat();
  });
}
