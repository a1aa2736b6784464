import { type FileHandle, open } from 'node:fs/promises';
import { countOf } from '@murmuration/graph';
import type { CheckpointTensor } from '../checkpoint.ts';
import { stretchBytes } from '../defaults.ts';
import { CheckpointError } from '../errors.ts';
import { type Encoding, encodings } from './encodings.ts';

/** A file while it is written, from its start to its end. */
export interface Output {
  /** Bytes so far. */
  readonly size: number;
  write(bytes: Uint8Array): Promise<void>;
  /** Writes a tensor, which is in memory for as long. Throws `CheckpointError` `unfit` for values that do not fit. */
  writeTensor(name: string, tensor: CheckpointTensor, encoding: Encoding): Promise<void>;
}

/** Writes a file, and waits until it is on the disk. Rejects with the signal's reason once that is given. */
export async function writeOutput(
  path: string,
  signal: AbortSignal | undefined,
  work: (output: Output) => Promise<void>,
): Promise<void> {
  const file = await open(path, 'w');
  try {
    await work(createOutput(file, signal));
    await file.sync();
  } finally {
    await file.close();
  }
}

function createOutput(file: FileHandle, signal: AbortSignal | undefined): Output {
  let size = 0;
  const write = async (bytes: Uint8Array): Promise<void> => {
    signal?.throwIfAborted();
    await file.writeFile(bytes);
    size += bytes.length;
  };
  return {
    get size() {
      return size;
    },
    write,
    async writeTensor(name, { read }, encoding) {
      const { blockValues, blockBytes } = encoding;
      const values = read();
      checkRange(name, values, encoding);
      const step = Math.floor(stretchBytes / blockBytes) * blockValues;
      for (let from = 0; from < values.length; from += step) {
        const stretch = values.subarray(from, from + step);
        const bytes = new Uint8Array((stretch.length / blockValues) * blockBytes);
        encoding.encode(stretch, bytes);
        await write(bytes);
      }
    },
  };
}

/** A plain loop: `find` takes longer than encoding does. */
function firstBeyond(values: Float32Array, largest: number): number | undefined {
  for (let index = 0; index < values.length; index++)
    if (!(Math.abs(values[index] as number) <= largest)) return values[index];
  return undefined;
}

function checkRange(name: string, values: Float32Array, { name: encoding, largest }: Encoding): void {
  const beyond = firstBeyond(values, Math.min(largest, Number.MAX_VALUE));
  if (beyond === undefined) return;
  throw new CheckpointError(
    `Cannot save ${name} as ${encoding}: it contains ${beyond}, but values must be finite and at most ` +
      `${largest.toLocaleString('en')}.` +
      (Number.isFinite(beyond) ? ' Choose float32 or bfloat16.' : ''),
    { code: 'unfit', name, value: beyond },
  );
}

/** Bytes that a tensor takes in a file. */
export const encodedBytes = (
  { shape }: Pick<CheckpointTensor, 'shape'>,
  { blockValues, blockBytes }: Encoding,
): number => (countOf(shape) / blockValues) * blockBytes;

/** About what all these tensors take in a file. */
export const encodedBytesOf = (
  tensors: Iterable<Pick<CheckpointTensor, 'shape'>>,
  storage: keyof typeof encodings,
): number => [...tensors].reduce((sum, tensor) => sum + encodedBytes(tensor, encodings[storage]), 0);
