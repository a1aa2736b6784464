/**
 * What one step gives away, as a Rényi divergence. The step draws each unit of the data with probability `rate`, adds up
 * the clipped gradients of those drawn, and adds Gaussian noise of `noise` times the clipping norm. The worst case is a
 * sum of 0 or 1 in one dimension (Mironov, Talwar and Zhang, 1908.10530), and there
 *
 *   (α − 1) · D_α  =  log E[(1 − rate + rate · exp((2z − 1) / 2σ²))^α],   z from N(0, σ²)
 */

export interface NoisyStep {
  /** How likely a unit is drawn: 0 to 1. */
  readonly rate: number;
  /** Standard deviation of the noise, in clipping norms. */
  readonly noise: number;
}

/** So many standard deviations beyond both ends nothing is left of the integrand. */
const reach = 12;

/** log(1 − rate + rate · exp(x)), also where exp(x) is no number. */
export const logMixture = (rate: number, x: number): number =>
  x > 0 ? x + Math.log(rate + (1 - rate) * Math.exp(-x)) : Math.log1p(rate * Math.expm1(x));

/** Of any order above 1. */
export function renyiDivergence({ rate, noise }: NoisyStep, order: number): number {
  if (rate === 0) return 0;
  if (noise === 0) return Number.POSITIVE_INFINITY;
  const variance = noise * noise;
  if (rate === 1) return order / (2 * variance);
  // Equal steps sum a smooth function that fades at both ends nearly exactly, if they are short beside its poles at πσ².
  const step = Math.min(noise, variance) / 2;
  const exponents: number[] = [];
  for (let z = -reach * noise; z <= order + reach * noise; z += step)
    exponents.push(order * logMixture(rate, (2 * z - 1) / (2 * variance)) - (z * z) / (2 * variance));
  const highest = exponents.reduce((a, b) => Math.max(a, b));
  const sum = exponents.reduce((total, exponent) => total + Math.exp(exponent - highest), 0);
  const logMoment = highest + Math.log((sum * step) / (noise * Math.sqrt(2 * Math.PI)));
  return Math.max(0, logMoment / (order - 1));
}
