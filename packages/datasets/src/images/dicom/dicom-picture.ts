/** What a DICOM image shows: its first frame after the modality's rescaling, and its window (PS3.3, C.11). */
import { readFile } from 'node:fs/promises';
import type { DataSet } from 'dicom-parser';
import { pixelsMax } from '../../defaults.ts';
import type { DeepPicture } from '../deep-pixels.ts';
import { parseDicom, readDicomHeader, tags } from './dicom-file.ts';
import { decoderFor, type FrameFormat, type StoredFrame } from './transfer-syntaxes.ts';

/** The samples of a pixel, by the photometric interpretation. */
const channelsOf = (colours: string): number | undefined =>
  /^(MONOCHROME[12]|PALETTE COLOR)$/.test(colours)
    ? 1
    : /^(RGB|YBR_(FULL|FULL_422|ICT|RCT))$/.test(colours)
      ? 3
      : undefined;

function formatOf(header: DataSet) {
  const [height = 0, width = 0, allocated = 0] = [tags.rows, tags.columns, tags.bitsAllocated].map((tag) =>
    header.uint16(tag),
  );
  const colours = header.string(tags.photometricInterpretation) ?? '';
  const [pixels, channels] = [height * width, channelsOf(colours)];
  if (pixels === 0 || pixels > pixelsMax) throw new Error(`a DICOM image must have 1 to ${pixelsMax} pixels`);
  if (!channels || channels !== header.uint16(tags.samplesPerPixel) || ![8, 16, 32].includes(allocated))
    throw new Error('the color space or bit depth of this DICOM file is not supported: save it as PNG');
  const bits = Math.min(allocated, header.uint16(tags.bitsStored) || allocated);
  const isSigned = header.uint16(tags.pixelRepresentation) === 1;
  return {
    height,
    width,
    pixels,
    channels,
    colours,
    bits,
    isSigned,
    sampleBytes: allocated / 8,
    decode: decoderFor(header),
  };
}

/** Throws for a file that cannot be decoded, as far as its header shows. */
export function checkDicom(path: string): { readonly pixels: number; readonly pages: number } {
  const header = readDicomHeader(path);
  const whole = header?.elements[tags.pixelData] ? header : parseDicom(header?.byteArray ?? new Uint8Array());
  return { pixels: formatOf(whole).pixels, pages: whole.intString(tags.numberOfFrames) || 1 };
}

/** Interleaved, and without the bits above those that are stored, which may hold an overlay. */
function samplesOf(
  { bytes, isPlanar }: StoredFrame,
  { pixels, channels, bits, isSigned }: ReturnType<typeof formatOf>,
): Float32Array {
  const values = new Float32Array(pixels * channels);
  // A decoder gives single bytes for up to 8 bits, whatever the header allocates.
  const size = bytes.length / values.length;
  if (![1, 2, 4].includes(size) || 8 * size < bits) throw new RangeError('expected a whole frame');
  const [stored, unused] = [Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), 32 - bits];
  for (let at = 0; at < values.length; at++) {
    const from = isPlanar ? (at % channels) * pixels + Math.floor(at / channels) : at;
    const high = stored.readUIntLE(from * size, size) << unused;
    values[at] = isSigned ? high >> unused : high >>> unused;
  }
  return values;
}

/** In place. */
function convertYbr(values: Float32Array, middle: number): void {
  for (let at = 0; at < values.length; at += 3) {
    const [y, blue, red] = [
      values[at] as number,
      (values[at + 1] as number) - middle,
      (values[at + 2] as number) - middle,
    ];
    values[at] = y + 1.402 * red;
    values[at + 1] = y - 0.344136 * blue - 0.714136 * red;
    values[at + 2] = y + 1.772 * blue;
  }
}

