/** The contract of the personal model. What trains it is loaded on first use. */
import type { ReadingProgress } from '@murmuration/datasets';

/** What is being done. `baseline` repeats the peer's steps alone, and `alone` fine-tunes that model, too. */
export type PersonalProgress =
  | { readonly kind: 'reading'; readonly progress: ReadingProgress }
  | { readonly kind: 'personal' | 'baseline' | 'alone' | 'evaluating'; readonly share: number };

/** The options of `trainPersonal`. */
export interface PersonalOptions {
  /** The data directory. The peer may be running. */
  readonly directory: string;
  /** CPU threads; half of the cores by default. */
  readonly threads?: number | undefined;
  /** Aborts: the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  onProgress?(progress: PersonalProgress): void;
}

/** The options of `compareModels`. */
export interface CompareOptions extends PersonalOptions {
  /** Test data that no peer has trained on; by default, the peer's validation split. */
  readonly data?: readonly string[] | undefined;
}

/** The shared model after local fine-tuning. */
export interface PersonalModel {
  /** The round of the shared model that it began with. */
  readonly round: number;
  /** Its further steps; 0 if none lowered the validation loss, so that it equals the shared model. */
  readonly steps: number;
  /** Present if the shared model protects the peer's data in a way that this one does not. */
  readonly caveat?: string;
}

/** Four models on a peer's held-out data. For text, losses are in nats per byte. */
export interface ModelComparison extends Pick<PersonalModel, 'round' | 'caveat'> {
  readonly unit: 'tokens' | 'samples';
  /** How many conversations, windows of text or rows were evaluated. */
  readonly samples: number;
  /** `alone` has had as many steps on this peer's data as `personal`, and the same local fine-tuning. */
  readonly losses: Readonly<Record<'base' | 'alone' | 'shared' | 'personal', number>>;
  /** The loss of `alone` minus that of `personal`, and half the width of its 95 % interval. */
  readonly gain: number;
  readonly margin: number;
  /** `unclear` if that interval includes both gains and losses. */
  readonly verdict: 'paid' | 'not-paid' | 'unclear';
}

/**
 * Fine-tunes the latest shared model on the peer's data, for the option `personal` of the functions that use a model. The
 * result is stored, and reused until the round, the data or their options change. Nothing is sent to other peers.
 * Throws `RunError` `no-data`, `bad-option`, `PeerError` `no-round`, and `EngineError`.
 */
export const trainPersonal = async (options: PersonalOptions): Promise<PersonalModel> =>
  (await import('./train-personal.ts')).trainPersonal(options);

/**
 * Shows whether joining paid off. It trains the personal model and the local-only baseline, which takes somewhat longer than
 * the peer has trained, and resumes after an abort. Throws as `trainPersonal`, and `RunError` `no-data` for too few samples.
 */
export const compareModels = async (options: CompareOptions): Promise<ModelComparison> =>
  (await import('./compare-models.ts')).compareModels(options);
