/**
 * Of which format a folder is, as its ledger says: SQLite keeps two numbers for the programs that use it. A folder of
 * a later format is refused before anything in it changes.
 */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { otherFormat, storeFormat } from '@murmuration/base';
import { StoreError, translated } from './errors.ts';

/** `MURM`: tells our ledger from any other SQLite file. */
export const applicationId = 0x4d55524d;

/** Where SQLite's header has `user_version` and `application_id` (https://sqlite.org/fileformat.html, section 1.3). */
const [versionAt, applicationAt, headerBytes] = [60, 68, 100];

/** Throws `StoreError` `unknown-version` unless a ledger's `user_version` is ours or an earlier one. */
export function checkFormat(path: string, version: number): void {
  if (version < 1 || version > storeFormat)
    throw new StoreError(otherFormat(dirname(path), version, storeFormat), {
      code: 'unknown-version',
      path,
      version,
    });
}

/**
 * Reads the ledger's first bytes only: whoever opens the database, or locks the folder, writes to it. Where a killed
 * peer left those bytes in the write-ahead log, `openDatabase` finds the format. Throws like `checkFormat`.
 */
export function checkHeader(path: string): void {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return;
  const header = Buffer.alloc(headerBytes);
  translated(path, () => {
    const file = openSync(path, 'r');
    readSync(file, header, 0, headerBytes, 0);
    closeSync(file);
  });
  if (header.readUInt32BE(applicationAt) === applicationId) checkFormat(path, header.readUInt32BE(versionAt));
}
