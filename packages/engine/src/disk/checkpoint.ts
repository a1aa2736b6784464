/**
 * What a killed engine goes on from. Two files take turns, so that one is whole at every instant; each carries a
 * counter and a checksum of all that precedes it. The newest whole one is read; a torn or damaged one counts as absent.
 * A file that is written can wait for the disk while the engine trains; the next one is not begun before it is there.
 *
 * File: 8 bytes `MURMCKPT`, uint32 format version, uint32 length of the facts, the facts (dag-cbor, padded with zeros
 * to a multiple of 4), the arrays one after another (32-bit little-endian), 16 bytes checksum. Facts:
 * `{ run, counter, lengths, state }` with the arrays' lengths in values.
 */
import { createCipheriv } from 'node:crypto';
import {
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  statSync,
  writeSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cid, decodeCbor, EngineError, encodeCbor } from '@murmuration/base';
import { diskError, flushFolderSync, readInto } from '@murmuration/files';
import type { CheckpointContents, CheckpointReader } from '@murmuration/parameters';
import { checkedPieceBytes, checkpointFactsBytesMax, pieceBytesMax } from '../defaults.ts';
import { bytesOfVector, writeValues } from '../shards/file-vectors.ts';

/**
 * What was read: the arrays are raw 32-bit words, to be viewed as the writer knows them. Each is read when it is asked
 * for: all together take several times the memory of the parameters.
 */
export interface LoadedCheckpoint {
  readonly state: unknown;
  /** Of each array, in values. */
  readonly lengths: readonly number[];
  readonly arrays: CheckpointReader;
}

export interface Checkpoints {
  /** The newest whole checkpoint. Throws `foreign-checkpoint` when it belongs to another run. */
  load(): LoadedCheckpoint | undefined;
  /** Durable when it returns; 22 MB take about 15 ms. */
  save(contents: CheckpointContents): void;
  /**
   * As `save`, but not on the disk yet (22 MB: about 3 ms): the file's path, for whoever flushes it meanwhile and says
   * so to `flushed`. Asynchronous file calls from here would each wait for an inner step, and the round with them.
   */
  write(contents: CheckpointContents): string;
  flushed(path: string): void;
}

const magic = new TextEncoder().encode('MURMCKPT');
/** To a murmur that does not know the version the file is damaged, and so absent. */
const formatVersion = 9;
const knownVersions: readonly number[] = [8, formatVersion];
const headBytes = magic.length + 8;
const checksumBytes = 16;
const fileNames = ['checkpoint-0', 'checkpoint-1'] as const;

interface Found {
  readonly facts: {
    readonly run: string;
    readonly counter: number;
    readonly lengths: readonly number[];
    readonly state: unknown;
  };
  readonly arraysAt: number;
  /** Some of the file. */
  read(start: number, length: number): ArrayBuffer;
}

/** Reads from a file, as much as there is; nothing where there is no such file. */
function readPart(
  path: string,
  start: number,
  length = Number.POSITIVE_INFINITY,
): Buffer<ArrayBuffer> | undefined {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw diskError(error, 'read', path);
  }
  try {
    const size = Math.max(0, Math.min(length, fstatSync(file).size - start));
    const buffer = Buffer.from(new ArrayBuffer(size));
    return readInto(file, buffer, start) === size ? buffer : undefined;
  } catch (error) {
    throw diskError(error, 'read', path);
  } finally {
    closeSync(file);
  }
}

/** Writes all of `bytes` at a position; returns their length. */
function writeWhole(file: number, bytes: Uint8Array, position: number): number {
  for (let at = 0; at < bytes.length; ) at += writeSync(file, bytes, at, bytes.length - at, position + at);
  return bytes.length;
}

