import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeWholeFile } from '@murmuration/files';
import type { ReadFile } from '../documents/text-taker.ts';

/** Has the form of an index, and names the files of stores that were made anew. */
const earlierName = 'read-earlier.jsonl';

function fileIn(line: string): ReadFile[] {
  try {
    return [(JSON.parse(line) as { readonly file: ReadFile }).file];
  } catch {
    return []; // The line is damaged.
  }
}

function filesIn(indexes: readonly string[]): ReadFile[] {
  const files = indexes.filter(existsSync).flatMap((index) =>
    readFileSync(index, 'utf8')
      .split('\n')
      // The first line says how they were made, and the last one may be half.
      .slice(1, -1)
      .flatMap(fileIn),
  );
  return [...new Map(files.map((file) => [file.path, file])).values()];
}

/** Before a store is removed: the model has been trained on its files, whatever becomes of their tokens. */
export function keepFilesRead(store: string): void {
  const [earlier, index] = [join(dirname(store), earlierName), join(store, 'index.jsonl')];
  if (!existsSync(index)) return;
  const lines = filesIn([earlier, index]).map((file) => `${JSON.stringify({ file })}\n`);
  writeWholeFile(earlier, `{}\n${lines.join('')}`, { temporary: `${earlier}.partial` });
}

/** All files that were read into a folder, as they were read last; absent where it has no tokens. */
export function filesRead(directory: string): readonly ReadFile[] | undefined {
  const indexes = ['tokens', 'few-tokens', 'unit-tokens'].map((name) => join(directory, name, 'index.jsonl'));
  return indexes.some(existsSync) ? filesIn([join(directory, earlierName), ...indexes]) : undefined;
}
