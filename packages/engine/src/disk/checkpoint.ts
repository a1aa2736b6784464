/**
 * What a killed engine continues from. Two files take turns, so that one is whole at every instant. The newest whole one
 * is read; a torn or damaged one counts as absent. A file that is written can wait for the disk while the engine trains;
 * the next one is not begun before it is there. Of large checkpoints the older one is removed then.
 */
import { closeSync, constants, fsyncSync, mkdirSync, openSync, statSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cid, EngineError } from '@murmuration/base';
import type { CheckpointContents } from '@murmuration/delta';
import { diskError, flushFolderSync, removeFile, whenFree, whenFreeSync } from '@murmuration/system';
import { spareCheckpointBytesMax } from '../defaults.ts';
import {
  type CheckpointFile,
  openCheckpointFile,
  type SavingProgress,
  writeCheckpointFile,
} from './checkpoint-file.ts';

export interface Checkpoints {
  /** The newest whole checkpoint. Throws `foreign-checkpoint` when it belongs to another run, unless this one `inherits`. */
  load(inherits?: boolean): CheckpointFile | undefined;
  /** Durable when it returns. */
  save(contents: CheckpointContents, onProgress?: (progress: SavingProgress) => void): void;
  /** As `save`, but not on the disk yet: the file's path, for whoever flushes it meanwhile and then calls `flushed`. */
  write(contents: CheckpointContents): string;
  /** The file of the next `write`, which does not wait for a held one. */
  nextPath(): string;
  flushed(path: string): void;
  /** Waits until what `write` wrote is on the disk. */
  flush(): void;
}

/** The engine's whole state, or the few facts that it saves with each delta. */
export type CheckpointKind = 'checkpoint' | 'last-delta';

const namesOf = <Kind extends CheckpointKind>(kind: Kind) => [`${kind}-0`, `${kind}-1`] as const;