/** RGB, and the value of white. */
function throughPalette(file: DataSet, indices: Float32Array): readonly [Float32Array, number] {
  const [count, first = 0, bits = 16] = [0, 1, 2].map((at) => file.uint16(tags.paletteDescriptor, at));
  const entries = count || 2 ** 16;
  const palettes = tags.palettes.map((tag) => {
    const { length, dataOffset = 0 } = file.elements[tag] ?? {};
    if (!length) throw new Error('a DICOM file with a segmented palette is not supported: save it as PNG');
    return Float32Array.from(
      { length: entries },
      (_, at) => (length < 2 * entries ? file.byteArray[dataOffset + at] : file.uint16(tag, at)) ?? 0,
    );
  });
  const entryOf = (pixel: number): number =>
    Math.min(entries - 1, Math.max(0, (indices[pixel] as number) - first));
  const values = new Float32Array(3 * indices.length).map(
    (_, at) => palettes[at % 3]?.[entryOf(Math.floor(at / 3))] as number,
  );
  return [values, 2 ** bits - 1];
}

/** An enhanced multi-frame file has these settings in a sequence, of the first frame or of all. */
function settingsIn(file: DataSet, sequence: string): DataSet {
  const first = (set: DataSet | undefined, tag: string): DataSet | undefined =>
    set?.elements[tag]?.items?.[0]?.dataSet;
  return tags.functionalGroups.map((group) => first(first(file, group), sequence)).find(Boolean) ?? file;
}

/** The first of the file's windows. After a modality LUT, which is not applied, it would be in other units. */
function windowOf(file: DataSet): DeepPicture['window'] {
  const settings = settingsIn(file, tags.frameVoiLutSequence);
  const [center = Number.NaN, width = 0] = [tags.windowCenter, tags.windowWidth].map((tag) =>
    settings.floatString(tag, 0),
  );
  const isExact = (settings.string(tags.voiLutFunction) ?? 'LINEAR') !== 'LINEAR';
  const [min, max] = [center - width / 2, center + width / 2 - (isExact ? 0 : 1)];
  return min < max && !file.elements[tags.modalityLutSequence] ? { min, max } : undefined;
}

/** Throws an `Error` whose message completes "unreadable image: ", and the system's errors. */
export async function readDicomPicture(
  path: string,
  decodeJpeg: (bytes: Uint8Array, channels: number) => Promise<Uint8Array>,
): Promise<DeepPicture> {
  const file = parseDicom(await readFile(path));
  const format = formatOf(file);
  const { height, width, channels, colours, bits } = format;
  const wanted: FrameFormat = { ...format, decodeJpeg: (bytes) => decodeJpeg(bytes, channels) };
  let [frame, values]: [StoredFrame?, Float32Array?] = [];
  try {
    frame = await format.decode(file, wanted);
    values = samplesOf(frame, format);
  } catch (cause) {
    throw new Error('the pixel data of the DICOM file are damaged or incomplete: export it again', { cause });
  }
  if (!colours.startsWith('MONOCHROME')) {
    if (colours.startsWith('YBR_FULL') && !frame.isRgb) convertYbr(values, 2 ** (bits - 1));
    const [rgb, max] = channels === 1 ? throughPalette(file, values) : [values, 2 ** bits - 1];
    return { height, width, channels: 3, values: rgb, window: { min: 0, max }, keepsWindow: true };
  }
  const rescaling = settingsIn(file, tags.pixelValueTransformationSequence);
  const [slope, intercept] = [
    rescaling.floatString(tags.rescaleSlope) || 1,
    rescaling.floatString(tags.rescaleIntercept) || 0,
  ];
  for (let at = 0; at < values.length; at++) values[at] = slope * (values[at] as number) + intercept;
  const keepsWindow = bits === 8 && !format.isSigned && slope === 1 && intercept === 0;
  const window = windowOf(file) ?? (keepsWindow ? { min: 0, max: 255 } : undefined);
  return { height, width, channels, values, window, keepsWindow, isInverted: colours === 'MONOCHROME1' };
}
