import { readSync, writeSync } from 'node:fs';
import { GiB } from '@murmuration/base';

/** Node's `readSync` and `writeSync` take less than 2 GiB at once. */
const bytesMax = GiB;

/** Fills `target` from a position of an open file. Returns the number of bytes read: fewer only where the file ends. */
export function readInto(file: number, target: Uint8Array, position: number): number {
  let at = 0;
  while (at < target.length) {
    const read = readSync(file, target, at, Math.min(bytesMax, target.length - at), position + at);
    if (read === 0) break;
    at += read;
  }
  return at;
}

/** Writes at a position of an open file, or else behind the last write. */
export function writeAll(file: number, bytes: Uint8Array, position?: number): void {
  for (let at = 0; at < bytes.length;)
    at += writeSync(
      file,
      bytes,
      at,
      Math.min(bytesMax, bytes.length - at),
      position === undefined ? null : position + at,
    );
}
