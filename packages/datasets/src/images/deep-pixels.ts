/** Scales and resizes images whose values are not bytes. In floats: a lesion can be a thousandth of a scan's range. */
import type { ImageResize, PixelRange } from '@murmuration/base';

interface Size {
  readonly height: number;
  readonly width: number;
  readonly channels: number;
}

/** Stored values [height, width, channels]: grey or RGB, and perhaps a 16-bit opacity. */
export interface DeepPicture extends Size {
  readonly values: Float32Array;
  /** A DICOM file's own black and white. A run's fixed range replaces them, unless the picture `keepsWindow`. */
  readonly window?: Exclude<PixelRange, string> | undefined;
  readonly keepsWindow?: boolean;
  /** Its lowest values are white. */
  readonly isInverted?: boolean;
}

const white = 255;
const opaque = 65_535;

const coloursIn = (channels: number): number => (channels < 3 ? 1 : 3);

function extremesOf({ values, channels }: DeepPicture): Exclude<PixelRange, string> {
  let [min, max] = [Infinity, -Infinity];
  for (let colour = 0; colour < coloursIn(channels); colour++)
    for (let at = colour; at < values.length; at += channels) {
      const value = values[at] as number;
      if (!Number.isFinite(value)) continue;
      if (value < min) min = value;
      if (value > max) max = value;
    }
  return { min, max };
}

/** In place, to 0 … 255. NaN becomes black, as does a constant image without a window. */
function scale(picture: DeepPicture, range: PixelRange, keepsOpacity: boolean): void {
  const { values, channels } = picture;
  const bounds =
    range === 'per-image' || picture.keepsWindow ? (picture.window ?? extremesOf(picture)) : range;
  const [min, max] = picture.isInverted ? [bounds.max, bounds.min] : [bounds.min, bounds.max];
  const [colours, factor] = [coloursIn(channels), white / (max - min)];
  for (let pixel = 0; pixel < values.length; pixel += channels) {
    const opacity = channels > colours ? (values[pixel + colours] as number) / opaque : 1;
    const cover = keepsOpacity ? 1 : opacity;
    if (channels > colours) values[pixel + colours] = white * opacity;
    for (let at = pixel; at < pixel + colours; at++) {
      const value = ((values[at] as number) - min) * factor;
      values[at] = cover * (value > 0 ? Math.min(white, value) : 0) + (1 - cover) * white;
    }
  }
}

interface Target extends Size {
  readonly resize?: ImageResize | undefined;
}

/** Pillow's, by the distance in pixels. */
const filters = {
  bilinear: { support: 1, at: (x: number): number => 1 - x },
  bicubic: {
    support: 2,
    at: (x: number): number => (x < 1 ? (1.5 * x - 2.5) * x * x + 1 : (((x - 5) * x + 8) * x - 4) * -0.5),
  },
} as const;

/** An axis of `from` pixels that is resized to `whole`, of which `to` are kept from `start` on. */
type Axis = Readonly<Record<'from' | 'whole' | 'start' | 'to', number>>;

/** Along the middle axis of [any, from, inner]. Like Pillow, it rounds after each axis if the values are bytes. */
function resample(
  values: ArrayLike<number>,
  { from, whole, start, to }: Axis,
  inner: number,
  { support, at: weightAt }: (typeof filters)[keyof typeof filters],
  rounds: boolean,
): Float32Array {
  const [result, step] = [new Float32Array((values.length / from) * to), from / whole];
  const stretch = Math.max(1, step);
  const taps = Array.from({ length: to }, (_, place) => {
    const center = (start + place + 0.5) * step - 0.5;
    const first = Math.max(0, Math.ceil(center - support * stretch));
    const weights = Float64Array.from(
      { length: Math.min(from, Math.ceil(center + support * stretch)) - first },
      (_, tap) => weightAt(Math.abs(first + tap - center) / stretch),
    );
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    return { first, weights: weights.map((weight) => weight / total) };
  });
  for (let outer = 0, place = 0; place < result.length; outer++)
    for (const { first, weights } of taps)
      for (let i = 0; i < inner; i++) {
        let sum = 0;
        for (let tap = 0, at = (outer * from + first) * inner + i; tap < weights.length; tap++, at += inner)
          sum += (weights[tap] as number) * (values[at] as number);
        result[place++] = Math.min(white, Math.max(0, rounds ? Math.floor(sum + 0.5) : sum));
      }
  return result;
}

/** With a model's own resizing, sizes and the crop are rounded as in `transformers`. */
function axisOf(side: 'height' | 'width', picture: Size, frame: Target): Axis {
  const [from, to, { resize }] = [picture[side], frame[side], frame];
  if (!resize) {
    const whole = from / Math.min(picture.height / frame.height, picture.width / frame.width);
    return { from, to, whole, start: (whole - to) / 2 };
  }
  const shortest = Math.min(picture.height, picture.width);
  const whole = 'shortestEdge' in resize ? Math.floor((resize.shortestEdge * from) / shortest) : resize[side];
  return { from, to, whole, start: Math.max(0, Math.floor((whole - to) / 2)) };
}

function fit(values: ArrayLike<number>, picture: Size, frame: Target, rounds: boolean): Float32Array {
  const [{ channels }, filter] = [picture, filters[frame.resize?.filter ?? 'bilinear']];
  const narrowed = resample(values, axisOf('width', picture, frame), channels, filter, rounds);
  const resized = resample(
    narrowed,
    axisOf('height', picture, frame),
    frame.width * channels,
    filter,
    rounds,
  );
  return withChannels(resized, channels, frame.channels);
}

function withChannels(values: Float32Array, from: number, to: number): Float32Array {
  if (from === to) return values;
  const [result, colours] = [new Float32Array((values.length / from) * to), coloursIn(from)];
  for (let at = 0, place = 0; at < values.length; at += from, place += to) {
    const of = (colour: number): number => values[at + (colour % colours)] as number;
    if (to === 1) result[place] = 0.299 * of(0) + 0.587 * of(1) + 0.114 * of(2);
    else for (let colour = 0; colour < 3; colour++) result[place + colour] = of(colour);
    if (to === 4) result[place + 3] = from > colours ? (values[at + colours] as number) : white;
  }
  return result;
}

/** Unrounded values from 0 to 255, of the picture's middle once it covers the frame. Overwrites the picture. */
export function fitDeepPicture(picture: DeepPicture, frame: Target, range: PixelRange): Float32Array {
  scale(picture, range, frame.channels === 4);
  return fit(picture.values, picture, frame, false);
}

/** The same for bytes, as Pillow resizes them. */
export const fitBytes = (values: Uint8Array, size: Size, frame: Target): Uint8Array =>
  new Uint8Array(fit(values, size, frame, true));
