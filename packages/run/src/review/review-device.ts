import { join } from 'node:path';
import { answerOf } from '@murmuration/system';
import { findCards, latestDevice } from '@murmuration/training';
import { savedIn } from '../train/start-peer.ts';

/**
 * The GPU that the peer in `directory` has chosen earlier (`isMeasured`), or would try first: the card's name, or else the
 * backend's. It is absent for the CPU. Takes a few seconds at most, and never throws.
 */
export async function reviewDevice(
  directory: string,
): Promise<{ readonly gpu?: string; readonly isMeasured: boolean }> {
  const wish = answerOf(() => savedIn(directory).device) ?? 'auto';
  const chosen = wish === 'auto' ? latestDevice(join(directory, 'engine'))?.name : undefined;
  const [name, isMeasured] = [chosen ?? wish, chosen !== undefined];
  if (name === 'cpu') return { isMeasured };
  const card = (await findCards()).find(({ kind }) => kind !== 'software');
  const gpu = card?.name ?? (name === 'auto' ? undefined : name);
  return { ...(gpu && { gpu }), isMeasured };
}
