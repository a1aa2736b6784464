/**
 * The privacy loss distribution (PLD) of one Poisson-subsampled Gaussian step, on a grid. Without the unit the step gives
 * Q = N(0, σ²), with it P = (1 − rate) · Q + rate · N(1, σ²). The loss is log(P/Q) under P if the unit is removed, and
 * log(Q/P) under Q if it is added (Zhu, Dong and Wang, 2106.08567).
 *
 * A loss between two grid points is split between them so that both P and Q keep their mass ("connect the dots",
 * Doroshenko et al., 2207.04380). The true step is a post-processing of the result, so every δ can only grow.
 */
import { logMixture, type NoisyStep } from './divergence.ts';
import { gridSize } from './fourier.ts';

/** Probabilities for both directions of adjacency. The loss `index * spacing` is at `index` modulo `gridSize`. */
export type LossDistributions = readonly [removed: Float64Array, added: Float64Array];

/** Standard deviations of the noise that are integrated on both sides. */
const reach = 10;
/** Bounds the probability of outcomes beyond them, which the distributions lack. */
export const omittedMass = Math.exp(-(reach * reach) / 2);

/** Gauss-Legendre quadrature on [0, 1]. */
const nodes = [0.5 - Math.sqrt(0.15), 0.5, 0.5 + Math.sqrt(0.15)] as const;
const weights = [5 / 18, 8 / 18, 5 / 18] as const;
/** Intervals for each standard deviation: the relative error of a probability is then below 1e-11. */
const resolution = 256;

function add(masses: Float64Array, index: number, mass: number): void {
  const place = index & (gridSize - 1);
  masses[place] = (masses[place] as number) + mass;
}

/** For a rate and a noise above 0. */
export function lossDistributions({ rate, noise }: NoisyStep, spacing: number): LossDistributions {
  const variance = noise * noise;
  const lossAt = (outcome: number): number => {
    const exponent = (2 * outcome - 1) / (2 * variance);
    return rate === 1 ? exponent : logMixture(rate, exponent);
  };
  const outcomeAt = (loss: number): number =>
    0.5 + variance * (rate === 1 ? loss : Math.log1p(Math.expm1(loss) / rate));
  const [removed, added] = [new Float64Array(gridSize), new Float64Array(gridSize)];
  const widthMax = Math.min(noise, variance) / resolution;
  const last = 1 + reach * noise;
  let from = -reach * noise;
  for (let index = Math.floor(lossAt(from) / spacing); from < last; index++) {
    const loss = index * spacing;
    const end = Math.min(last, outcomeAt(loss + spacing));
    let mass = 0;
    let raised = 0;
    while (from < end) {
      const to = Math.min(end, from + widthMax);
      for (let node = 0; node < nodes.length; node++) {
        const outcome = from + (to - from) * (nodes[node] as number);
        const part =
          (to - from) * (weights[node] as number) * Math.exp((-outcome * outcome) / (2 * variance));
        mass += part;
        raised += part * Math.expm1(lossAt(outcome) - loss);
      }
      from = to;
    }
    const upper = raised / Math.expm1(spacing) / (noise * Math.sqrt(2 * Math.PI));
    const lower = mass / (noise * Math.sqrt(2 * Math.PI)) - upper;
    add(added, -index, lower);
    add(added, -index - 1, upper);
    add(removed, index, lower * Math.exp(loss));
    add(removed, index + 1, upper * Math.exp(loss + spacing));
  }
  return [removed, added];
}
