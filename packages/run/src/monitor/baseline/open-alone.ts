import type { AloneResult, TrainAloneOptions } from './train-alone.ts';

/**
 * Trains a local-only baseline with the same amount of work that the peer has contributed, for comparison with the
 * shared model. It follows a running peer, and a later call resumes. Throws `RunError` `no-store` if the directory has
 * no run, `no-data` if the peer has no training data, `StoreError` `locked` if another process is training the
 * baseline, and engine errors.
 */
export async function trainAlone(options: TrainAloneOptions): Promise<AloneResult> {
  const { trainBeside } = await import('./train-alone.ts');
  return trainBeside(options);
}
