/** What an attached job has trained since its last change: one file from each rank, with boxes of tensors. */
import { statSync } from 'node:fs';
import * as z from 'zod';
import { readArray } from './array-file.ts';
import { changeHeaderBytesMax, changePieceValues } from './defaults.ts';
import { squaresOf } from './job-pace.ts';
import { nonsense, type TensorPlace } from './messages.ts';

export interface Change {
  readonly steps: number;
  /** Absent if the job does not count them. */
  readonly samples: number | undefined;
  /** The mean over the steps, and over the ranks that know it. */
  readonly loss: number | undefined;
  readonly seconds: number;
  /** The job has ended. */
  readonly isLast: boolean;
}

const count = z.int().min(0);
const headerSchema = z.object({
  steps: count,
  samples: count.nullable(),
  loss: z.number().nullable(),
  seconds: z.number().min(0),
  last: z.boolean(),
  /** The index of a tensor, and the box's start and size in each dimension. */
  boxes: z.array(z.tuple([count, z.array(count).min(1), z.array(z.int().min(1))])),
});
type Header = z.infer<typeof headerSchema>;
type Box = Header['boxes'][number];

const countOf = (shape: readonly number[]): number => shape.reduce((product, size) => product * size, 1);

const shapeOf = ({ shape }: TensorPlace): readonly number[] => (shape.length > 0 ? shape : [1]);

function fits([tensor, start, size]: Box, tensors: readonly TensorPlace[]): boolean {
  const shape = tensors[tensor] ? shapeOf(tensors[tensor]) : [];
  const hasRank = start.length === shape.length && size.length === shape.length;
  return hasRank && shape.every((length, at) => (start[at] as number) + (size[at] as number) <= length);
}

function readHeader(file: string, tensors: readonly TensorPlace[]): Header & { readonly bytes: number } {
  const length = new Uint32Array(1);
  readArray(file, length);
  const text = Buffer.alloc(Math.min(length[0] as number, changeHeaderBytesMax));
  readArray(file, text, length.byteLength);
  let header: Header;
  try {
    header = headerSchema.parse(JSON.parse(text.toString()));
  } catch {
    throw nonsense('the header of a change', `another in ${file}`);
  }
  const stray = header.boxes.find((box) => !fits(box, tensors));
  if (stray) throw nonsense('boxes inside of tensors', JSON.stringify(stray));
  const bytes = length.byteLength + text.length;
  const values = header.boxes.reduce((sum, [, , size]) => sum + countOf(size), 0);
  const [expected, { size }] = [bytes + Float32Array.BYTES_PER_ELEMENT * values, statSync(file)];
  if (size !== expected) throw nonsense(`${expected} bytes in ${file}`, `${size}`);
  return { ...header, bytes };
}

/** The stretches of the flat vector that a box covers, in order, none longer than a piece. */
function* runsOf(
  shape: readonly number[],
  start: readonly number[],
  size: readonly number[],
  offset: number,
): Generator<readonly [start: number, length: number]> {
  const stride = countOf(shape.slice(1));
  const [first, rows] = [offset + stride * (start[0] as number), size[0] as number];
  if (countOf(size) === rows * stride)
    for (let at = 0; at < rows * stride; at += changePieceValues)
      yield [first + at, Math.min(changePieceValues, rows * stride - at)];
  else
    for (let row = 0; row < rows; row++)
      yield* runsOf(shape.slice(1), start.slice(1), size.slice(1), first + row * stride);
}

type FileHeader = ReturnType<typeof readHeader> & { readonly file: string };

/** The values of the files, each stretch with its place in the flat vector. A stretch is valid until the next. */
function* stretchesOf(
  headers: readonly FileHeader[],
  tensors: readonly TensorPlace[],
): Generator<readonly [values: Float32Array, at: number, tensor: TensorPlace]> {
  const buffer = new Float32Array(changePieceValues);
  for (const { file, bytes, boxes } of headers) {
    let [position, unread] = [bytes, buffer.subarray(0, 0)];
    const end = statSync(file).size;
    for (const [index, start, size] of boxes) {
      const tensor = tensors[index] as TensorPlace;
      for (const [at, length] of runsOf(shapeOf(tensor), start, size, tensor.offset)) {
        if (unread.length < length) {
          unread = buffer.subarray(0, (end - position) / buffer.BYTES_PER_ELEMENT);
          readArray(file, unread, position);
        }
        yield [unread.subarray(0, length), at, tensor];
        unread = unread.subarray(length);
        position += length * buffer.BYTES_PER_ELEMENT;
      }
    }
  }
}

/**
 * Adds the ranks' files to θ_local, unless `check` throws. Throws `TrainerError` `disk`, and `nonsense`, which leaves
 * θ_local unchanged.
 */
export function addChange(
  files: readonly string[],
  tensors: readonly TensorPlace[],
  local: Float32Array,
  check: (norm: number, steps: number) => void,
): Change {
  const headers = files.map((file) => ({ file, ...readHeader(file, tensors) }));
  const { steps, samples, seconds, last } = headers.reduce((most, each) =>
    each.steps > most.steps ? each : most,
  );
  let squares = 0;
  for (const [values, , { name }] of stretchesOf(headers, tensors)) {
    squares += squaresOf(values);
    if (!Number.isFinite(squares)) throw nonsense('finite values', `others in ${name}`);
  }
  check(Math.sqrt(squares), steps);
  for (const [values, start] of stretchesOf(headers, tensors))
    for (let at = 0; at < values.length; at++)
      local[start + at] = (local[start + at] as number) + (values[at] as number);
  const losses = headers.flatMap(({ loss }) => loss ?? []);
  const loss = losses.length > 0 ? losses.reduce((sum, each) => sum + each) / losses.length : undefined;
  return { steps, samples: samples ?? undefined, loss, seconds, isLast: last };
}
