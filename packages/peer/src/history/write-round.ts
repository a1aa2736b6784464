import { type Cid, GiB, vectorBytes } from '@murmuration/base';
import { saveFile } from '@murmuration/files';
import type { Store } from '@murmuration/store';
import { readRound } from './read-round.ts';

/** One write takes less than 2 GiB. */
export function saveParameters(path: string, parameters: Float32Array): void {
  const bytes = vectorBytes(parameters);
  saveFile(
    path,
    Array.from({ length: Math.ceil(bytes.length / GiB) }, (_, at) =>
      bytes.subarray(at * GiB, (at + 1) * GiB),
    ),
  );
}

/** Writes the common θ after a round as a raw file, and returns its verified name. Throws `PeerError` `no-round`. */
export async function writeRound(store: Store, round: number, path: string): Promise<Cid> {
  const { parameters, tensors } = await readRound(store, round);
  saveParameters(path, parameters);
  return tensors;
}
