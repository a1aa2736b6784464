/**
 * How many units the data have, as far as others may learn it. Sampling rate, noise and the last step follow from this
 * number and are visible in what a peer sends: from the exact one they would show whether one more unit is there.
 */
import { randomBytes } from 'node:crypto';
import { type Guarantee, noiseFor } from '@murmuration/privacy';
import type { Spending } from './spendings.ts';

/** So many counts would use up a budget. The noise is then about 5 units at ε 8, and 30 at ε 1. */
const countsPerBudget = 50;

/** Between 0 and 1, neither of them. */
const secretUniform = (): number => (randomBytes(6).readUIntLE(0, 6) + 0.5) / 2 ** 48;

/** Box and Muller. */
const secretGaussian = (): number =>
  Math.sqrt(-2 * Math.log(secretUniform())) * Math.cos(2 * Math.PI * secretUniform());

/** The Gaussian mechanism on a count, which costs as much as one step that draws every unit. */
export function noisyCount(
  units: number,
  guarantee: Guarantee,
  name: string,
): Spending & { readonly count: number } {
  const noise = Math.ceil(Math.sqrt(countsPerBudget) * noiseFor({ ...guarantee, rate: 1, steps: 1 }));
  const count = Math.max(1, Math.round(units + noise * secretGaussian()));
  return { name, unit: guarantee.unit, rate: 1, noise, steps: 1, count };
}
