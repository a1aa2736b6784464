/** Heads with random numbers, their blocks, and comparisons, that several tests share. */
import assert from 'node:assert/strict';
import { type Cid, cidOf, createRandom, type PeerId, peerIdOf } from '@murmuration/base';
import { createHead } from '../../src/parameters/create-head.ts';
import {
  type ErrorFeedback,
  gatherTrained,
  noteSent,
  type OuterStep,
  type OwnInclusion,
  type TrainingHead,
} from '../../src/parameters/parameters.ts';
import { shardAt } from '../../src/parameters/shards/sharded.ts';
import { decodePiece, pieceOf, type Sparse } from '../../src/parameters/shards/sparse.ts';
import { sendValues } from '../../src/parameters/shards/tasks.ts';
import { addSparse, type SparseVector } from '../../src/sparse-delta.ts';

export type Head = TrainingHead<Float32Array>;

export const peer = (byte: number): PeerId => peerIdOf(new Uint8Array(32).fill(byte));
export const block = (name: string): Cid => cidOf(new TextEncoder().encode(name), 'dag-cbor');
export const genesis: Cid = block('genesis');

export const length = 50;
export const feedback = 0.95;
export const errors = { feedback, aheadAt: (height: number) => 0.25 / (1 + height) };
export const shifting = { ...errors, shift: { gain: 0.01, decay: 0.02 } };

export function randomHead(seed: string, errorFeedback: ErrorFeedback = errors): Head {
  const random = createRandom(seed);
  const vector = (): Float32Array => Float32Array.from({ length }, () => random.unit() * 2 - 1);
  const head = createHead(vector(), new Float32Array(length), genesis, errorFeedback);
  head.local.set(vector());
  head.residual.set(vector());
  head.shift?.set(vector());
  head.ahead = errors.aheadAt(0);
  return head;
}

export function randomSparse(seed: string): SparseVector {
  const random = createRandom(seed);
  const indices = Uint32Array.from({ length }, (_, i) => i).filter(() => random.below(3) === 0);
  return { indices, values: Float32Array.from(indices, () => random.unit() * 2 - 1) };
}

/** The step of a block that sets these values. */
export const stepTo = (values: SparseVector): OuterStep => ({
  update: undefined,
  outerStep: 0,
  values: [values],
});

/** The values of a delta of one shard. */
export const valuesOf = (decoded: Sparse): SparseVector =>
  structuredClone(decodePiece(pieceOf(decoded, shardAt(0, length)), length));

/** D: what was trained since the last delta. */
export function trained({ parameters, local, residual, ahead, sent }: Head): Float32Array {
  const d = parameters.map((θ, i) => θ - ahead * (residual[i] as number) - (local[i] as number));
  for (const { decoded } of sent) addSparse(d, valuesOf(decoded), -1);
  return d;
}

/** Sends a delta of these values of the residual, without bytes; gives it as a block takes it. */
export function sendGathered(head: Head, values: SparseVector, name = 'own', clip = 1): OwnInclusion {
  const decoded = [values];
  const blob = name as Cid;
  const { block: base, height: baseHeight } = head.position;
  const delta = { blob, bytes: new Uint8Array(), base, baseHeight, norm: 1, tokens: 1, steps: 1, loss: 1 };
  sendValues(head, values, head.ahead);
  noteSent(head, { delta, decoded });
  return { blob, clip, decoded };
}

export function sendRandom(head: Head, name = 'own', clip = 1): OwnInclusion {
  gatherTrained(head);
  return sendGathered(head, randomSparse(name), name, clip);
}

export const bits = (vector: Float32Array): string =>
  Buffer.from(vector.buffer, vector.byteOffset, vector.byteLength).toString('hex');
export const close = (left: Float32Array, right: Float32Array, tolerance = 1e-5): void =>
  left.forEach((value, i) => {
    assert.ok(Math.abs(value - (right[i] as number)) < tolerance, `value ${i}: ${value}, ${right[i]}`);
  });
export const at = (name: string, height: number) => ({ block: block(name), height });
