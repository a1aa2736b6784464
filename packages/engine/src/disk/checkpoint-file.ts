/**
 * One checkpoint file, written and read piece by piece at any size.
 *
 * 8 bytes `MURMCKPT`, uint32 format version, uint32 length of the facts, the facts (dag-cbor, padded with zeros to a
 * multiple of 4), the arrays one after another (32-bit little-endian), 16 bytes checksum of all before.
 */
import { type CipherGCM, createCipheriv } from 'node:crypto';
import { closeSync, constants, fdatasyncSync, fstatSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { decodeCbor, EngineError, encodeCbor, vectorBytes } from '@murmuration/base';
import type { CheckpointArray, CheckpointReader } from '@murmuration/delta';
import { diskError, openWhenFree, readInto } from '@murmuration/system';
import { checkpointFactsBytesMax, flushedPieceBytes, pieceBytes } from '../defaults.ts';
import { bytesOfVector, writeValues } from '../shards/file-vectors.ts';

export interface CheckpointFacts {
  readonly run: string;
  readonly counter: number;
  /** Of each array, in values. */
  readonly lengths: readonly number[];
  readonly state: unknown;
}

/** An open file. It stays readable when its engine removes it. */
export interface CheckpointFile extends CheckpointFacts {
  /** Each is read when it is asked for: all together take several times the memory of the parameters. */
  readonly arrays: CheckpointReader;
  /** Reads all of it. */
  isWhole(): boolean;
  close(): void;
}

/** `bytes` of `size` are written. Of an external trainer's state the size is unknown. */
export interface SavingProgress {
  readonly bytes: number;
  readonly size?: number;
}

const magic = new TextEncoder().encode('MURMCKPT');
/** To a murmur that does not know the version the file is damaged, and so absent. */
const formatVersion = 9;
const knownVersions: readonly number[] = [8, formatVersion];
const headBytes = magic.length + 8;
const checksumBytes = 16;

/** AES-GMAC under a key of zeros detects accidents, not forgeries. 22 MB take 1 ms, by SHA-256 12 to 30 ms. */
const createChecksum = (): CipherGCM =>
  createCipheriv('aes-128-gcm', new Uint8Array(16), new Uint8Array(12), { authTagLength: checksumBytes });

function finishChecksum(checksum: CipherGCM): Buffer {
  checksum.final();
  return checksum.getAuthTag();
}

const padded = (length: number): number => Math.ceil(length / 4) * 4;

export const bytesOfArrays = (lengths: readonly number[]): number =>
  4 * lengths.reduce((sum, length) => sum + length, 0);

/** The bytes before the arrays. */
function encodeStart(facts: CheckpointFacts): Uint8Array {
  const encoded = encodeCbor(facts);
  if (encoded.length > checkpointFactsBytesMax)
    throw new EngineError(`checkpoint facts of ${encoded.length} bytes, at most ${checkpointFactsBytesMax}`, {
      code: 'internal',
      length: encoded.length,
    });
  const start = Buffer.alloc(headBytes + padded(encoded.length));
  start.set(magic, 0);
  start.writeUInt32LE(formatVersion, magic.length);
  start.writeUInt32LE(encoded.length, magic.length + 4);
  start.set(encoded, headBytes);
  return start;
}

/**
 * Returns the file's size. With `onProgress` it waits for the disk now and then, so that the progress is the disk's and
 * the last flush is short.
 */
export function writeCheckpointFile(
  path: string,
  facts: Omit<CheckpointFacts, 'lengths'>,
  arrays: readonly CheckpointArray[],
  onProgress?: (progress: SavingProgress) => void,
): number {
  const lengths = arrays.map(({ length }) => length);
  const start = encodeStart({ ...facts, lengths });
  const size = start.length + bytesOfArrays(lengths) + checksumBytes;
  const checksum = createChecksum();
  const file = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);
  let written = 0;
  let flushed = 0;
  function append(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, written + at);
    written += bytes.length;
    if (!onProgress || written - flushed < flushedPieceBytes) return;
    fdatasyncSync(file);
    flushed = written;
    onProgress({ bytes: written, size });
  }
  try {
    checksum.setAAD(start);
    append(start);
    for (const array of arrays)
      for (const piece of bytesOfVector(array)) {
        checksum.setAAD(piece);
        append(piece);
      }
    append(finishChecksum(checksum));
    ftruncateSync(file, size);
    return size;
  } finally {
    closeSync(file);
  }
}

/** Fills `target` from a position, and returns it. What lies beyond the file's end stays unchanged. */
type Read = <Bytes extends Uint8Array>(target: Bytes, position: number) => Bytes;

function readerOf(read: Read, lengths: readonly number[], arraysAt: number): CheckpointReader {
  const remaining = lengths.values();
  let end = arraysAt;
  function next(): { readonly start: number; readonly length: number } {
    const [start, length] = [end, remaining.next().value ?? 0];
    end += 4 * length;
    return { start, length };
  }
  return {
    take() {
      const { start, length } = next();
      return read(new Uint8Array(4 * length), start).buffer;
    },
    fill(target) {
      const { start, length } = next();
      const piece = new Float32Array(target ? Math.min(length, pieceBytes / 4) : 0);
      for (let at = 0; target && at < length; at += piece.length) {
        const values = piece.subarray(0, length - at);
        read(vectorBytes(values), start + 4 * at);
        writeValues(target, at, values);
      }
      return length > 0;
    },
  };
}

function isWhole(read: Read, start: Uint8Array, size: number): boolean {
  const end = size - checksumBytes;
  const checksum = createChecksum().setAAD(start);
  const piece = new Uint8Array(Math.min(pieceBytes, size));
  for (let at = start.length; at < end; at += piece.length)
    checksum.setAAD(read(piece.subarray(0, end - at), at));
  return finishChecksum(checksum).equals(read(new Uint8Array(checksumBytes), end));
}

function parse(read: Read, size: number): Omit<CheckpointFile, 'close'> | undefined {
  const head = read(Buffer.alloc(headBytes), 0);
  const factsLength = head.readUInt32LE(magic.length + 4);
  const arraysAt = headBytes + padded(factsLength);
  const isOurs =
    head.subarray(0, magic.length).equals(magic) && knownVersions.includes(head.readUInt32LE(magic.length));
  if (!isOurs || factsLength > checkpointFactsBytesMax || arraysAt + checksumBytes > size) return undefined;
  const start = read(new Uint8Array(arraysAt), 0);
  try {
    const facts = decodeCbor(start.subarray(headBytes, headBytes + factsLength)) as CheckpointFacts;
    if (arraysAt + bytesOfArrays(facts.lengths) + checksumBytes !== size) return undefined;
    return {
      ...facts,
      arrays: readerOf(read, facts.lengths, arraysAt),
      isWhole: () => isWhole(read, start, size),
    };
  } catch {
    return undefined;
  }
}

/** `undefined` where there is no such file, or none that begins as a checkpoint of its size. Throws `EngineError` `disk`. */
export function openCheckpointFile(path: string): CheckpointFile | undefined {
  let file: number;
  try {
    file = openWhenFree(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw diskError(error, 'read', path);
  }
  const read: Read = (target, position) => {
    try {
      readInto(file, target, position);
      return target;
    } catch (error) {
      throw diskError(error, 'read', path);
    }
  };
  let parsed: ReturnType<typeof parse>;
  try {
    parsed = parse(read, fstatSync(file).size);
    return parsed && { ...parsed, close: () => closeSync(file) };
  } finally {
    if (!parsed) closeSync(file);
  }
}
