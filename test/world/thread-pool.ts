/** Work that Node would do in other threads, while virtual time ran ahead. */
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import zlib from 'node:zlib';
import sharp from 'sharp';
import { currentProcess, outsideProcesses } from './process.ts';
import type { SystemCalls } from './system-calls.ts';

/** Runs `work` with the real system. If the caller is in a world, that stands still meanwhile. */
export function outsideWorld<Result>(work: () => Promise<Result>): Promise<Result> {
  const [caller, result] = [currentProcess(), outsideProcesses(work)];
  if (!caller) return result;
  caller.machine.world.timeline.holdFor(result);
  return new Promise<void>((resolve) => caller.after(0, resolve)).then(() => result);
}

function createGunzip(): Duplex {
  const stream = Duplex.from(async function* (chunks: AsyncIterable<Buffer>) {
    const packed = await buffer(chunks);
    Object.assign(stream, { bytesWritten: packed.length });
    yield zlib.gunzipSync(packed);
  });
  return stream;
}

export function simulateThreadPool(calls: SystemCalls): void {
  for (const name of ['metadata', 'toBuffer', 'toFile'])
    calls.replace(
      sharp.prototype,
      name,
      (_, real) =>
        (...inputs) =>
          outsideWorld(() => real(...inputs)),
    );
  calls.replace(zlib, 'createGunzip', () => createGunzip);
}
