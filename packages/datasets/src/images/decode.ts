/** One picture, brought to the size and the channels that a model wants. */

import type { ImageResize, PixelRange } from '@murmuration/base';
import type { Metadata, Sharp, SharpOptions } from 'sharp';
import { deepPicturesAtOnce, pixelsMax } from '../defaults.ts';
import { ImagesError } from '../errors.ts';
import type { GreyPicture } from './collection.ts';
import { type DeepPicture, fitBytes, fitDeepPicture } from './deep-pixels.ts';
import { isDicomImage } from './dicom/dicom-file.ts';
import { checkDicom, readDicomPicture } from './dicom/dicom-picture.ts';

/** What a model wants of a picture. */
export interface Frame {
  readonly height: number;
  readonly width: number;
  /** Grey, RGB, or RGB with opacity. */
  readonly channels: 1 | 3 | 4;
  /** A pretrained model's own resizing, in place of scaling until the picture covers the frame. */
  readonly resize?: ImageResize | undefined;
}

type CreateSharp = (input: string | Uint8Array, options: SharpOptions) => Sharp;

async function loadSharp(): Promise<CreateSharp> {
  try {
    const { default: sharp } = await import('sharp');
    // Each picture is used once, and many are decoded at a time.
    sharp.cache(false);
    sharp.concurrency(1);
    return sharp;
  } catch (error) {
    throw new ImagesError(
      'Cannot decode images: the sharp package does not load on this machine. ' +
        'Try `npm install sharp` where murmur is installed, or unpack the portable archive again. ' +
        "Arrays (.npy) and IDX files of the model's input size need no decoder.",
      { code: 'no-decoder' },
      { cause: error },
    );
  }
}

let loading: Promise<CreateSharp> | undefined;
const sharpOnce = (): Promise<CreateSharp> => (loading ??= loadSharp());

function open(create: CreateSharp, picture: string | Uint8Array | GreyPicture, more?: SharpOptions): Sharp {
  const options = { failOn: 'truncated', limitInputPixels: pixelsMax, ...more } as const;
  if (typeof picture === 'string' || picture instanceof Uint8Array) return create(picture, options);
  const { data, width, height } = picture;
  return create(data, { ...options, raw: { width, height, channels: 1 } });
}

/** Luma by ITU-R 601 in 16 bits, as Pillow and torchvision compute it. */
function greyOf(rgb: Uint8Array): Uint8Array {
  const grey = new Uint8Array(rgb.length / 3);
  for (let i = 0, at = 0; i < grey.length; i++, at += 3)
    grey[i] =
      (19_595 * (rgb[at] as number) +
        38_470 * (rgb[at + 1] as number) +
        7_471 * (rgb[at + 2] as number) +
        32_768) >>
      16;
  return grey;
}

/** Grey values that already have the size. */
function spread({ data }: GreyPicture, channels: Frame['channels']): Uint8Array {
  if (channels === 1) return data;
  const values = new Uint8Array(data.length * channels).fill(255);
  for (let i = 0; i < data.length; i++) values.fill(data[i] as number, i * channels, i * channels + 3);
  return values;
}

const turns: Promise<unknown>[] = Array(deepPicturesAtOnce).fill(Promise.resolve());

/** For work that holds a picture at its full size. */
function inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const result = Promise.resolve(turns.shift()).then(work);
  turns.push(result.catch(() => undefined));
  return result;
}

/** As `transformers` reads an image: without its color profile and its opacity. */
async function decodeAsPillow(picture: string | GreyPicture, frame: Frame): Promise<Uint8Array> {
  const image = open(await sharpOnce(), picture, { ignoreIcc: true })
    .autoOrient()
    .toColourspace('srgb')
    .removeAlpha();
  const { data, info } = await image.raw({ depth: 'uchar' }).toBuffer({ resolveWithObject: true });
  return fitBytes(data, info, frame);
}

/**
 * Gives the values [height, width, channels]. A picture is turned as its camera says, scaled until it covers the frame,
 * and cut to its middle. Throws `ImagesError` `no-decoder`, and what the decoder says of a picture.
 */
export async function decodePicture(picture: string | GreyPicture, frame: Frame): Promise<Uint8Array> {
  const { height, width, channels } = frame;
  if (frame.resize) return inTurn(() => decodeAsPillow(picture, frame));
  if (typeof picture !== 'string' && picture.height === height && picture.width === width)
    return spread(picture, channels);
  const scaled = open(await sharpOnce(), picture)
    .autoOrient()
    .resize(width, height, { fit: 'cover', position: 'centre', kernel: 'linear' })
    .toColourspace('srgb');
  const coloured = channels === 4 ? scaled.ensureAlpha() : scaled.flatten({ background: 'white' });
  const values = await coloured.raw({ depth: 'uchar' }).toBuffer();
  return channels === 1 ? greyOf(values) : values;
}

