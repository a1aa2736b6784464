/** Many deltas to one change of θ, and θ changed by it: the same bits everywhere. */
import { kappaMax } from '@murmuration/base';
import { DeltaError } from './errors.ts';
import type { SparseScratch } from './roomy-sparse.ts';
import type { AggregationRule, WeightedDelta } from './rules/aggregator.ts';
import { hear } from './rules/hear.ts';
import { innerProducts } from './rules/inner-products.ts';
import { mean } from './rules/mean.ts';
import {
  addSparse,
  assign,
  checkLengths,
  gather,
  type SparseDelta,
  type SparseVector,
} from './sparse-delta.ts';

function checkInputs(inputs: readonly WeightedDelta[], { kappa, length, liars = 0 }: AggregationRule): void {
  for (const { delta, clip, weight } of inputs) {
    checkLengths(length, delta.length, 'aggregate');
    if (!(clip > 0 && clip <= 1 && weight > 0 && weight < Number.POSITIVE_INFINITY))
      throw new DeltaError(`aggregate: expected clip in (0, 1] and weight > 0, got ${clip} and ${weight}`, {
        code: 'bad-input',
        clip,
        weight,
      });
  }
  if (!(kappa >= 0 && kappa <= kappaMax))
    throw new DeltaError(`aggregate: expected κ in [0, ${kappaMax}], got ${kappa}`, {
      code: 'bad-input',
      kappa,
    });
  if (!(liars >= 0 && liars < 0.5))
    throw new DeltaError(`aggregate: expected a fraction of Byzantine peers in [0, 0.5), got ${liars}`, {
      code: 'bad-input',
      liars,
    });
}

/**
 * One change of θ, made of a block's deltas by a rule of `rules/`. It depends on nothing but the inputs and their
 * order. It lies in `scratch`, if given. Throws `DeltaError` `bad-input`.
 */
export function aggregate(
  inputs: readonly WeightedDelta[],
  rule: AggregationRule,
  scratch?: SparseScratch,
): SparseDelta {
  checkInputs(inputs, rule);
  const heard = hear(inputs, rule, () => innerProducts(inputs.map(({ delta }) => delta)));
  return mean(heard, rule, scratch);
}

/** `θ ← fround(θ − outerStep · update)` in place; returns the old values of θ where it changed. */
export function applyUpdate(theta: Float32Array, update: SparseDelta, outerStep: number): SparseVector {
  checkLengths(update.length, theta.length, 'apply');
  const old = gather(theta, update.indices);
  addSparse(theta, update, -outerStep);
  return old;
}

/** Puts the old values back: θ has the bits that it had before the update. */
export const revertUpdate: (theta: Float32Array, undo: SparseVector) => void = assign;