function syncFile(path: string): void {
  const file = openSync(path, 'r+');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** AES-GMAC under a key of zeros: it tells accidents, not forgeries. 22 MB take 1 ms, by SHA-256 12 to 30 ms. */
function checksumOf(parts: Iterable<Uint8Array>): Buffer {
  const cipher = createCipheriv('aes-128-gcm', new Uint8Array(16), new Uint8Array(12), {
    authTagLength: checksumBytes,
  });
  for (const part of parts)
    for (let at = 0; at < part.length; at += pieceBytesMax)
      cipher.setAAD(part.subarray(at, at + pieceBytesMax));
  cipher.final();
  return cipher.getAuthTag();
}

function parse(buffer: Buffer<ArrayBuffer>): Found | undefined {
  const end = buffer.length - checksumBytes;
  if (end < headBytes || !buffer.subarray(0, magic.length).equals(magic)) return undefined;
  if (!knownVersions.includes(buffer.readUInt32LE(magic.length))) return undefined;
  if (!buffer.subarray(end).equals(checksumOf([buffer.subarray(0, end)]))) return undefined;
  const factsLength = buffer.readUInt32LE(magic.length + 4);
  const facts = decodeCbor(buffer.subarray(headBytes, headBytes + factsLength)) as Found['facts'];
  return {
    facts,
    arraysAt: headBytes + Math.ceil(factsLength / 4) * 4,
    read: (start, length) =>
      buffer.buffer.slice(buffer.byteOffset + start, buffer.byteOffset + start + length),
  };
}

/** The newest whole one of two files, which somebody else may be writing: each is read in one go. */
function newestOf(paths: readonly string[]): Found | undefined {
  let newest: Found | undefined;
  for (const path of paths) {
    const whole = readPart(path, 0);
    const found = whole && parse(whole);
    if (found && found.facts.counter > (newest?.facts.counter ?? 0)) newest = found;
  }
  return newest;
}

function* piecesOf(path: string, end: number): Generator<Uint8Array> {
  for (let at = 0; at < end; at += checkedPieceBytes)
    yield readPart(path, at, Math.min(checkedPieceBytes, end - at)) ?? new Uint8Array();
}

/** What the beginning of a file says, if it is that of a checkpoint; nothing else is checked. */
function readFacts(path: string): Found | undefined {
  const head = readPart(path, 0, headBytes);
  if (head?.length !== headBytes || !head.subarray(0, magic.length).equals(magic)) return undefined;
  if (!knownVersions.includes(head.readUInt32LE(magic.length))) return undefined;
  const factsLength = head.readUInt32LE(magic.length + 4);
  const encoded = readPart(path, headBytes, Math.min(factsLength, checkpointFactsBytesMax));
  try {
    return {
      facts: decodeCbor(encoded ?? new Uint8Array()) as Found['facts'],
      arraysAt: headBytes + Math.ceil(factsLength / 4) * 4,
      read: (start, length) => (readPart(path, start, length) as Buffer<ArrayBuffer>).buffer,
    };
  } catch {
    return undefined;
  }
}

function isWhole(path: string): boolean {
  const end = (statSync(path, { throwIfNoEntry: false })?.size ?? 0) - checksumBytes;
  return end >= headBytes && readPart(path, end)?.equals(checksumOf(piecesOf(path, end))) === true;
}

/** The same of our own files, which nobody else writes: piece by piece, and the older one only where it is needed. */
function newestOfOwn(paths: readonly string[]): Found | undefined {
  const found = paths.flatMap((path) => {
    const one = readFacts(path);
    return one ? [{ ...one, path }] : [];
  });
  return found.sort((a, b) => b.facts.counter - a.facts.counter).find(({ path }) => isWhole(path));
}

/** The arrays of a file, each read or copied as it is asked for. */
function arraysOf({ facts, arraysAt, read }: Found): CheckpointReader {
  const lengths = facts.lengths.values();
  let at = arraysAt;
  function next(): { readonly start: number; readonly size: number } {
    const size = (lengths.next().value ?? 0) * 4;
    at += size;
    return { start: at - size, size };
  }
  return {
    take() {
      const { start, size } = next();
      return read(start, size);
    },
    fill(target) {
      const { start, size } = next();
      for (let done = 0; target && done < size; done += checkedPieceBytes)
        writeValues(
          target,
          done / 4,
          new Float32Array(read(start + done, Math.min(checkedPieceBytes, size - done))),
        );
      return size > 0;
    },
  };
}

/** The bytes before the arrays. */
function encodeStart(facts: Found['facts']): Uint8Array {
  const encoded = encodeCbor(facts);
  if (encoded.length > checkpointFactsBytesMax)
    throw new EngineError(`checkpoint facts of ${encoded.length} bytes, at most ${checkpointFactsBytesMax}`, {
      code: 'internal',
      length: encoded.length,
    });
  const start = Buffer.alloc(headBytes + Math.ceil(encoded.length / 4) * 4);
  start.set(magic, 0);
  start.writeUInt32LE(formatVersion, magic.length);
  start.writeUInt32LE(encoded.length, magic.length + 4);
  start.set(encoded, headBytes);
  return start;
}

/** Throws `foreign-checkpoint` for one that belongs to another run. */
function newestIn(directory: string, runId: Cid, choose: typeof newestOf = newestOf): Found | undefined {
  const newest = choose(fileNames.map((name) => join(directory, name)));
  if (newest && newest.facts.run !== runId)
    throw new EngineError(
      `Cannot resume from ${directory}: its checkpoint belongs to run ${newest.facts.run}, not to run ` +
        `${runId}. Use a separate data directory for each run.`,
      { code: 'foreign-checkpoint', directory, expected: runId, run: newest.facts.run },
    );
  return newest;
}

const contentsOf = (found: Found): LoadedCheckpoint => ({
  state: found.facts.state,
  lengths: found.facts.lengths,
  arrays: arraysOf(found),
});

/**
 * The newest whole checkpoint in a folder whose engine may be writing the next one. While both files were being written
 * none is found: then one looks again. Throws `foreign-checkpoint`.
 */
export function readCheckpoint(directory: string, runId: Cid): LoadedCheckpoint | undefined {
  const found = newestIn(directory, runId) ?? newestIn(directory, runId);
  return found && contentsOf(found);
}

/** An engine writes its two files in turns; while one is copied it may begin to write that one. */
const copyAttempts = 20;

/** When the files of a folder were written last. */
const timesOf = (directory: string): string =>
  fileNames
    .map((name) => statSync(join(directory, name), { throwIfNoEntry: false, bigint: true })?.mtimeNs ?? '')
    .join(' ');

/**
 * Copies the newest whole checkpoint of a folder, whose engine may be writing the next one, to a new file. Returns what
 * the file is called in the folder; `undefined` where there is none. Throws `EngineError` `busy`, `disk-full`, `disk`.
 */
export async function copyCheckpoint(
  directory: string,
  target: string,
): Promise<(typeof fileNames)[number] | undefined> {
  for (let attempt = 0; attempt < copyAttempts; attempt++) {
    const times = timesOf(directory);
    const found = fileNames.flatMap((name) => {
      const counter = readFacts(join(directory, name))?.facts.counter;
      return counter === undefined ? [] : [{ name, counter }];
    });
    for (const { name } of found.sort((a, b) => b.counter - a.counter)) {
      const path = join(directory, name);
      try {
        await copyFile(path, target, constants.COPYFILE_FICLONE);
      } catch (error) {
        throw diskError(error, 'copy', path);
      }
      if (isWhole(target)) return name;
    }
    // Nobody writes there: what is not whole now never will be.
    if (timesOf(directory) === times) return undefined;
  }
  throw new EngineError(
    `Cannot copy a checkpoint from ${directory}: ` +
      'the engine writes checkpoints faster than they can be copied. Stop the peer first.',
    { code: 'busy', directory },
  );
}

/** Those of another engine: they are read, and nothing is written. */
export const foreignCheckpoints = (directory: string, runId: Cid): Checkpoints => ({
  load: () => readCheckpoint(directory, runId),
  save: () => undefined,
  write: () => directory,
  flushed: () => undefined,
});

/** Opens (and makes) a folder's pair of checkpoint files for one run. A new file's name is durable with its folder. */
export function openCheckpoints(
  directory: string,
  runId: Cid,
  flushFolder: (path: string) => void = flushFolderSync,
): Checkpoints {
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw diskError(error, 'create the folder', directory);
  }
  const paths = fileNames.map((name) => join(directory, name)) as [string, string];
  const created = new Set<string>();
  let counter = 0;
  /** Written and perhaps not on the disk. */
  let unflushed: string | undefined;

  function load(): LoadedCheckpoint | undefined {
    const newest = newestIn(directory, runId, newestOfOwn);
    if (!newest) return undefined;
    counter = newest.facts.counter;
    return contentsOf(newest);
  }

  /** The other file must be whole on the disk before this one's old contents go. */
  function write({ state, arrays }: CheckpointContents): string {
    flush();
    counter++;
    const path = paths[counter % 2] as string;
    let file: number | undefined;
    try {
      const lengths = arrays.map(({ length }) => length);
      const start = encodeStart({ run: runId, counter, lengths, state });
      const opened = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);
      file = opened;
      let at = writeWhole(file, start, 0);
      function* written(): Generator<Uint8Array> {
        yield start;
        for (const array of arrays)
          for (const piece of bytesOfVector(array)) {
            at += writeWhole(opened, piece, at);
            yield piece;
          }
      }
      const checksum = checksumOf(written());
      at += writeWhole(file, checksum, at);
      ftruncateSync(file, at);
      if (!created.has(path)) flushFolder(directory);
      created.add(path);
      unflushed = path;
      return path;
    } catch (error) {
      // The next attempt must go to the same file: the other one is the whole one.
      counter--;
      throw error instanceof EngineError ? error : diskError(error, 'write', path);
    } finally {
      if (file !== undefined) closeSync(file);
    }
  }

  function flush(): void {
    const path = unflushed;
    if (path === undefined) return;
    try {
      syncFile(path);
      unflushed = undefined;
    } catch (error) {
      throw diskError(error, 'write', path);
    }
  }

  return {
    load,
    write,
    save(contents) {
      write(contents);
      flush();
    },
    flushed(path) {
      if (path === unflushed) unflushed = undefined;
    },
  };
}