const readDicom = (path: string): Promise<DeepPicture> =>
  readDicomPicture(path, async (jpeg, channels) =>
    open(await sharpOnce(), jpeg, { ignoreIcc: true })
      .toColourspace(channels === 1 ? 'b-w' : 'srgb')
      .raw()
      .toBuffer(),
  );

/** All RGB values as they are stored. Throws as `decodePicture`. */
export async function pixelsOf(picture: string | GreyPicture): Promise<Uint8Array> {
  if (typeof picture !== 'string') return spread(picture, 3);
  if (isDicomImage(picture)) {
    const deep = await readDicom(picture);
    return new Uint8Array(fitDeepPicture(deep, { ...deep, channels: 3 }, 'per-image').map(Math.round));
  }
  const opaque = open(await sharpOnce(), picture)
    .toColourspace('srgb')
    .flatten({ background: 'white' });
  return await opaque.raw({ depth: 'uchar' }).toBuffer();
}

/** What a file's first bytes contain. */
export interface PictureHeader {
  readonly pixels: number;
  readonly pages: number;
  /** Whether its grey or RGB values are other than bytes. */
  readonly isDeep: boolean;
  /** Of a deep TIFF: beyond grey or RGB. They are more often measurements than opacity. */
  readonly hasExtraChannels: boolean;
}

const colourCounts: Readonly<Record<string, number>> = { 'b-w': 1, grey16: 1, srgb: 3, rgb16: 3, scrgb: 3 };

function headerOf({ width, height, pages = 1, depth, space, format, channels }: Metadata): PictureHeader {
  const isDeep = depth !== 'uchar' && space in colourCounts;
  const hasExtraChannels = isDeep && format === 'tiff' && channels !== colourCounts[space];
  return { pixels: width * height, pages, isDeep, hasExtraChannels };
}

const unsupportedFloats = (bits: number): Error =>
  new Error(`${bits}-bit floats are not supported: save it as float32`);

async function metadataOf(path: string, isScaled: boolean): Promise<Metadata> {
  const metadata = await open(await sharpOnce(), path)
    .metadata()
    .catch((error: Error) => {
      throw error.message.includes('samples out of range') ? unsupportedFloats(64) : error;
    });
  const { format, compression, space, depth } = metadata;
  if (format === 'heif' && compression === 'hevc') throw new Error('HEIC is not supported: save it as JPEG');
  // sharp would round them to integers.
  if (isScaled && space === 'grey16' && depth === 'float') throw unsupportedFloats(16);
  return metadata;
}

/** Reads as much of a file as says what it is. Throws `ImagesError` `no-decoder`, and what the decoder says of it. */
export const checkPicture = async (path: string, range?: PixelRange): Promise<PictureHeader> =>
  isDicomImage(path)
    ? { ...checkDicom(path), isDeep: true, hasExtraChannels: false }
    : headerOf(await metadataOf(path, range !== undefined));

async function readDeepPicture(path: string, metadata: Metadata): Promise<DeepPicture> {
  const { space, depth } = metadata;
  // sharp clips 16-bit grey at 0.
  const offset = space === 'grey16' && depth === 'short' ? 32_768 : 0;
  const image = open(await sharpOnce(), path, { ignoreIcc: true })
    .autoOrient()
    .toColourspace(space);
  if (offset) image.linear(1, offset);
  if (headerOf(metadata).hasExtraChannels) image.removeAlpha();
  const { data, info } = await image.raw({ depth: 'float' }).toBuffer({ resolveWithObject: true });
  const values = new Float32Array(data.buffer, data.byteOffset, data.length / 4);
  if (offset) for (let at = 0; at < values.length; at++) values[at] = (values[at] as number) - offset;
  return { ...info, values };
}

/** Passes a deep image's stored values to `use`; `undefined` for other images. Throws as `decodePicture`. */
export async function withDeepPicture<Result>(
  picture: string | GreyPicture,
  use: (deep: DeepPicture) => Result,
): Promise<Result | undefined> {
  if (typeof picture !== 'string') return undefined;
  if (isDicomImage(picture)) return inTurn(async () => use(await readDicom(picture)));
  const metadata = await metadataOf(picture, true);
  if (!headerOf(metadata).isDeep) return undefined;
  return inTurn(async () => use(await readDeepPicture(picture, metadata)));
}

/** From 0 to 255. */
export type Pixels = Uint8Array | Float32Array;

/** As `decodePicture`, but with a `range`, deep images are scaled by it and not cut to 8 bits. */
export const decodeInRange = async (
  picture: string | GreyPicture,
  frame: Frame,
  range: PixelRange | undefined,
): Promise<Pixels> =>
  (range && (await withDeepPicture(picture, (deep) => fitDeepPicture(deep, frame, range)))) ??
  decodePicture(picture, frame);
