import { honestLengths, liarsUsual } from '../defaults.ts';
import type { AggregationRule, WeightedDelta } from './aggregator.ts';
import { prepare } from './prepare.ts';
import { voiceRules } from './robust.ts';
import { quantileOf, sumOf, type Voices } from './voices.ts';

/** Inner products of vectors that are scaled by factors. */
const scale = (products: readonly Float64Array[], factors: readonly number[]): Float64Array[] =>
  products.map((row, index) =>
    row.map((value, other) => value * ((factors[index] as number) * (factors[other] as number))),
  );

/**
 * The length to which the longest are cut: that of the next one after 2 f (1 − f) of all, so that the fewest liars are
 * left longer than honest ones (adaptive robust clipping, Allouah et al. 2025).
 */
const clipLongest = ({ weights, liars }: Voices, norms: readonly number[]): number =>
  quantileOf(norms, weights, (1 - 2 * liars * (1 - liars)) * sumOf(weights));

/** For the mean: a length that hardly any honest delta is above. */
const clipLies = ({ weights, liars }: Voices, norms: readonly number[]): number =>
  honestLengths * quantileOf(norms, weights, (1 - liars) * sumOf(weights));

/**
 * What a rule against liars leaves of the deltas: clipped, prepared as the run says, and with the weights that the rule
 * gives them. Those that count nothing are not there. `mean` leaves all as they are where nothing goes before it.
 * `products` returns the `innerProducts` of the unclipped deltas, and is called at most once.
 *
 * Every rule is the mean of these. So a block can be computed shard by shard, with the same bits: pass each shard of
 * all of them, in order and empty ones too, to `aggregate` with only `rule: 'mean'`, `kappa` and `length`.
 */
export function hear<Input extends Omit<WeightedDelta, 'delta'>>(
  inputs: readonly Input[],
  { rule = 'mean', before = [], liars = liarsUsual, parent = '' }: Omit<AggregationRule, 'kappa' | 'length'>,
  products: () => readonly Float64Array[],
): readonly Input[] {
  if (rule === 'mean' && before.length === 0) return inputs;
  const voices: Voices = {
    weights: inputs.map(({ weight }) => weight),
    shares: inputs.map((_, index) => Float64Array.from(inputs, (_, other) => (other === index ? 1 : 0))),
    products: scale(
      products(),
      inputs.map(({ clip }) => clip),
    ),
    liars,
    parent,
  };
  const norms = voices.products.map((row, index) => Math.sqrt(row[index] as number));
  const longest = (rule === 'mean' ? clipLies : clipLongest)(voices, norms);
  const clips = norms.map((norm) => (norm > longest ? longest / norm : 1));
  const clipped: Voices = { ...voices, products: scale(voices.products, clips) };
  const prepared = before.reduce((last, name) => prepare[name](last), clipped);
  const counts = voiceRules[rule](prepared);
  return inputs.flatMap((input, index) => {
    const weight = prepared.shares.reduce(
      (sum, share, voice) => sum + (counts[voice] as number) * (share[index] as number),
      0,
    );
    return weight > 0 ? [{ ...input, weight, clip: input.clip * (clips[index] as number) }] : [];
  });
}
