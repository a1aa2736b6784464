import type { MeasuredRound, SetCurves } from '@murmuration/run';
import type { Words } from '../words.ts';

/** The shared model's validation loss; of text in bits per byte. */
export interface LossSummary {
  /** The evaluation set, where this peer has no validation split. */
  readonly set?: string;
  readonly rounds: readonly number[];
  readonly values: readonly number[];
  readonly latest: number;
  /** Of the model before round 1; absent where this peer could not evaluate that model. */
  readonly start?: number;
  /** Relative to `start`: -0.25 is a quarter lower. Absent until a trained model was evaluated. */
  readonly change?: number;
}

export const lossUnitOf = (unit: 'tokens' | 'samples', { texts: { learning } }: Words): string =>
  unit === 'tokens' ? learning.bitsPerByte : learning.loss;

/** What the loss is called, alone and with its latest round. */
export function lossNames(
  { set, rounds = [] }: Partial<LossSummary> = {},
  { texts: { now }, say, number }: Words,
): { readonly title: string; readonly latest: string } {
  const round = number(rounds.at(-1) ?? 0);
  return set === undefined
    ? { title: now.loss, latest: say(now.lossAfter, { round }) }
    : { title: say(now.lossOn, { set }), latest: say(now.lossOnAfter, { set, round }) };
}

/** Absent before the first evaluation. */
export function lossSummary(
  unit: 'tokens' | 'samples',
  heldOut: readonly MeasuredRound[],
  sets: readonly SetCurves[] = [],
): LossSummary | undefined {
  const other = heldOut.length === 0 ? sets.find(({ common }) => common.length > 0) : undefined;
  const points = other?.common ?? heldOut;
  const values = points.map(({ loss }) => (unit === 'tokens' ? loss / Math.LN2 : loss));
  const latest = values.at(-1);
  if (latest === undefined) return undefined;
  const start = points[0]?.round === 0 ? values[0] : undefined;
  return {
    ...(other?.set !== undefined && { set: other.set }),
    rounds: points.map(({ round }) => round),
    values,
    latest,
    ...(start !== undefined && { start }),
    ...(start && points.length > 1 && { change: latest / start - 1 }),
  };
}
