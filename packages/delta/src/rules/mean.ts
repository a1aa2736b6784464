import { aggregationSpan, aggregationWindow } from '../defaults.ts';
import { loadSpan, mergeLayout, type Span } from '../kernels/merging.ts';
import { createRoomy, firstOf, type SparseScratch } from '../roomy-sparse.ts';
import type { SparseDelta } from '../sparse-delta.ts';
import type { AggregationRule, WeightedDelta } from './aggregator.ts';

/** Leaves the means of the coordinates from `first` to `end` in the kernel's memory; returns their number. */
function averageSpan(
  { functions: { add, divide }, cursors, gap }: Span,
  inputs: readonly WeightedDelta[],
  [first, end]: readonly [number, number],
  divisorMin: number,
): number {
  let count = 0;
  for (let start = first; start < end; start += aggregationWindow) {
    for (let which = 0; which < inputs.length; which++) {
      const { weight, clip } = inputs[which] as WeightedDelta;
      cursors[which] = add(cursors[which] as number, gap, start, weight * clip, weight);
    }
    count = divide(start, divisorMin, count);
  }
  return count;
}

/**
 * The weighted mean of clipped deltas. Coordinate j gets fround(Σᵢ (wᵢ · cᵢ) · vᵢⱼ ÷ max(Σ w of its senders, κ · √(Σ w²
 * of all))), sums in float64 over the inputs in the order given. κ = 0 is the mean over senders. With κ = 1 what one of
 * R equal peers says alone counts 1/√R: the mean of R gradients has a √R-th of their noise, and Adam would go √R times
 * as far along it as the mean of R steps does.
 */
export function mean(
  inputs: readonly WeightedDelta[],
  { kappa, length }: AggregationRule,
  scratch?: SparseScratch,
): SparseDelta {
  let squares = 0;
  let sent = 0;
  for (const { weight, delta } of inputs) {
    squares += weight * weight;
    sent += delta.indices.length;
  }
  const divisorMin = kappa * Math.sqrt(squares);
  const update = (scratch?.take ?? createRoomy)(length, Math.min(sent, length));
  const deltas = inputs.map(({ delta }) => delta);
  let count = 0;
  for (let start = 0; start < length; start += aggregationSpan) {
    const span = loadSpan(deltas, start);
    if (!span) continue;
    const found = averageSpan(span, inputs, [start, Math.min(start + aggregationSpan, length)], divisorMin);
    update.indices.set(new Uint32Array(span.buffer, mergeLayout.at.indices, found), count);
    update.values.set(new Float32Array(span.buffer, mergeLayout.at.values, found), count);
    count += found;
  }
  if (!scratch) return firstOf(update, count);
  return { length, indices: update.indices.subarray(0, count), values: update.values.subarray(0, count) };
}
