/** How a pretrained image model wants its images resized. They are then center-cropped to the graph's input. */
import * as z from 'zod';

const side = z.int().min(1).max(4_096);
const filter = z.enum(['bilinear', 'bicubic']);

/** To a shortest edge, which keeps the aspect ratio, or to a fixed size. The filters are Pillow's. */
export const imageResizeSchema = z.union([
  z.strictObject({ filter, shortestEdge: side }),
  z.strictObject({ filter, height: side, width: side }),
]);

export type ImageResize = z.infer<typeof imageResizeSchema>;

export const imageResizeOf = (data: {
  readonly kind: string;
  readonly resize?: ImageResize;
}): ImageResize | undefined => data.resize;

export const imageResizeInWords = (resize: ImageResize): string =>
  `${'shortestEdge' in resize ? `a shortest edge of ${resize.shortestEdge}` : `${resize.width} × ${resize.height}`} pixels (${resize.filter})`;
