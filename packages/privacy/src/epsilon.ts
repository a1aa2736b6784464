/**
 * ε of the (ε, δ) that many steps keep together: with a probability of 1 − δ nobody who sees all that they gave away is
 * surer by more than a factor of e^ε that a unit was in the data.
 */
import { type NoisyStep, renyiDivergence } from './divergence.ts';
import { PrivacyError } from './errors.ts';

/** Equal steps, one after another. */
export interface NoisySteps extends NoisyStep {
  readonly steps: number;
}

/** Between these orders the best one lies for any ε that is worth having. */
export const orders: readonly number[] = [
  ...Array.from({ length: 99 }, (_, index) => 1.1 + index / 10),
  ...Array.from({ length: 53 }, (_, index) => 11 + index),
  ...[80, 96, 128, 192, 256, 512, 1024],
];

/** What steps give away, by the orders. */
export type Divergences = readonly number[];

/** Those of steps that are asked for again and again. */
const known = new Map<string, Divergences>();
const knownMax = 1_000;

function divergencesOf({ rate, noise }: NoisyStep): Divergences {
  const key = `${rate} ${noise}`;
  const found = known.get(key) ?? orders.map((order) => renyiDivergence({ rate, noise }, order));
  if (known.size >= knownMax) known.clear();
  known.set(key, found);
  return found;
}

/** Divergences of steps add up. */
const addDivergences = (total: Divergences, step: Divergences, steps: number): Divergences =>
  total.map((value, index) => (steps === 0 ? value : value + steps * (step[index] as number)));

const noDivergence: Divergences = orders.map(() => 0);

/**
 * From a divergence to ε (Canonne, Kamath and Steinke, 2004.00010, proposition 12); none at all where δ alone covers what
 * anybody could tell.
 */
const fromDivergence = (divergence: number, order: number, delta: number): number =>
  delta * delta + Math.expm1(-divergence) >= 0
    ? 0
    : divergence + Math.log1p(-1 / order) - Math.log(delta * order) / (order - 1);

/** The least ε that any order gives. */
const epsilonFrom = (total: Divergences, delta: number): number =>
  Math.max(
    0,
    Math.min(...total.map((divergence, index) => fromDivergence(divergence, orders[index] as number, delta))),
  );

function check({ rate, noise, steps }: NoisySteps): void {
  const problem =
    (!(rate >= 0 && rate <= 1) && `rate: expected a probability, got ${rate}`) ||
    (!(noise >= 0) && `noise: expected 0 or more, got ${noise}`) ||
    (!(steps >= 0) && `steps: expected 0 or more, got ${steps}`);
  if (problem) throw new PrivacyError(problem, { code: 'bad-settings' });
}

/** Of all phases together. Throws `PrivacyError` `bad-settings`. */
export function totalOf(phases: readonly NoisySteps[]): Divergences {
  phases.forEach(check);
  return phases.reduce(
    (total, phase) => (phase.steps === 0 ? total : addDivergences(total, divergencesOf(phase), phase.steps)),
    noDivergence,
  );
}

/** Throws `PrivacyError` `bad-settings`. */
export function epsilonOf(phases: readonly NoisySteps[], delta: number): number {
  if (!(delta > 0 && delta < 1))
    throw new PrivacyError(`delta: expected a number between 0 and 1, got ${delta}`, {
      code: 'bad-settings',
    });
  return epsilonFrom(totalOf(phases), delta);
}
