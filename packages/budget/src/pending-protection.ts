/**
 * Until its engine has accepted the data, a start protects them in a ledger of its own inside the machine's. So it can take
 * that back if it is refused, whatever other peers write meanwhile. A start that is stopped or killed leaves it there.
 */
import { existsSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '@murmuration/system';
import { nameOf } from './sketch-files.ts';

/** The pending ones come first: a reader then misses none that is confirmed meanwhile. */
export function withPending(ledger: string): readonly string[] {
  const folder = join(ledger, 'pending');
  return [...(existsSync(folder) ? readdirSync(folder) : []).map((name) => join(folder, name)), ledger];
}

export interface PendingProtection {
  readonly folder: string;
  /** Leaves the machine's ledger as it was before this start. */
  withdraw(): void;
  /** The same for the peer's own list, which otherwise refuses a later start that omits the option. */
  withdrawOwn(): void;
}

/** Starts with the same `terms` share a folder, so that restarts add none. */
export function pendingProtection(ledger: string, own: string, terms: unknown): PendingProtection {
  const [folder, list] = [
    join(ledger, 'pending', nameOf(JSON.stringify(terms))),
    join(own, 'protected.jsonl'),
  ];
  const [existed, listBytes] = [existsSync(folder), statSync(list, { throwIfNoEntry: false })?.size];
  return {
    folder,
    withdraw() {
      if (!existed) removeTree(folder);
    },
    withdrawOwn() {
      if (existsSync(list)) truncateSync(list, listBytes ?? 0);
    },
  };
}
