/** Pairs of IDX files, such as those of MNIST: pictures in one, their classes in the other, perhaps packed by gzip. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { idxBytesMax } from '../defaults.ts';
import { ImagesError } from '../errors.ts';
import type { Collection, PictureList } from './collection.ts';

export const idxPictures = /images?.*idx3.*?(\.gz)?$/i;

interface Idx {
  readonly sizes: readonly number[];
  readonly values: Uint8Array;
}

const bad = (path: string, problem: string, cause?: unknown): ImagesError =>
  new ImagesError(`${path}: ${problem}`, { code: 'no-pictures', path }, { cause });

function bytesOf(path: string): Buffer {
  const bytes = readFileSync(path);
  const isPacked = bytes[0] === 0x1f && bytes[1] === 0x8b;
  try {
    return isPacked ? gunzipSync(bytes, { maxOutputLength: idxBytesMax }) : bytes;
  } catch (error) {
    throw bad(path, `cannot decompress: ${(error as Error).message}`, error);
  }
}

/** Two zeros, the type, the number of dimensions, each as 32 bits with the highest byte first, then the values. */
function readIdx(path: string, dimensions: number): Idx {
  const bytes = bytesOf(path);
  if (bytes.length < 4 + 4 * dimensions || bytes.readUInt32BE() !== 0x0800 + dimensions)
    throw bad(path, `not an IDX file of bytes with ${dimensions} dimensions`);
  const sizes = Array.from({ length: dimensions }, (_, axis) => bytes.readUInt32BE(4 + 4 * axis));
  const values = bytes.subarray(4 + 4 * dimensions);
  const expected = sizes.reduce((product, size) => product * size, 1);
  if (values.length !== expected)
    throw bad(path, `the shape [${sizes}] needs ${expected} bytes, but the file has ${values.length}`);
  return { sizes, values };
}

/** The file of the classes is named like the one of the pictures. */
function labelsBeside(pictures: string): string {
  const wanted = join(
    dirname(pictures),
    basename(pictures)
      .replace(/images?/i, 'labels')
      .replace(/idx3/i, 'idx1'),
  );
  const plain = wanted.replace(/\.gz$/i, '');
  const found = [wanted, plain, `${plain}.gz`].find((path) => existsSync(path));
  if (found === undefined)
    throw bad(wanted, `no such file. It must contain the labels of ${basename(pictures)}`);
  return found;
}

/** Throws `ImagesError` `no-pictures` for a damaged file. */
export function readIdxPictures(path: string): PictureList {
  const { sizes, values } = readIdx(path, 3);
  const [count = 0, height = 0, width = 0] = sizes;
  const length = height * width;
  return {
    count,
    pictureAt: (index) => ({ data: values.subarray(index * length, (index + 1) * length), width, height }),
    nameOf: (index) => `${path}, image ${index}`,
  };
}

/** Throws `ImagesError` `no-pictures` for files that are damaged or do not belong together. */
export function readIdxPair(path: string): Collection {
  const { count, ...pictures } = readIdxPictures(path);
  const beside = labelsBeside(path);
  const classes = readIdx(beside, 1).values;
  if (classes.length !== count) throw bad(beside, `${classes.length} labels for ${count} images`);
  return { ...pictures, labels: Array.from(classes, String), isNumeric: true, withoutLabel: '' };
}
