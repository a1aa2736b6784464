/** What trains a personal model or its baseline is loaded on first use. */

import type { AloneResult, TrainAloneOptions } from './baseline/train-alone.ts';
import type { CompareOptions, ModelComparison, PersonalModel, PersonalOptions } from './personal.ts';

/**
 * Fine-tunes the shared model on the peer's data, for the option `personal` of the functions that use a model. It begins with
 * the latest round, or with the best one if that validates clearly better. The result is stored, and reused until the round, the data or their options change. Nothing is sent to other peers.
 * Throws `RunError` `no-data`, `bad-option`, `PeerError` `no-round`, and `EngineError`.
 */
export const trainPersonal = async (options: PersonalOptions): Promise<PersonalModel> =>
  (await import('./train-personal.ts')).trainPersonal(options);

/**
 * Shows whether joining paid off. It trains the personal model and the local-only baseline, which takes up to twice as long as
 * the peer has trained, and resumes after an abort. Throws as `trainPersonal`, and `RunError` `no-data` for too few samples.
 */
export const compareModels = async (options: CompareOptions): Promise<ModelComparison> =>
  (await import('./compare-models.ts')).compareModels(options);

/**
 * Trains a local-only baseline with the same amount of work that the peer has contributed, for comparison with the
 * shared model. It follows a running peer, and a later call resumes. Throws `RunError` `no-store` if the directory has
 * no run, `no-data` if the peer has no training data, `StoreError` `locked` if another process is training the
 * baseline, and engine errors.
 */
export async function trainAlone(options: TrainAloneOptions): Promise<AloneResult> {
  const { trainBeside } = await import('./baseline/train-alone.ts');
  return trainBeside(options);
}
