/** Images by their pixels, and rows of arrays by their values, whatever type stores them. */
import { hash } from 'node:crypto';
import { DiskFile } from '@murmuration/documents';
import { parseNpyHeader, valueBytes } from '../arrays/npy.ts';
import { sketchSizes } from '../defaults.ts';
import type { GreyPicture } from '../images/collection.ts';
import { pixelsOf, withDeepPicture } from '../images/decode.ts';
import { readTrace } from '../images/read-trace.ts';
import { hashOf, type Sketch } from './sketch.ts';
import { sketchTable } from './sketch-table.ts';

/** Masks and blank images are equal in unrelated data. */
function kindOf(values: Iterable<number>): 'samples' | 'records' {
  const seen = new Set<number>();
  for (const value of values) if (seen.add(value).size >= sketchSizes.valuesMin) return 'samples';
  return 'records';
}

/** Returns the number of values. */
export async function sketchPicture(
  sketch: Sketch,
  file: string,
  picture: string | GreyPicture,
): Promise<number> {
  const pixels = await pixelsOf(picture);
  const kind = kindOf(pixels);
  sketch.add(kind, file, [hashOf(pixels)]);
  // At 8 bits, as ledgers of earlier versions have it, a scan can look blank.
  const deep = await withDeepPicture(picture, ({ values }) =>
    kindOf(values) === 'samples' ? [hashOf(bytesOf(values))] : undefined,
  ).catch(() => undefined);
  if (deep) sketch.add('samples', file, deep);
  // As a privacy budget marks it.
  if (kind === 'samples' || deep)
    sketch.add('samples', file, [hashOf(hash('sha256', await readTrace(picture), 'buffer'))]);
  return pixels.length;
}

const arrayTypes = {
  float32: Float32Array,
  float64: Float64Array,
  int64: BigInt64Array,
  int32: Int32Array,
  uint8: Uint8Array,
  bool: Uint8Array,
};

/** Reads a `share` of what a sketch may read, and returns how much of it was used. */
export async function sketchArray(sketch: Sketch, file: string, share: number): Promise<number> {
  const opened = new DiskFile(file);
  try {
    const {
      type,
      shape: [count = 0, ...sample],
      dataAt,
    } = parseNpyHeader(opened.head);
    const width = sample.reduce((product, size) => product * size, 1);
    if (width < 2) return 0;
    const isTable = sample.length === 1 && width <= sketchSizes.arrayColumnsMax;
    const valuesMax = isTable ? sketchSizes.cellsMax : sketchSizes.arrayValuesMax;
    const length = Math.min(count, sketchSizes.arrayRowsMax, Math.ceil((share * valuesMax) / width));
    const bytes = await opened.read(dataAt, dataAt + length * width * valueBytes[type]);
    const stored = new arrayTypes[type](new Uint8Array(bytes).buffer);
    const rows = Array.from({ length }, (_, row) => {
      const values = stored.subarray(row * width, (row + 1) * width);
      return values instanceof BigInt64Array ? Float32Array.from(values, Number) : new Float32Array(values);
    });
    if (isTable)
      sketchTable(sketch, file, { names: Array(width).fill('value'), rows: rows.map((row) => [...row]) });
    else
      for (const [kind, some] of Map.groupBy(rows, kindOf))
        sketch.add(
          kind,
          file,
          some.map((row) => hashOf(bytesOf(row))),
        );
    return (length * width) / valuesMax;
  } finally {
    await opened.close();
  }
}

/** Pixels as an image has them. */
const bytesOf = (row: Float32Array): Uint8Array =>
  row.every((value) => (value & 0xff) === value) ? new Uint8Array(row) : new Uint8Array(row.buffer);
