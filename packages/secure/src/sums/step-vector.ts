/** A training step's vector in fixed point. Its scale follows from the settings and from sums, never from one site's data. */
import { stepExtras } from '../defaults.ts';

/** Of a site; of a sum, the weighted means, and whether each flag holds at any site. */
export interface StepFigures {
  readonly gradient: Float32Array;
  readonly loss: number;
  readonly isImproving: boolean;
  /** The privacy budget allows no further step. */
  readonly isSpent: boolean;
}

export interface StepRange {
  readonly sites: number;
  /** Of a weighted coordinate. It is the same for all sites, or a saturated sum would show their weights. */
  readonly bound: number;
}

const lossMax = 1_024;

/** What a value at its bound becomes, so that a sum stays within 32 bits. */
const fullScaleOf = (sites: number): number => Math.floor(2 ** 31 / (sites + 1));

export function encodeStep(
  { gradient, loss, isImproving, isSpent }: StepFigures,
  weight: number,
  { sites, bound }: StepRange,
): Int32Array {
  const vector = new Int32Array(gradient.length + stepExtras);
  const fullScale = fullScaleOf(sites);
  const fixed = (share: number): number => Math.round(fullScale * Math.max(-1, Math.min(1, weight * share)));
  for (let at = 0; at < gradient.length; at++) vector[at] = fixed((gradient[at] as number) / bound);
  vector.set([fixed(loss / lossMax), Number(isImproving), Number(isSpent)], gradient.length);
  return vector;
}

export function decodeStep(sum: Int32Array, { sites, bound }: StepRange): StepFigures {
  const fullScale = fullScaleOf(sites);
  const gradient = new Float32Array(sum.length - stepExtras);
  for (let at = 0; at < gradient.length; at++) gradient[at] = ((sum[at] as number) * bound) / fullScale;
  const [loss = 0, improving, spent] = sum.subarray(-stepExtras);
  return { gradient, loss: (loss * lossMax) / fullScale, isImproving: improving !== 0, isSpent: spent !== 0 };
}
