import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { folderBytes, type OpenedBook, openSentBook, StoreError } from '@murmuration/store';

/** Notes in the book of a folder that its peer or its model was written somewhere, from where somebody may pass it on. */
export function noteFile(
  directory: string,
  kind: 'export' | 'backup' | 'report',
  { path, round, ...known }: { readonly path: string; readonly round?: number; readonly bytes?: number },
): void {
  const { bytes = statSync(path).isDirectory() ? folderBytes(path) : statSync(path).size } = known;
  let book: OpenedBook | undefined;
  try {
    book = openSentBook(directory);
    book.noteSent({ kind, name: `${basename(path)} ${Date.now()}`, bytes, to: null, round });
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'disk-full') throw error;
    process.emitWarning(`The egress log lacks this ${kind}: the disk of ${directory} is full.`);
  } finally {
    book?.close();
  }
}
