import type { AloneResult, TrainAloneOptions } from './train-alone.ts';

/**
 * Finds out what a folder's peer, which may be running, would be alone: trains until all that it has contributed
 * is done, and while it runs what it contributes further. The next time it goes on from there. Throws `RunError`
 * `no-store` for a folder without a run and `no-data` for a peer that trains on nothing, `StoreError` `locked` where
 * another process does the same, and what the engine throws.
 */
export async function trainAlone(options: TrainAloneOptions): Promise<AloneResult> {
  const { trainBeside } = await import('./train-alone.ts');
  return trainBeside(options);
}
