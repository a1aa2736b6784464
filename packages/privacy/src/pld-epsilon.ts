/**
 * The PLD accountant. Privacy losses of steps add up, so their distributions are convolved, by Fourier transform (Koskela
 * et al., 1906.03049). Then δ(ε) = E[max(0, 1 − exp(ε − loss))].
 *
 * The result is an upper bound: the grid is pessimistic, and the probability of losses beyond the grid and the rounding
 * errors are charged to δ. The spacing is a power of two that only grows with the steps, and a coarser grid only raises ε.
 * So ε grows with every step.
 */
import type { NoisyStep } from './divergence.ts';
import { epsilonOf, type NoisySteps, orders, totalOf } from './epsilon.ts';
import { coefficientError, fourier, gridSize } from './fourier.ts';
import { lossDistributions, omittedMass } from './loss-distribution.ts';

/** Beyond these the grid is too coarse, or too slow, to improve on the Rényi bound. */
const stepsMax = 1e7;
const phasesMax = 16;
const spacingMax = 2 ** -6;
/** Share of δ for losses above the grid. */
const tailShare = 1e-4;
/** Share of δ for the quadrature: 1e-11 for each of `stepsMax` steps. */
const quadratureShare = 1e-4;
/** Bounds what rounding in the inverse transform and in sums over the grid takes from δ. */
const summationError = 2e-11;
/** Coefficients with a smaller logarithm are far below that. */
const logNegligible = -60;

/** Fourier coefficients up to the middle one; the others are their conjugates. */
interface Spectrum {
  readonly logModulus: Float64Array;
  /** With the largest rounding error added. */
  readonly logModulusMax: Float64Array;
  readonly angle: Float64Array;
}

function spectrumOf(real: Float64Array): Spectrum {
  const imaginary = new Float64Array(gridSize);
  fourier(real, imaginary);
  const half = real.subarray(0, gridSize / 2 + 1);
  const modulus = half.map((x, index) => Math.sqrt(x * x + (imaginary[index] as number) ** 2));
  return {
    logModulus: modulus.map(Math.log),
    logModulusMax: modulus.map((value) => Math.log(value + coefficientError)),
    angle: half.map((x, index) => Math.atan2(imaginary[index] as number, x)),
  };
}

/** 0.8 MB each. */
const known = new Map<string, readonly Spectrum[]>();
const knownMax = 2 * phasesMax;

function spectraOf(step: NoisyStep, spacing: number): readonly Spectrum[] {
  const key = `${step.rate} ${step.noise} ${spacing}`;
  const found = known.get(key) ?? lossDistributions(step, spacing).map(spectrumOf);
  if (!known.has(key) && known.size >= knownMax) known.clear();
  known.set(key, found);
  return found;
}

/** The distribution of the total loss, and a bound on the sum of its errors (by Cauchy-Schwarz and Parseval). */
function compose(factors: readonly { readonly spectrum: Spectrum; readonly steps: number }[]): {
  readonly masses: Float64Array;
  readonly error: number;
} {
  const [real, imaginary] = [new Float64Array(gridSize), new Float64Array(gridSize)];
  let squaredError = 0;
  for (let index = 0; index <= gridSize / 2; index++) {
    let logModulus = 0;
    let logModulusMax = 0;
    let angle = 0;
    for (const { spectrum, steps } of factors) {
      logModulus += steps * (spectrum.logModulus[index] as number);
      logModulusMax += steps * (spectrum.logModulusMax[index] as number);
      angle += steps * (spectrum.angle[index] as number);
    }
    if (logModulusMax < logNegligible) continue;
    const modulus = Math.exp(logModulus);
    const copies = index === 0 || index === gridSize / 2 ? 1 : 2;
    squaredError += copies * (Math.exp(logModulusMax) - modulus) ** 2;
    real[index] = (copies * modulus * Math.cos(angle)) / gridSize;
    imaginary[index] = (copies * modulus * Math.sin(angle)) / gridSize;
  }
  fourier(imaginary, real);
  return { masses: real, error: Math.sqrt(squaredError) + summationError };
}

/** The least ε with δ(ε) ≤ `delta`. Negative losses that wrap around the grid only add to δ. */
function epsilonAt(masses: Float64Array, spacing: number, delta: number): number {
  if (!(delta > 0)) return Number.POSITIVE_INFINITY;
  const decay = Math.exp(-spacing);
  let above = 0;
  let discounted = 0;
  for (let index = gridSize / 2; index > 0; index--) {
    above += masses[index] as number;
    discounted = (discounted + (masses[index] as number)) * decay;
    if (above - discounted > delta) return (index - 1) * spacing + Math.log((above - delta) / discounted);
  }
  return 0;
}

/**
 * The finest spacing at which the total loss exceeds the grid with a probability of at most `tail`, by Chernoff's bound.
 * The grid adds at most order · spacing² / 8 to a step's Rényi divergence (Hoeffding's lemma).
 */
function spacingFor(phases: readonly NoisySteps[], steps: number, tail: number): number | undefined {
  const divergences = totalOf(phases);
  for (let spacing = 2 ** -24; spacing <= spacingMax; spacing *= 2) {
    const fits = (order: number, index: number): boolean =>
      (divergences[index] as number) + (steps * order * spacing ** 2) / 8 - Math.log(tail) / (order - 1) <=
      (spacing * gridSize) / 2;
    if (orders.some(fits)) return spacing;
  }
  return undefined;
}

/** Equal steps together and in one order, so that the result does not depend on how they were split. */
function merged(phases: readonly NoisySteps[]): readonly NoisySteps[] {
  const all = new Map<string, NoisySteps>();
  for (const { rate, noise, steps } of phases) {
    const key = `${rate} ${noise}`;
    if (rate > 0 && steps > 0) all.set(key, { rate, noise, steps: steps + (all.get(key)?.steps ?? 0) });
  }
  return [...all.values()].sort((a, b) => a.rate - b.rate || a.noise - b.noise);
}

/**
 * An upper bound on ε of all phases together, for one unit added or removed: by the PLD accountant, or `epsilonOf` where
 * that is lower. Throws `PrivacyError` `bad-settings`.
 */
export function pldEpsilonOf(given: readonly NoisySteps[], delta: number): number {
  const renyi = epsilonOf(given, delta);
  const phases = merged(given).map((phase) => ({ ...phase, steps: Math.ceil(phase.steps) }));
  const steps = phases.reduce((sum, phase) => sum + phase.steps, 0);
  if (renyi === 0 || steps > stepsMax || phases.length > phasesMax) return renyi;
  const spacing = spacingFor(phases, steps, tailShare * delta);
  if (spacing === undefined) return renyi;
  const available = delta * (1 - tailShare - quadratureShare) - steps * omittedMass;
  const directions = [0, 1].map((direction) => {
    const { masses, error } = compose(
      phases.map((phase) => ({
        spectrum: spectraOf(phase, spacing)[direction] as Spectrum,
        steps: phase.steps,
      })),
    );
    return epsilonAt(masses, spacing, available - error);
  });
  return Math.min(renyi, Math.max(...directions));
}
