/** The first frame of a DICOM file as bytes, whatever its compression. */
/// <reference path="./codecs.d.ts" />
import { readFileSync } from 'node:fs';
import parser, { type DataSet, type Element } from 'dicom-parser';
import { Decoder as LosslessDecoder } from 'jpeg-lossless-decoder-js';
import { codecFile } from './codec-files.ts';
import { implicitSyntax, pixelBytesOf, tags } from './dicom-file.ts';

export interface FrameFormat {
  readonly pixels: number;
  readonly channels: number;
  readonly sampleBytes: number;
  readonly colours: string;
  decodeJpeg(bytes: Uint8Array): Promise<Uint8Array>;
}

/** Little-endian samples. */
export interface StoredFrame {
  readonly bytes: Uint8Array;
  readonly isPlanar?: boolean;
  /** The decoder has converted its colors. */
  readonly isRgb?: boolean;
}

type Decode = (file: DataSet, format: FrameFormat) => StoredFrame | Promise<StoredFrame>;

function native(file: DataSet, { pixels, channels, sampleBytes, colours }: FrameFormat): StoredFrame {
  const stored = pixelBytesOf(file);
  if (colours !== 'YBR_FULL_422') {
    const bytes = stored.subarray(0, pixels * channels * sampleBytes);
    return { bytes, isPlanar: channels > 1 && file.uint16(tags.planarConfiguration) === 1 };
  }
  // Two pixels are stored as Y, Y, Cb, Cr.
  const placeOf = (pixel: number, channel: number): number =>
    4 * (pixel >> 1) + (channel ? 1 + channel : pixel & 1);
  const full = new Uint8Array(3 * Math.min(pixels, stored.length >> 1));
  return { bytes: full.map((_, at) => stored[placeOf(Math.floor(at / 3), at % 3)] as number) };
}

function bigEndian(file: DataSet, format: FrameFormat): StoredFrame {
  const stored = pixelBytesOf(file);
  const words = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
  if (format.sampleBytes === 4) words.swap32();
  else if (file.elements[tags.pixelData]?.vr === 'OW') words.swap16();
  return native(file, format);
}

function compressedFrame(file: DataSet): Uint8Array {
  const element = file.elements[tags.pixelData] as Element;
  const { fragments = [], basicOffsetTable: offsets = [] } = element;
  const frames = file.intString(tags.numberOfFrames) || 1;
  if (frames === 1 || frames === fragments.length)
    return parser.readEncapsulatedPixelDataFromFragments(file, element, 0, fragments.length / frames);
  return parser.readEncapsulatedImageFrame(
    file,
    element,
    0,
    offsets.length > 0 ? offsets : parser.createJPEGBasicOffsetTable(file, element),
  );
}

/** PS3.5, annex G: a PackBits segment for each byte of each channel, the most significant first. */
function runLength(file: DataSet, { pixels, channels, sampleBytes }: FrameFormat): StoredFrame {
  const packed = Buffer.from(compressedFrame(file));
  const bytes = new Uint8Array(pixels * channels * sampleBytes);
  for (let segment = 0; segment < channels * sampleBytes; segment++) {
    const plane = Buffer.alloc(pixels);
    for (let from = packed.readUInt32LE(4 + 4 * segment), to = 0; to < pixels;) {
      const code = packed.readInt8(from++);
      if (code === -128) continue;
      if (code < 0) plane.fill(packed.readUInt8(from++), to, Math.min(pixels, to + 1 - code));
      else from += packed.copy(plane, to, from, from + code + 1);
      to += Math.abs(code) + 1;
    }
    const first = segment + sampleBytes - 1 - 2 * (segment % sampleBytes);
    for (let at = 0; at < pixels; at++) bytes[first + at * channels * sampleBytes] = plane[at] as number;
  }
  return { bytes };
}

/** Adobe's marker for colors that are stored as RGB. DICOM has that in the header instead. */
const storedAsRgb = Buffer.from('ffd8ffee000e41646f626500640000000000', 'hex');

async function jpeg(file: DataSet, { colours, decodeJpeg }: FrameFormat): Promise<StoredFrame> {
  const stored = compressedFrame(file);
  const marked = colours === 'RGB' ? Buffer.concat([storedAsRgb, stored.subarray(2)]) : stored;
  return { bytes: await decodeJpeg(marked), isRgb: true };
}

function losslessJpeg(file: DataSet): StoredFrame {
  const stored = Uint8Array.from(compressedFrame(file));
  return { bytes: new Uint8Array(new LosslessDecoder().decode(stored.buffer, 0, stored.length).buffer) };
}

type Loader = typeof import('@cornerstonejs/codec-charls/decodewasmjs');

function wasm(name: Parameters<typeof codecFile>[0], className: string, load: () => Promise<Loader>): Decode {
  let loading: ReturnType<Loader['default']> | undefined;
  return async (file) => {
    const silent = (): void => {};
    loading ??= load().then(({ default: create }) =>
      create({ wasmBinary: readFileSync(codecFile(name)), print: silent, printErr: silent }),
    );
    const [stored, Decoder] = [compressedFrame(file), (await loading)[className]];
    if (!Decoder) throw new Error(`expected the class ${className}`);
    const decoder = new Decoder();
    try {
      decoder.getEncodedBuffer(stored.length).set(stored);
      decoder.decode();
      return {
        bytes: new Uint8Array(decoder.getDecodedBuffer()),
        isPlanar: decoder.getInterleaveMode?.() === 0,
      };
    } catch (error) {
      // Its memory may be left in any state.
      loading = undefined;
      throw error;
    } finally {
      decoder.delete();
    }
  };
}

const jpegLs = wasm('charls', 'JpegLSDecoder', () => import('@cornerstonejs/codec-charls/decodewasmjs'));
const jpeg2000 = wasm('openjpeg', 'J2KDecoder', () => import('@cornerstonejs/codec-openjpeg/decodewasmjs'));

/** By what follows the UID of the implicit syntax. */
const decoders: Readonly<Record<string, Decode>> = {
  '': native,
  '.1': native,
  '.1.99': native,
  '.2': bigEndian,
  '.4.50': jpeg,
  '.4.51': jpeg,
  '.4.57': losslessJpeg,
  '.4.70': losslessJpeg,
  '.4.80': jpegLs,
  '.4.81': jpegLs,
  '.4.90': jpeg2000,
  '.4.91': jpeg2000,
  '.5': runLength,
};

/** Throws for a compression that is not supported. */
export function decoderFor(header: DataSet): Decode {
  const ending = (header.string(tags.transferSyntax) ?? implicitSyntax).replace(implicitSyntax, '');
  const decode = Object.hasOwn(decoders, ending) ? decoders[ending] : undefined;
  if (decode && (decode !== jpeg || header.uint16(tags.bitsAllocated) === 8)) return decode;
  throw new Error(
    `${decode ? '12-bit lossy JPEG' : 'the compression of this DICOM file'} is not supported: ` +
      'export it uncompressed, or convert it with `gdcmconv --raw IN OUT`',
  );
}
