/** How a run scales images whose values are not bytes: 16-bit, signed and floating-point ones. */
import * as z from 'zod';

/** The values that become black and white: each image's own extremes, or a fixed window. */
export const pixelRangeSchema = z.union([
  z.literal('per-image'),
  z
    .strictObject({ min: z.number(), max: z.number() })
    .refine(({ min, max }) => min < max, 'expected a min below the max'),
]);

export type PixelRange = z.infer<typeof pixelRangeSchema>;

/** In an exported model's metadata, as JSON. */
export const pixelRangeKey = 'murmuration.pixel_range';

/** Absent in runs before format 9, which cut such images to 8 bits. */
export const pixelRangeOf = (data: {
  readonly kind: string;
  readonly pixelRange?: PixelRange;
}): PixelRange | undefined => data.pixelRange;

export const pixelRangeInWords = (range: PixelRange): string =>
  range === 'per-image'
    ? 'Scale each 16-bit, signed or floating-point image from its own minimum (black) to its maximum (white), before resizing. A DICOM file is scaled by its window, if it has one.'
    : `Clip and scale 16-bit, signed and floating-point images from ${range.min} (black) to ${range.max} (white), before resizing.`;
