import type { Curve } from '@murmuration/base/metrics';
import { rocSegments } from '../defaults.ts';
import type { Estimate, OfRow } from './estimates.ts';
import { rankIn } from './rank-in.ts';

function sortedScores(targets: readonly number[], target: number, scoreOf: OfRow): Float64Array {
  const scores: number[] = [];
  for (let row = 0; row < targets.length; row++) if (targets[row] === target) scores.push(scoreOf(row));
  return Float64Array.from(scores).sort();
}

/**
 * The area under the ROC curve of one class against the rest: the share of (positive, negative) pairs that the scores
 * order correctly, where a tie counts half (Mann–Whitney). Only the positives are sorted, which among many classes are few.
 * The variance is that of DeLong et al. (1988), and `NaN` if a side has one sample.
 */
export function rocAuc(targets: readonly number[], positive: number, scoreOf: OfRow): Estimate {
  const sorted = sortedScores(targets, positive, scoreOf);
  const [positives, negatives] = [sorted.length, targets.length - sorted.length];
  /** Of each row: the share of its pairs that are in order. */
  const placements = new Float64Array(targets.length);
  /** Of each positive, by rank: the negatives below it. */
  const beaten = new Float64Array(positives + 1);
  let misordered = 0;
  for (let row = 0; row < targets.length; row++) {
    if (targets[row] === positive) continue;
    const score = scoreOf(row);
    const below = rankIn(sorted, score, false);
    const notAbove = sorted[below] === score ? rankIn(sorted, score, true) : below;
    (beaten[below] as number) += 0.5;
    (beaten[notAbove] as number) += 0.5;
    misordered += (below + notAbove) / 2;
    placements[row] = 1 - (below + notAbove) / 2 / positives;
  }
  for (let rank = 1; rank < positives; rank++) (beaten[rank] as number) += beaten[rank - 1] as number;
  const value = 1 - misordered / (positives * negatives);
  const sideOf: OfRow = (row) => (targets[row] === positive ? positives : negatives);
  const influence: OfRow = (row) => ((placements[row] as number) - value) / sideOf(row);
  let variance = 0;
  for (let row = 0; row < targets.length; row++) {
    if (targets[row] === positive)
      placements[row] = (beaten[rankIn(sorted, scoreOf(row), false)] as number) / negatives;
    variance += (influence(row) ** 2 * sideOf(row)) / (sideOf(row) - 1);
  }
  return { value, influence, variance: Number.isFinite(variance) ? variance : Number.NaN, scale: 'logit' };
}

/** Evenly spaced points of the ROC curve of class 1 against class 0, to three decimals. Both classes must occur. */
export function rocCurve(targets: readonly number[], scoreOf: OfRow): Curve {
  const [negatives, positives] = [sortedScores(targets, 0, scoreOf), sortedScores(targets, 1, scoreOf)];
  const points = [[0, 0]];
  let [negative, positive, drawn] = [negatives.length, positives.length, 0];
  let previous: number[] | undefined;
  const step = 2 / rocSegments;
  for (let length = 0; negative + positive > 0;) {
    const threshold = Math.max(negatives[negative - 1] ?? -Infinity, positives[positive - 1] ?? -Infinity);
    while (negatives[negative - 1] === threshold) negative--;
    while (positives[positive - 1] === threshold) positive--;
    const [x, y] = [1 - negative / negatives.length, 1 - positive / positives.length];
    // A long step keeps its start, or the line would cut the corner.
    if (previous && x + y - length >= step) points.push(previous);
    [previous, length] = [[x, y], x + y];
    if (length - drawn < step && length < 2) continue;
    points.push(previous);
    [previous, drawn] = [undefined, length];
  }
  return { kind: 'roc', points: points.map((point) => point.map((rate) => Number(rate.toFixed(3)))) };
}
