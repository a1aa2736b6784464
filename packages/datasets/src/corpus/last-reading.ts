/** What came of the last reading, beside the tokens that are measured: as long as the same files count, it stays. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isPresent } from '@murmuration/documents';
import { removeTree, writeWholeFile } from '@murmuration/system';
import type { Tokenizer } from '@murmuration/tokenizer';
import { diskError } from '../errors.ts';
import { Column } from './column.ts';
import { chooseMeasured, type Measured } from './measured.ts';
import { createPacking, tokenBytesOf } from './stored-tokens.ts';
import type { StoredFile, TokenStore } from './token-store.ts';

export const measuredName = 'measured';
const noteName = 'reading.json';

export interface Reading extends Measured {
  /** Of the files that counted. */
  readonly digest: string;
  /** Bytes of the file with the tokens. */
  readonly size: number;
}

/** Files that are in a store, do not count, and are nowhere. */
function goneSince<Name extends string>(
  store: TokenStore<Name>,
  files: readonly StoredFile<Name>[],
): string[] {
  const counted = new Set(files);
  return [...store.files]
    .filter((stored) => !counted.has(stored) && !stored.isDouble && !isPresent(stored.file.path))
    .map(({ file }) => file.path);
}

const digestOf = (texts: readonly string[]): string => hash('sha256', JSON.stringify(texts));

const digestOfFiles = (files: readonly StoredFile[]): string =>
  digestOf(files.map(({ file, extents }) => `${file.digest} ${extents.training.start}`));

function readNote(directory: string): Reading | undefined {
  try {
    const reading = JSON.parse(readFileSync(join(directory, noteName), 'utf8')) as Reading;
    return statSync(join(directory, measuredName)).size === reading.size ? reading : undefined;
  } catch {
    return undefined; // There was none, or it is damaged.
  }
}

function writeNoted(path: string, text: string): void {
  try {
    writeWholeFile(path, text, { temporary: `${path}.partial` });
  } catch (error) {
    throw diskError(error, 'write', path);
  }
}

function measure(
  { directory, columns }: TokenStore,
  files: readonly StoredFile[],
  tokenizer: Tokenizer,
): Measured & { readonly size: number } {
  const path = join(directory, measuredName);
  removeTree(path);
  const column = new Column(path);
  const pack = createPacking(tokenBytesOf(tokenizer.vocabulary));
  try {
    const measured = chooseMeasured(columns, files, tokenizer, (tokens) => column.append(pack(tokens)));
    column.flush();
    return { ...measured, size: column.size };
  } finally {
    column.close();
  }
}

/** The reading of exactly these files, if it was the last one. */
export function sameReading({ directory }: TokenStore, files: readonly StoredFile[]): Reading | undefined {
  const last = readNote(directory);
  return last?.digest === digestOfFiles(files) ? last : undefined;
}

/** Measures anew where other files count than the last time. */
export function noteReading(store: TokenStore, files: readonly StoredFile[], tokenizer: Tokenizer): Reading {
  const same = sameReading(store, files);
  if (same) return same;
  const reading = { ...measure(store, files, tokenizer), digest: digestOfFiles(files) };
  writeNoted(join(store.directory, noteName), JSON.stringify(reading));
  return reading;
}

/** The validation tokens in use are copies. */
export function removeReading(directory: string): void {
  for (const name of [noteName, measuredName]) removeTree(join(directory, name));
}

const missingName = 'missing';

/** Files that are gone, where that is news since the last reading. */
export function noteMissing<Name extends string>(
  store: TokenStore<Name>,
  files: readonly StoredFile<Name>[],
): readonly string[] {
  const gone = goneSince(store, files);
  const path = join(store.directory, missingName);
  const known = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const digest = gone.length > 0 ? digestOf(gone) : '';
  if (digest === known) return [];
  writeNoted(path, digest);
  return gone;
}
