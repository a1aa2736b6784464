/** What fine-tuning has taught the shared model and what it has cost, as the data directory stores it. */
import type { Store } from '@murmuration/store';
import { measuredRounds } from './measured-rounds.ts';

/** The newest measurements, as shares from 0 to 1. */
export interface Outcome {
  /** `Evaluation.recall` on this peer's study material; `before` is that of the base model. */
  readonly recall?: { readonly round: number; readonly share: number; readonly before?: number };
  /** `Evaluation.kept`. */
  readonly kept?: { readonly round: number; readonly share: number };
}

export function putOutcome(
  store: Pick<Store, 'putMetric'>,
  name: keyof Outcome,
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
