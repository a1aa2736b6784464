import type { Cid } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { saveVector } from '@murmuration/system';
import { readRound } from './read-round.ts';

/** Writes the common θ after a round as a raw file, and returns its verified name. Throws `PeerError` `no-round`. */
export async function writeRound(store: Store, round: number, path: string): Promise<Cid> {
  const { parameters, tensors } = await readRound(store, round);
  saveVector(path, parameters);
  return tensors;
}
