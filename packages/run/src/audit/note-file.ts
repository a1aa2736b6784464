import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { folderBytes, openSentBook } from '@murmuration/store';

/** Notes in the book of a folder that its peer or its model was written somewhere, from where somebody may pass it on. */
export function noteFile(
  directory: string,
  kind: 'export' | 'backup',
  { path, round, ...known }: { readonly path: string; readonly round?: number; readonly bytes?: number },
): void {
  const { bytes = statSync(path).isDirectory() ? folderBytes(path) : statSync(path).size } = known;
  const book = openSentBook(directory);
  try {
    book.noteSent({ kind, name: `${basename(path)} ${Date.now()}`, bytes, to: null, round });
  } finally {
    book.close();
  }
}
