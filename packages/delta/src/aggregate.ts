/** Many deltas to one change of θ, and θ changed by it: the same bits everywhere. */
import { kappaMax } from '@murmuration/base';
import { liarsUsual } from './defaults.ts';
import { DeltaError } from './errors.ts';
import type { SparseScratch } from './roomy-sparse.ts';
import type { AggregationRule, WeightedDelta } from './rules/aggregator.ts';
import { hear } from './rules/hear.ts';
import { rules } from './rules/index.ts';
import { innerProducts } from './rules/inner-products.ts';
import { checkLengths, type SparseDelta } from './sparse-delta.ts';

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

const settingsOf = ({
  rule = 'mean',
  before = [],
  liars = liarsUsual,
  parent = '',
}: Omit<AggregationRule, 'kappa' | 'length'>) => ({ rule, before, liars, parent });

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
  const settings = { ...rule, ...settingsOf(rule) };
  return rules[settings.rule](inputs, settings, scratch);
}

/**
 * The inputs of a block with the clips and weights that a run's rule gives them, without those that it drops.
 *
 * Every rule is the mean of these. So a block can be computed shard by shard, with the same bits: pass each shard of
 * all of them, in order and empty ones too, to `aggregate` with only `rule: 'mean'`, `kappa` and `length`.
 */
export function heardOf<Input extends WeightedDelta>(
  inputs: readonly Input[],
  rule: Omit<AggregationRule, 'kappa' | 'length'>,
): readonly Input[];
/** The same from the `innerProducts` of the unclipped deltas; `products` is called at most once, if the rule needs them. */
export function heardOf<Input extends Omit<WeightedDelta, 'delta'>>(
  inputs: readonly Input[],
  rule: Omit<AggregationRule, 'kappa' | 'length'>,
  products: () => readonly Float64Array[],
): readonly Input[];
export function heardOf(
  inputs: readonly WeightedDelta[],
  rule: Omit<AggregationRule, 'kappa' | 'length'>,
  products = (): readonly Float64Array[] => innerProducts(inputs.map(({ delta }) => delta)),
): readonly WeightedDelta[] {
  return hear(inputs, settingsOf(rule), products);
}

/** The old values of θ where an update changed it. */
export interface UpdateUndo {
  readonly indices: Uint32Array;
  readonly values: Float32Array;
}

/** `θ ← fround(θ − outerStep · update)` in place; returns what `revertUpdate` needs to restore θ's bits. */
export function applyUpdate(theta: Float32Array, update: SparseDelta, outerStep: number): UpdateUndo {
  checkLengths(update.length, theta.length, 'apply');
  const { indices, values } = update;
  const old = new Float32Array(indices.length);
  for (let i = 0; i < indices.length; i++) {
    const index = indices[i] as number;
    const before = theta[index] as number;
    old[i] = before;
    theta[index] = before - outerStep * (values[i] as number);
  }
  return { indices, values: old };
}

/** Puts the old values back: θ has the bits that it had before the update. */
export function revertUpdate(theta: Float32Array, undo: UpdateUndo): void {
  const { indices, values } = undo;
  for (let i = 0; i < indices.length; i++) theta[indices[i] as number] = values[i] as number;
}
