/**
 * Erases the text of files that have changed or are gone from all token caches of a folder. Their tokens are overwritten
 * in place, which needs no free disk space; `withoutStale` reclaims the room later. The index keeps only their paths.
 */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { type FileMark, inArchive, slackFolderAt } from '@murmuration/documents';
import { removeFile, removeTree, throwIfHeld, writeWholeFile } from '@murmuration/system';
import { formatVersion, writtenPieceBytes } from '../defaults.ts';
import { diskError } from '../errors.ts';
import { type Extent, splitColumns } from './column.ts';
import { noText } from './file-writer.ts';
import { isErased, keepFilesRead, storeNames, withoutText } from './files-read.ts';
import { readHalfRead, removeHalfRead } from './half-read.ts';
import { removeReading } from './last-reading.ts';
import { besides, type StoredFile } from './token-store.ts';
import { unitColumns } from './unit-texts.ts';

type Line = StoredFile<string>;

const columnNames: readonly string[] = [...splitColumns, ...unitColumns];

function isUnchanged({ path, size, modifiedMs, alignedWith = [] }: FileMark): boolean {
  try {
    const member = inArchive(path);
    if (member && 'crc' in member) return member.size === size && member.modifiedMs === modifiedMs;
    const stats = statSync(path);
    const now = stats.isDirectory()
      ? slackFolderAt(path, true)
      : { size: stats.size, modifiedMs: stats.mtimeMs };
    return now?.size === size && now.modifiedMs === modifiedMs && alignedWith.every(isUnchanged);
  } catch {
    return false;
  }
}

/** Absent where the index is missing or damaged. */
function readLines(index: string): { readonly first: string; readonly lines: readonly Line[] } | undefined {
  try {
    const [first = '', ...lines] = readFileSync(index, 'utf8').split('\n').slice(0, -1);
    return { first, lines: lines.map((line) => JSON.parse(line) as Line) };
  } catch (error) {
    throwIfHeld(error, index);
    return undefined;
  }
}

const erasedLine = ({ file, extents }: Line): Line => ({
  ...noText,
  file: withoutText(file),
  extents: Object.fromEntries(Object.keys(extents).map((name) => [name, { start: 0, end: 0 }])),
});

/** Overwrites what lies between the extents, and cuts off what follows them. */
async function keepOnly(path: string, extents: readonly Extent[]): Promise<void> {
  const zeros = Buffer.alloc(writtenPieceBytes);
  const file = await open(path, 'r+');
  try {
    const { size } = await file.stat();
    let at = 0;
    for (const { start, end } of extents.toSorted((left, right) => left.start - right.start)) {
      if (end > size) continue;
      while (at < start)
        at += (await file.write(zeros, 0, Math.min(zeros.length, start - at), at)).bytesWritten;
      at = Math.max(at, end);
    }
    await file.truncate(at);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function eraseIn(store: string): Promise<void> {
  const [index, unfinished] = [join(store, 'index.jsonl'), join(store, 'erasing')];
  const found = readLines(index);
  if (!found) {
    keepFilesRead(store);
    return removeTree(store);
  }
  // An earlier version has cached what today's filters leave out.
  const isOutdated = !found.first.startsWith(`{"version":${formatVersion},`);
  const isCurrent = (mark: FileMark): boolean => !isOutdated && isUnchanged(mark);
  const newest = [...new Map(found.lines.map((line) => [line.file.path, line])).values()];
  const lines = newest.map((line) => (isErased(line.file) || isCurrent(line.file) ? line : erasedLine(line)));
  const half = readHalfRead<string>(store);
  const keptHalf = half && isCurrent(half.mark) ? half : undefined;
  const isSame = lines.length === found.lines.length && lines.every((line, at) => line === newest[at]);
  if (isSame && half === keptHalf && !existsSync(unfinished)) return;
  // The index changes first, so that no crash leaves it pointing at zeros.
  writeFileSync(unfinished, '');
  const text = [found.first, ...lines.map((line) => JSON.stringify(line)), ''].join('\n');
  writeWholeFile(index, text, { temporary: `${index}.partial` });
  if (!keptHalf) removeHalfRead(store);
  removeReading(store);
  for (const name of columnNames.filter((name) => existsSync(join(store, name)))) {
    const extents = lines.flatMap(({ extents }) => extents[name] ?? []);
    if (keptHalf) extents.push({ start: keptHalf.starts[name] ?? 0, end: keptHalf.ends[name] ?? 0 });
    await keepOnly(join(store, name), extents);
  }
  removeFile(unfinished);
}

/** No process may use the caches meanwhile: `lock` is taken if there are any. Throws `CorpusError` `disk-full`, `disk`. */
export async function eraseRemoved(directory: string, lock?: () => { release(): void }): Promise<void> {
  if (!existsSync(directory)) return;
  const held = lock?.();
  try {
    for (const store of storeNames.map((name) => join(directory, name))) {
      for (const left of Object.values(besides(store))) removeTree(left);
      await eraseIn(store);
    }
  } catch (error) {
    throw diskError(error, 'write', directory);
  } finally {
    held?.release();
  }
}
