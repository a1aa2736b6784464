/** What the model does not see of an image that can be read. */
import type { PixelRange } from '@murmuration/base';
import type { PictureHeader, Pixels } from './decode.ts';

const flaws = {
  depth: {
    what: 'cut to 8 bits, which can erase a scan',
    remedy:
      'This run has no pixel range. Create a new run with `murmur train`, or convert the images to 8 bits.',
  },
  pages: {
    what: 'only the first of several pages is read',
    remedy: 'Save each page or frame that matters as its own file.',
  },
  channels: {
    what: 'channels beyond grayscale or RGB are dropped',
    remedy: 'Save the channels that matter as RGB, or use .npy files.',
  },
  constant: {
    what: 'blank after decoding, with one value in all pixels',
    remedy: "Check the files, and the run's --pixel-range if it has one.",
  },
} as const;

type Flaw = keyof typeof flaws;

/** What is known of one image. Absent parts were not read. */
export interface Inspection {
  readonly name: string;
  readonly header?: PictureHeader | undefined;
  readonly isConstant?: boolean | undefined;
}

export const isConstant = (pixels: Pixels, channels: number): boolean =>
  pixels.length > channels && pixels.every((value, at) => value === pixels[at % channels]);

const verdictsOn = (
  { header, isConstant: constant }: Inspection,
  range: PixelRange | undefined,
): Readonly<Record<Flaw, boolean | undefined>> => ({
  depth: header?.isDeep && !range,
  pages: header && header.pages > 1,
  channels: range && header?.hasExtraChannels,
  constant,
});

const flawNames = Object.keys(flaws) as readonly Flaw[];

export const caveatOf = (image: Inspection, range: PixelRange | undefined): string | undefined =>
  flawNames
    .filter((flaw) => verdictsOn(image, range)[flaw])
    .map((flaw) => flaws[flaw].what)
    .join('; ') || undefined;

export const flawWarnings = (
  images: readonly Inspection[],
  range: PixelRange | undefined,
): readonly string[] =>
  flawNames.flatMap((flaw) => {
    const checked = images.filter((image) => verdictsOn(image, range)[flaw] !== undefined);
    const found = checked.filter((image) => verdictsOn(image, range)[flaw]);
    const { what, remedy } = flaws[flaw];
    return found[0]
      ? `${found.length} of ${checked.length} checked images, such as ${found[0].name}: ${what}. ${remedy}`
      : [];
  });
