/** The contract of the personal model. */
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
export interface ModelComparison extends Pick<PersonalModel, 'caveat'> {
  /** Of the shared model: the latest one. */
  readonly round: number;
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
