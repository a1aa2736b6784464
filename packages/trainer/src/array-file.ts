import { closeSync, openSync } from 'node:fs';
import { readInto, writeAll } from '@murmuration/system';
import { diskError } from './errors.ts';

const bytesOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

function withFile(path: string, flags: 'r' | 'r+' | 'w', use: (file: number) => void): void {
  const action = flags === 'r' ? 'read' : 'write';
  let file: number | undefined;
  try {
    file = openSync(path, flags, 0o600);
    use(file);
  } catch (error) {
    throw diskError(error, action, path);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/**
 * Writes arrays one after another, as many as come, over what a file has; gives their bytes. Throws `TrainerError`
 * `disk-full`, `disk`.
 */
export function writeArrays(
  path: string,
  arrays: Iterable<ArrayBufferView>,
  flags: 'r+' | 'w' = 'r+',
): number {
  let bytes = 0;
  withFile(path, flags, (file) => {
    for (const array of arrays) {
      writeAll(file, bytesOf(array));
      bytes += array.byteLength;
    }
  });
  return bytes;
}

/** Overwrites a file from a byte on. Throws as `writeArrays`. */
export function writeArray(path: string, array: ArrayBufferView, start: number): void {
  withFile(path, 'r+', (file) => writeAll(file, bytesOf(array), start));
}

/** Makes a file of so many zeros, so that its room is taken now. Throws as `writeArrays`. */
export function makeZeros(path: string, bytes: number): void {
  const zeros = new Uint8Array(Math.min(bytes, 2 ** 20));
  function* pieces(): Generator<Uint8Array> {
    for (let at = 0; at < bytes; at += zeros.length) yield zeros.subarray(0, bytes - at);
  }
  writeArrays(path, pieces(), 'w');
}

/** Fills an array with what a file has from a byte on. Throws `TrainerError` `disk`, also where it ends before. */
export function readArray(path: string, target: ArrayBufferView, start = 0): void {
  const bytes = bytesOf(target);
  withFile(path, 'r', (file) => {
    const read = readInto(file, bytes, start);
    if (read < bytes.length)
      throw new Error(`expected ${start + bytes.length} bytes, but the file ends after ${start + read}`);
  });
}
