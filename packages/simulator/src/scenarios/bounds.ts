/** The values that scenarios are made of. Each has bounds, so that nothing hangs or asks for all the memory there is. */
import * as z from 'zod';
import type { Distribution } from '../time/distribution.ts';

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** What a schema accepts. */
export type Data<Schema extends z.ZodType> = DeepReadonly<z.infer<Schema>>;

/** A day: longer than any scenario needs, short enough to end. */
export const timeMax = 86_400_000;
/** An hour: what one message, training or absence may take. */
const spanMax = 3_600_000;
export const guestsMax = 1_024;
export const peersMax = 64 + guestsMax;
export const listMax = 1_024;

/** Virtual milliseconds since the beginning. */
export const timeMs = z.int().min(0).max(timeMax);
export const spanMs = z.int().min(0).max(spanMax);
/** Of a peer: founders first, then guests. */
export const index = z
  .int()
  .min(0)
  .max(peersMax - 1);
export const indices = z.array(index).max(peersMax);
export const isOrdered = ([low, high]: readonly [number, number]): boolean => low <= high;

const durations = `expected [low, high] or { "medianMs", "sigma" (up to 4) }, milliseconds from 0 to ${spanMax}`;

export const distribution: z.ZodType<Distribution> = z.union(
  [
    z.tuple([spanMs, spanMs]).refine(isOrdered, durations),
    z.strictObject({ medianMs: z.number().min(0).max(spanMax), sigma: z.number().min(0).max(4) }),
  ],
  durations,
);
