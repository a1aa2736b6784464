/** A head as a checkpoint's facts and arrays, and back. The arrays are its vectors, then those of its deltas. */
import type { Cid } from '@murmuration/base';
import { currentLocal } from './lent-local.ts';
import { type Packed, pack, unpack } from './packed-arrays.ts';
import type { AppliedBlock, BlockPosition, EncodedDelta, Head } from './parameters.ts';
import type { Vector } from './shards/sharded.ts';
import type { SparseShards } from './shards/sparse.ts';
import { copyVector, placeValues } from './shards/whole-vectors.ts';

export type CheckpointArray = Vector | Uint32Array;

/** What one checkpoint holds: facts that dag-cbor can carry, and arrays that go with them. */
export interface CheckpointContents {
  readonly state: unknown;
  readonly arrays: readonly CheckpointArray[];
}

/** Reads the arrays of a checkpoint in order. Each call consumes one. */
export interface CheckpointReader {
  /** The bytes of a small array. */
  take(): ArrayBuffer;
  /** Reads a vector in place; without a target, skips it. False if it was saved empty: the target is unchanged. */
  fill(target: Vector | undefined): boolean;
}

type Deltas = Pick<Head, 'sent' | 'applied'>;

/** Checkpoints of version 8 hold deltas decoded, and all old values of θ that a block changed. */
interface DecodedFacts {
  readonly sent: readonly EncodedDelta[];
  readonly applied: readonly (Pick<AppliedBlock, 'position' | 'parent' | 'carried'> & {
    readonly own: readonly {
      readonly blob: Cid;
      readonly clip: number;
      readonly delta: EncodedDelta | null;
    }[];
    readonly hasMean: boolean;
  })[];
}

type HeadFacts = {
  readonly position: BlockPosition;
  readonly ahead: number;
  readonly newest: Cid | null;
} & ({ readonly deltas: Packed } | DecodedFacts);

const absent = new Float32Array();

/** What must be kept of a head. */
export function describeHead(head: Head): CheckpointContents {
  const { position, ahead, parameters, residual = absent, shift = absent, sent, applied } = head;
  const local = currentLocal(head) ?? absent;
  const { packed, arrays } = pack({ sent, applied } satisfies Deltas);
  const state: HeadFacts = { position, ahead, newest: head.newest ?? null, deltas: packed };
  return { state, arrays: [parameters, local, residual, ...(head.errors.shift ? [shift] : []), ...arrays] };
}

function readDecoded(facts: DecodedFacts, arrays: CheckpointReader): Deltas {
  const sparse = (): SparseShards =>
    placeValues(new Uint32Array(arrays.take()), new Float32Array(arrays.take()));
  return {
    sent: facts.sent.map((delta) => ({ delta, decoded: sparse() })),
    applied: facts.applied.map(({ own, hasMean, ...block }) => ({
      ...block,
      step: { update: undefined, outerStep: 0, values: sparse() },
      own: own.map(({ blob, clip, delta }) => ({ blob, clip, delta: delta ?? undefined, decoded: sparse() })),
      mean: hasMean ? sparse() : undefined,
    })),
  };
}

/** Fills a head from what `describeHead` gave. */
export function restoreHead(head: Head, state: unknown, arrays: CheckpointReader): void {
  const facts = state as HeadFacts;
  arrays.fill(head.parameters);
  if (!arrays.fill(head.local) && head.local) copyVector(head.runner, head.parameters, head.local);
  arrays.fill(head.residual);
  if (head.errors.shift) arrays.fill(head.shift);
  head.position = facts.position;
  head.ahead = facts.ahead;
  head.newest = facts.newest ?? undefined;
  const { sent, applied } =
    'deltas' in facts ? (unpack(facts.deltas, () => arrays.take()) as Deltas) : readDecoded(facts, arrays);
  head.sent = sent;
  head.applied = applied;
}
