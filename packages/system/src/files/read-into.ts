import { readSync } from 'node:fs';
import { GiB } from '@murmuration/base';

/** Node's `readSync` takes less than 2 GiB at once. */
const readBytesMax = GiB;

/** Fills `target` from a position of an open file. Returns the number of bytes read: fewer only where the file ends. */
export function readInto(file: number, target: Uint8Array, position: number): number {
  let at = 0;
  while (at < target.length) {
    const read = readSync(file, target, at, Math.min(readBytesMax, target.length - at), position + at);
    if (read === 0) break;
    at += read;
  }
  return at;
}