function syncFile(path: string): void {
  const file = openSync(path, 'r+');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Throws `foreign-checkpoint` for one that belongs to another run, if a run is given. */
function newestIn(
  directory: string,
  runId: Cid | undefined,
  kind: CheckpointKind,
): CheckpointFile | undefined {
  const files = namesOf(kind).flatMap((name) => openCheckpointFile(join(directory, name)) ?? []);
  const newest = files.sort((a, b) => b.counter - a.counter).find((file) => file.isWhole());
  const isForeign = runId !== undefined && newest?.run !== runId;
  for (const file of files) if (file !== newest || isForeign) file.close();
  if (newest && isForeign)
    throw new EngineError(
      `Cannot resume from ${directory}: its checkpoint belongs to run ${newest.run}, not to run ` +
        `${runId}. Use a separate data directory for each run.`,
      { code: 'foreign-checkpoint', directory, expected: runId, run: newest.run },
    );
  return newest;
}

/**
 * The newest whole checkpoint in a folder whose engine may be writing the next one. If the files changed turns just then,
 * none is found: so it looks twice. Throws `foreign-checkpoint`.
 */
export function readCheckpoint(
  directory: string,
  runId?: Cid,
  kind: CheckpointKind = 'checkpoint',
): CheckpointFile | undefined {
  return newestIn(directory, runId, kind) ?? newestIn(directory, runId, kind);
}

/** An engine writes its two files in turns; while one is copied it may begin to write that one. */
const copyAttempts = 20;

/** What `use` returns for an open file; `undefined` where that is no checkpoint. */
function inspect<Result>(path: string, use: (file: CheckpointFile) => Result): Result | undefined {
  const file = openCheckpointFile(path);
  try {
    return file && use(file);
  } finally {
    file?.close();
  }
}

/** False if the file has been removed. */
async function copy(path: string, target: string): Promise<boolean> {
  try {
    await whenFree(() => copyFile(path, target, constants.COPYFILE_FICLONE));
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' && statSync(join(target, '..'), { throwIfNoEntry: false })) return false;
    throw diskError(error, 'copy', path);
  }
}

async function copyNewest<Name extends string>(
  directory: string,
  names: readonly Name[],
  target: string,
): Promise<Name | undefined> {
  const writtenAt = (): string =>
    names
      .map((name) => statSync(join(directory, name), { throwIfNoEntry: false, bigint: true })?.mtimeNs)
      .join();
  for (let attempt = 0; attempt < copyAttempts; attempt++) {
    const times = writtenAt();
    const found = names.flatMap(
      (name) => inspect(join(directory, name), ({ counter }) => ({ name, counter })) ?? [],
    );
    for (const { name } of found.sort((a, b) => b.counter - a.counter))
      if ((await copy(join(directory, name), target)) && inspect(target, (file) => file.isWhole()))
        return name;
    // Nobody writes there: what is not whole now never will be.
    if (writtenAt() === times) return undefined;
  }
  throw new EngineError(
    `Cannot copy a checkpoint from ${directory}: ` +
      'the engine writes checkpoints faster than they can be copied. Stop the peer first.',
    { code: 'busy', directory },
  );
}

/**
 * Copies the newest whole checkpoint of a folder, whose engine may be writing the next one, to a new file. Returns what
 * the file is called in the folder; `undefined` where there is none. Throws `EngineError` `busy`, `disk-full`, `disk`.
 */
export const copyCheckpoint = (
  directory: string,
  target: string,
): Promise<'checkpoint-0' | 'checkpoint-1' | undefined> =>
  copyNewest(directory, namesOf('checkpoint'), target);

/** The same for the record of the last delta. A copy of a folder takes it after the ledger, so that it is no older. */
export const copyLastDelta = (directory: string, target: string): Promise<string | undefined> =>
  copyNewest(directory, namesOf('last-delta'), target);

/** For an engine whose deltas never leave: after a crash it repeats the steps since its checkpoint, and does not skip them. */
export function forgetLastDelta(directory: string): void {
  for (const name of namesOf('last-delta')) removeFile(join(directory, name));
}

/** Those of another engine: they are read, and nothing is written. */
export const foreignCheckpoints = (directory: string, runId: Cid, kind: CheckpointKind): Checkpoints => ({
  load: (inherits) => readCheckpoint(directory, inherits ? undefined : runId, kind),
  save: () => undefined,
  write: () => directory,
  nextPath: () => directory,
  flushed: () => undefined,
  flush: () => undefined,
});

/** Opens (and makes) a folder's pair of files for one run. A new file's name is durable with its folder. */
export function openCheckpoints(
  directory: string,
  runId: Cid,
  kind: CheckpointKind = 'checkpoint',
  flushFolder: (path: string) => void = flushFolderSync,
): Checkpoints {
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw diskError(error, 'create the folder', directory);
  }
  const pathOf = (counter: number): string => join(directory, namesOf(kind)[counter % 2] as string);
  const created = new Set<string>();
  let counter = 0;
  /** Written and perhaps not on the disk. */
  let unflushed: { readonly path: string; readonly size: number } | undefined;

  function load(inherits = false): CheckpointFile | undefined {
    const newest = newestIn(directory, inherits ? undefined : runId, kind);
    counter = newest?.counter ?? 0;
    return newest;
  }

  /** The other file must be whole on the disk before this one's old contents go. */
  function write(
    { state, arrays }: CheckpointContents,
    onProgress?: (progress: SavingProgress) => void,
  ): string {
    flush();
    const path = pathOf(counter + 1);
    try {
      // A reader verifies the checksum first and reads the arrays later, so a file with arrays is never overwritten.
      if (arrays.length > 0) {
        removeFile(path);
        created.delete(path);
      }
      const size = writeCheckpointFile(path, { run: runId, counter: counter + 1, state }, arrays, onProgress);
      if (!created.has(path)) flushFolder(directory);
      created.add(path);
      counter++;
      unflushed = { path, size };
      return path;
    } catch (error) {
      const failure = error instanceof EngineError ? error : diskError(error, 'write', path);
      if (failure.code === 'disk-full') removeFile(path);
      created.delete(path);
      throw failure;
    }
  }

  function flushed(path: string): void {
    if (path !== unflushed?.path) return;
    if (unflushed.size > spareCheckpointBytesMax) removeFile(pathOf(counter + 1));
    unflushed = undefined;
  }

  function flush(): void {
    if (!unflushed) return;
    const { path } = unflushed;
    try {
      syncFile(path);
    } catch (error) {
      throw diskError(error, 'write', path);
    }
    flushed(path);
  }

  return {
    load,
    write,
    flushed,
    flush: () => whenFreeSync(flush),
    nextPath: () => pathOf(counter + 1),
    save(contents, onProgress) {
      whenFreeSync(() => write(contents, onProgress));
      whenFreeSync(flush);
    },
  };
}
