/** What fine-tuning has taught the shared model and what it has cost, as the data directory stores it. */
import type { Evaluation, GeneratedAnswers, Recitation } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { getJson } from './json-settings.ts';
import { measuredCurve, measuredRounds } from './measured-rounds.ts';

/** The newest measurements. Exports read `outcomeOf`, which has only `recall` and `kept`: the others stay on the machine. */
export interface Outcome {
  /** `Evaluation.recall` on this peer's study material; `before` is that of the base model. */
  readonly recall?: { readonly round: number; readonly share: number; readonly before?: number };
  /** `Evaluation.kept`. */
  readonly kept?: { readonly round: number; readonly share: number };
  /** On so many bytes of held-out text; `before` is that of the base model. */
  readonly gain?: {
    readonly round: number;
    readonly bitsPerByte: number;
    readonly before: number;
    readonly bytes: number;
  };
  /** Of the fall in validation loss until this peer left, the share that remained in the round of its return. */
  readonly retained?: { readonly round: number; readonly share: number };
  /** For held-out conversations. */
  readonly answers?: GeneratedAnswers & { readonly round: number };
  /** Of a text classifier's final model, on the validation split. */
  readonly bagOfWords?: NonNullable<Evaluation['bagOfWords']> & { readonly round: number };
  /** `hasStopped`: this peer contributes no more because of it. */
  readonly recitation?: Recitation & { readonly round: number; readonly hasStopped?: boolean };
}

/** Of the validation split, as it was measured last. */
export const validatedBytesSetting = 'validated-bytes';

export function gainOf(store: Pick<Store, 'metrics' | 'getSetting'>): Outcome['gain'] {
  const { rounds } = measuredCurve(store);
  const [first, last, bytes] = [rounds[0], rounds.at(-1), getJson<number>(store, validatedBytesSetting)];
  if (first?.round !== 0 || !last?.round || !bytes) return undefined;
  return { round: last.round, bitsPerByte: last.loss / Math.LN2, before: first.loss / Math.LN2, bytes };
}

export function putOutcome(
  store: Pick<Store, 'putMetric'>,
  name: 'recall' | 'kept' | 'retained',
  round: number,
  share: number | undefined,
): void {
  if (share !== undefined) store.putMetric({ height: round, name, value: share, timeMs: Date.now() });
}

/** Up to the round `to`; `undefined` if nothing was measured. */
export function outcomeOf(
  store: Pick<Store, 'metrics'>,
  to: number = Number.MAX_SAFE_INTEGER,
): Outcome | undefined {
  // A later validation without recall means that the data are study material no more.
  const validated = measuredRounds(store).findLast(({ round }) => round <= to)?.round ?? 1;
  const [before] = store.metrics('recall', 0, 0);
  const recall = store.metrics('recall', validated, to).at(-1);
  const kept = store.metrics('kept', 1, to).at(-1);
  if (!recall && !kept) return undefined;
  return {
    ...(recall && {
      recall: { round: recall.height, share: recall.value, ...(before && { before: before.value }) },
    }),
    ...(kept && { kept: { round: kept.height, share: kept.value } }),
  };
}
