import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ReadFile } from '@murmuration/documents';
import { writeWholeFile } from '@murmuration/system';
import { formatVersion } from '../defaults.ts';

/** Has the form of an index, and names the files of stores that were made anew. */
const earlierName = 'read-earlier.jsonl';

export const storeNames = ['tokens', 'few-tokens', 'unit-tokens'] as const;

/** No file has this size, so an erased one is never recalled. */
const erasedSize = -1;

export const isErased = ({ size }: ReadFile): boolean => size === erasedSize;

/** What stays of a file whose tokens are gone: that the model was trained on it. */
export const withoutText = ({ path, format }: ReadFile): ReadFile => ({
  path,
  format,
  size: erasedSize,
  modifiedMs: 0,
  documents: 0,
  bytes: 0,
  beginning: '',
  digest: '',
});

function fileIn(line: string): ReadFile[] {
  try {
    return [(JSON.parse(line) as { readonly file: ReadFile }).file];
  } catch {
    return []; // The line is damaged.
  }
}

function filesIn(indexes: readonly string[]): ReadFile[] {
  const files = indexes.filter(existsSync).flatMap((index) => {
    // The first line says how they were made, and the last one may be half.
    const lines = readFileSync(index, 'utf8').split('\n').slice(1, -1);
    return lines.flatMap(fileIn);
  });
  // One store may have erased an earlier version of a file that another one has read since.
  const erasedFirst = [...files.filter(isErased), ...files.filter((file) => !isErased(file))];
  return [...new Map(erasedFirst.map((file) => [file.path, file])).values()];
}

/** Before a store is removed: the model has been trained on its files, whatever becomes of their tokens. */
export function keepFilesRead(store: string): void {
  const [earlier, index] = [join(dirname(store), earlierName), join(store, 'index.jsonl')];
  if (!existsSync(index)) return;
  const lines = filesIn([earlier, index]).map((file) => `${JSON.stringify({ file: withoutText(file) })}\n`);
  writeWholeFile(earlier, `{"version":${formatVersion}}\n${lines.join('')}`, {
    temporary: `${earlier}.partial`,
  });
}

/** All files that were read into a folder, as they were read last; absent where it has no tokens. */
export function filesRead(directory: string): readonly ReadFile[] | undefined {
  const indexes = storeNames.map((name) => join(directory, name, 'index.jsonl'));
  return indexes.some(existsSync) ? filesIn([join(directory, earlierName), ...indexes]) : undefined;
}

/** Whether version 0.8.0 or earlier began this cache. Version 0.9.0 marked the files that it went on reading or skipping as before. */
export const isEarlierCache = (directory: string): boolean =>
  existsSync(join(directory, 'kept-files.json')) ||
  [earlierName, ...storeNames.map((name) => join(name, 'index.jsonl'))]
    .map((name) => join(directory, name))
    .filter(existsSync)
    .some((index) => /^\{"version":[0-5]\b|"isKept":true/.test(readFileSync(index, 'utf8')));
