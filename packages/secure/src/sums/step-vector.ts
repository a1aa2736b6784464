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

/** What a value at its bound becomes. The weights add up to 1, so a sum stays within 32 bits. */
const fullScale = 2 ** 30;
const lossMax = 1_024;

/** Each coordinate is clamped to ±`bound`. */
export function encodeStep(
  { gradient, loss, isImproving, isSpent }: StepFigures,
  weight: number,
  bound: number,
): Int32Array {
  const vector = new Int32Array(gradient.length + stepExtras);
  const fixed = (share: number): number => Math.round(weight * fullScale * Math.max(-1, Math.min(1, share)));
  for (let at = 0; at < gradient.length; at++) vector[at] = fixed((gradient[at] as number) / bound);
  vector.set([fixed(loss / lossMax), Number(isImproving), Number(isSpent)], gradient.length);
  return vector;
}

export function decodeStep(sum: Int32Array, bound: number): StepFigures {
  const gradient = new Float32Array(sum.length - stepExtras);
  for (let at = 0; at < gradient.length; at++) gradient[at] = ((sum[at] as number) * bound) / fullScale;
  const [loss = 0, improving, spent] = sum.subarray(-stepExtras);
  return { gradient, loss: (loss * lossMax) / fullScale, isImproving: improving !== 0, isSpent: spent !== 0 };
}
