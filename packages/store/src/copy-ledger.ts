/**
 * A copy of a folder's ledger, as it was at one instant, though its peer may be writing to it. Whoever opens the copy as
 * a folder's ledger has a copy of the peer: it votes by a new key.
 */
import { writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { BlobIndex } from './blob-index.ts';
import { openDatabase } from './database.ts';
import { storeErrorOf } from './errors.ts';
import { checkHeader } from './ledger-format.ts';
import { markLost } from './mark.ts';

/** A file of the folder that belongs to a copied ledger. */
export interface LedgerFile {
  /** Its path in the folder, with slashes. */
  readonly name: string;
  readonly size: number;
}

export interface CopyLedgerInit {
  readonly directory: string;
  /** The new file; there must be none. */
  readonly target: string;
  /** Whether all blobs belong to the copy, or only those that whoever goes on from it needs. */
  readonly hasEveryBlob: boolean;
}

/**
 * Copies the ledger, and returns the files that whoever goes on from it needs: the newest snapshot, what is pinned, and
 * the blobs since the last snapshot but one. The peer may remove one of them at any time; a folder without it counts it
 * as absent. Throws `StoreError` `missing`, `unknown-version`, `corrupt`, `disk-full`, `no-access`.
 */
export function copyLedger({ directory, target, hasEveryBlob }: CopyLedgerInit): readonly LedgerFile[] {
  const path = join(directory, 'ledger.sqlite');
  checkHeader(path);
  const ledger = openDatabase(path, true);
  try {
    writeFileSync(target, '', { mode: 0o600, flag: 'wx' });
    ledger.run('VACUUM INTO ?', target);
  } catch (error) {
    throw storeErrorOf(error, target);
  } finally {
    ledger.close();
  }
  const copy = openDatabase(target, false);
  try {
    markLost(copy);
    return new BlobIndex(copy, directory)
      .needed(hasEveryBlob)
      .map(({ path: file, size }) => ({ name: relative(directory, file).replaceAll(sep, '/'), size }));
  } finally {
    copy.close();
  }
}
