/** What a model's `preprocessor_config.json` does to an image, with the defaults of the classes of `transformers`. */
import { type ImageResize, imageResizeSchema } from '@murmuration/base';
import type { Checkpoint } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';
import { type Config, isConfig } from '../graphs/settings.ts';
import { imageFamilyOf, unsupportedImageModel } from './families.ts';

export const preprocessorName = 'preprocessor_config.json';

export interface Preprocessing {
  readonly resize: ImageResize;
  /** After the center crop. */
  readonly height: number;
  readonly width: number;
  /** For each channel: (value − mean) / deviation, of values from 0 to 1. */
  readonly mean: readonly number[];
  readonly deviation: readonly number[];
}

const usual = { image_mean: 0.5, image_std: 0.5, rescale_factor: 1 / 255, resample: 3, size: 224 };

/** By the beginning of the class's name. */
const processors: Readonly<Record<string, Config>> = {
  ViT: { ...usual, resample: 2 },
  ConvNext: { ...usual, size: 384, crop_pct: 224 / 256 },
  Bit: {
    ...usual,
    do_center_crop: true,
    crop_size: 224,
    image_mean: [0.48145466, 0.4578275, 0.40821073],
    image_std: [0.26862954, 0.26130258, 0.27577711],
  },
};

/** By Pillow's numbers. */
const filters: Readonly<Record<string, ImageResize['filter']>> = { 2: 'bilinear', 3: 'bicubic' };

/** From this size on, ConvNeXT's processor does not crop. */
const warpedMin = 384;

const sizesOf = (size: unknown): Config =>
  isConfig(size) ? Object.fromEntries(Object.entries(size).filter(([, value]) => value !== null)) : {};

function geometryOf(kind: string, settings: Config): { readonly resize: Config; readonly crop: Config } {
  const { size, crop_size: crop } = settings;
  const square = (side: unknown): Config => ({ height: side, width: side });
  const plain = kind === 'ViT' ? square(size) : { shortest_edge: size };
  const { shortest_edge: edge, ...fixed } = isConfig(size) ? sizesOf(size) : plain;
  if (kind === 'ConvNext') {
    const shortestEdge = Math.floor(Number(edge) / Number(settings.crop_pct));
    return { resize: Number(edge) < warpedMin ? { shortestEdge } : square(edge), crop: square(edge) };
  }
  const resize = edge === undefined ? fixed : { ...fixed, shortestEdge: edge };
  return { resize, crop: settings.do_center_crop ? (isConfig(crop) ? crop : square(crop)) : fixed };
}

/** Throws `CheckpointError` `no-checkpoint` without the file, and `unknown-architecture`. */
export function preprocessingOf({ config, preprocessor }: Checkpoint): Preprocessing {
  const { processorClass } = imageFamilyOf(config);
  if (!preprocessor)
    throw new CheckpointError(
      `The model has no ${preprocessorName}, which describes its input. Save its image processor into its folder.`,
      { code: 'no-checkpoint', missing: preprocessorName },
    );
  const unsupported = (what: string): Error =>
    unsupportedImageModel(`${preprocessorName}: ${what} is not supported`);
  const type = String(
    preprocessor.image_processor_type ?? preprocessor.feature_extractor_type ?? processorClass,
  );
  const kind = type.replace(/(ImageProcessor|FeatureExtractor)(Fast|Pil)?$/, '');
  if (!Object.hasOwn(processors, kind)) throw unsupported(type);
  const settings: Config = {
    ...processors[kind],
    ...sizesOf(preprocessor),
    ...(preprocessor.do_rescale === false && { rescale_factor: 1 }),
    ...(preprocessor.do_normalize === false && { image_mean: 0, image_std: 1 }),
  };
  const filter = filters[String(settings.resample)];
  if (!filter) throw unsupported(`resample ${settings.resample}`);
  const geometry = geometryOf(kind, settings);
  const resize = imageResizeSchema.safeParse({ ...geometry.resize, filter }).data;
  const [height, width] = [Number(geometry.crop.height), Number(geometry.crop.width)];
  const fits = (side: number, most: number): boolean => Number.isInteger(side) && side > 0 && side <= most;
  const [rows = 0, columns = rows] = !resize
    ? []
    : 'height' in resize
      ? [resize.height, resize.width]
      : [resize.shortestEdge];
  if (!resize || settings.do_resize === false || !fits(height, rows) || !fits(width, columns))
    throw unsupported('this combination of do_resize, size and crop_size');
  const byChannel = (values: unknown): readonly number[] =>
    (Array.isArray(values) ? values : [values, values, values]).map(
      (value) => value / (255 * Number(settings.rescale_factor)),
    );
  const [mean, deviation] = [byChannel(settings.image_mean), byChannel(settings.image_std)];
  if (
    [mean, deviation].some((values) => values.length !== 3 || !values.every(Number.isFinite)) ||
    deviation.includes(0)
  )
    throw unsupported('this combination of rescale_factor, image_mean and image_std');
  return { resize, height, width, mean, deviation };
}
