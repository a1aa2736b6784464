import type { Checkpoint } from '@murmuration/models';
import type { RememberingModelInit } from './remembering-model.ts';

/** Matrices that are read for each token and never change are worth 8 bits from so many values on. */
const bytesFrom = 20_000_000;

/** A graph with more bytes of weights is near protobuf's limit of 2 GiB, and loading it takes four times as much. */
const inGraphBytesMax = 1.5e9;

export const sizeOf = ({ tensors }: Checkpoint): number =>
  tensors.values().reduce((sum, { shape }) => sum + shape.reduce((product, size) => product * size, 1), 0);

/** How a checkpoint is held: exactly, unless it is large and may be rounded. A very large one keeps 4 bits if it has them. */
export function storageFor(checkpoint: Checkpoint, mayRound: boolean): Omit<RememberingModelInit, 'threads'> {
  const size = sizeOf(checkpoint);
  if (!mayRound || size < bytesFrom) return { bits: 32, usesFiles: 4 * size > inGraphBytesMax };
  return size > inGraphBytesMax ? { bits: 4, usesFiles: true } : { bits: 8 };
}
