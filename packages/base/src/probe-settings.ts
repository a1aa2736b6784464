/** The settings of a linear probe: an output layer that blocks compute from the sites' noisy class sums (R160). */
import * as z from 'zod';
import { count } from './schemas.ts';

/** A message has classes × width values, and half of width². */
export const probeLimits = { classes: 1_024, width: 2_048 } as const;

const start = z.int().min(0);

export const probeSchema = z.strictObject({
  classes: count.max(probeLimits.classes),
  /** Of the features, which are the output layer's input. */
  width: count.max(probeLimits.width),
  /** A record has any number of the classes. */
  multiple: z.literal(true).exactOptional(),
  /** Features are clipped to this distance from the vector that has `offset` everywhere. */
  radius: z.number().min(1e-3).max(1e6),
  offset: z.number().min(-1e6).max(1e6),
  /** All features have about the same length, so the classes' means get one length, too. */
  normalized: z.literal(true).exactOptional(),
  /** Where the output layer's [classes, width] weights and its biases start in θ. */
  weight: start,
  bias: start,
  /** The encoder is frozen while these ranges of θ are 0: LoRA's B matrices. */
  adapters: z.array(z.strictObject({ start, length: count })).max(4_096),
  /** The probe's state is θ from here on. */
  state: start,
});

export type ProbeSettings = z.infer<typeof probeSchema>;
