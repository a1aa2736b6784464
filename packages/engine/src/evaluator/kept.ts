/** How much of the base model a fine-tuned one has kept: exp(−KL), which falls about as its general score does. */
import { confidenceMin, likelyMin } from './defaults.ts';

/** The probabilities of a prediction's likely tokens. All others count as one token, which saves memory. */
export type Likely = ReadonlyMap<number, number>;

export function likelyIn(row: Float32Array): Likely {
  const likely = new Map<number, number>();
  for (let token = 0; token < row.length; token++)
    if ((row[token] as number) >= likelyMin) likely.set(token, row[token] as number);
  return likely;
}

/** Keeps the logarithm finite, and hides the rounding of a float32 sum. */
const floored = (probability: number): number => Math.max(1e-6, probability);

/** KL(base ‖ tuned) of one prediction, in nats. */
export function divergenceOf(base: Likely, tuned: Float32Array): number {
  const pairs = Array.from(base, ([token, p]) => [p, tuned[token] as number] as const);
  const rest = pairs.reduce(([p, q], pair) => [p - pair[0], q - pair[1]], [1, 1]);
  return [...pairs, rest].reduce((sum, [p, q]) => sum + floored(p) * Math.log(floored(p) / floored(q)), 0);
}

/** `undefined` if the base model is never confident: it has no abilities to lose. */
export function keptOf(base: readonly Likely[], divergences: readonly number[]): number | undefined {
  if (!base.some((likely) => Math.max(...likely.values()) >= confidenceMin)) return undefined;
  return Math.min(1, Math.exp(-divergences.reduce((sum, each) => sum + each, 0) / divergences.length));
}
