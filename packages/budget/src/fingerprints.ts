/** Recognizes files that were moved or copied, by their size and a hash of their beginning. */
import { createHash } from 'node:crypto';
import { closeSync, openSync, readdirSync, readSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expand } from './data-paths.ts';

/** Keeps a start on millions of images fast. */
const entriesMax = 20_000;
const fingerprintsMax = 64;
const hashedBytes = 64 * 1_024;
/** Smaller files, such as lists of class names, are equal in unrelated data. */
const bytesMin = 256;

export interface DataFile {
  readonly path: string;
  readonly size: number;
}

function filesIn(paths: readonly string[]): readonly DataFile[] {
  const files: DataFile[] = [];
  const entries = new Set(paths.flatMap(expand).slice(0, entriesMax));
  for (const path of entries)
    try {
      const stats = statSync(path);
      if (stats.isFile() && stats.size >= bytesMin) files.push({ path, size: stats.size });
      if (!stats.isDirectory()) continue;
      const folder = realpathSync(path);
      for (const name of readdirSync(folder).sort())
        if (!name.startsWith('.') && entries.size < entriesMax) entries.add(join(folder, name));
    } catch {
      // What cannot be read is not trained on.
    }
  return files;
}

export const largestFiles = (paths: readonly string[], count: number): readonly DataFile[] =>
  filesIn(paths)
    .toSorted((a, b) => b.size - a.size)
    .slice(0, count);

export function beginningOf({ path, size }: DataFile, bytesMax: number): Buffer | undefined {
  const bytes = Buffer.alloc(Math.min(size, bytesMax));
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    readSync(file, bytes);
    return bytes;
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function fingerprintOf(file: DataFile): string | undefined {
  const bytes = beginningOf(file, hashedBytes);
  return bytes && `${file.size}:${createHash('sha256').update(bytes).digest('hex').slice(0, 16)}`;
}

/** Of the largest files. */
export const fingerprintsOf = (paths: readonly string[]): readonly string[] =>
  largestFiles(paths, fingerprintsMax).flatMap((file) => fingerprintOf(file) ?? []);

/** The first file that has one of the fingerprints. */
export function findCopy(
  paths: readonly string[],
  fingerprints: ReadonlySet<string>,
): { readonly path: string; readonly fingerprint: string } | undefined {
  if (fingerprints.size === 0) return undefined;
  const sizes = new Set([...fingerprints].map((each) => Number.parseInt(each, 10)));
  for (const file of filesIn(paths)) {
    const fingerprint = sizes.has(file.size) && fingerprintOf(file);
    if (fingerprint && fingerprints.has(fingerprint)) return { path: file.path, fingerprint };
  }
  return undefined;
}
