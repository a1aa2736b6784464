/** A head as a checkpoint's facts and arrays, and back. The order of the arrays is the order of `describeHead`. */
import { assert, type Cid } from '@murmuration/base';
import { chunkLength } from '@murmuration/delta';
import type { AppliedBlock, BlockPosition, EncodedDelta, ErrorFeedback, Head } from './parameters.ts';
import type { SparseVector } from './vectors/sparse-vector.ts';

export type CheckpointArray = Float32Array | Uint32Array;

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
  fill(target: Float32Array | undefined): boolean;
}

interface AppliedFacts {
  readonly position: BlockPosition;
  readonly parent: BlockPosition;
  readonly carried: boolean;
  readonly own: readonly {
    readonly blob: Cid;
    readonly clip: number;
    readonly delta: EncodedDelta | null;
  }[];
  readonly hasMean: boolean;
}

interface HeadFacts {
  readonly position: BlockPosition;
  readonly ahead: number;
  readonly sent: readonly EncodedDelta[];
  readonly newest: Cid | null;
  readonly applied: readonly AppliedFacts[];
}

const sparseArrays = ({ indices, values }: SparseVector): CheckpointArray[] => [indices, values];

const appliedFacts = ({ position, parent, carried, own, mean }: AppliedBlock): AppliedFacts => ({
  position,
  parent,
  carried,
  hasMean: mean !== undefined,
  own: own.map(({ blob, clip, delta = null }) => ({ blob, clip, delta })),
});

const appliedArrays = ({ before, own, mean }: AppliedBlock): CheckpointArray[] =>
  [before, ...own.map(({ decoded }) => decoded), ...(mean ? [mean] : [])].flatMap(sparseArrays);

/** What must be kept of a head. */
export function describeHead(head: Head): CheckpointContents {
  const { position, ahead, parameters, local, residual, shift, sent, applied } = head;
  const state: HeadFacts = {
    position,
    ahead,
    sent: sent.map(({ delta }) => delta),
    newest: head.newest ?? null,
    applied: applied.map(appliedFacts),
  };
  return {
    state,
    arrays: [
      parameters,
      local,
      residual,
      ...(shift ? [shift.values] : []),
      ...sent.flatMap(({ decoded }) => sparseArrays(decoded)),
      ...applied.flatMap(appliedArrays),
    ],
  };
}

/** Fills a head from what `describeHead` gave. */
export function restoreHead(head: Head, state: unknown, arrays: CheckpointReader): void {
  const facts = state as HeadFacts;
  const sparse = (): SparseVector => ({
    indices: new Uint32Array(arrays.take()),
    values: new Float32Array(arrays.take()),
  });
  arrays.fill(head.parameters);
  if (!arrays.fill(head.local)) head.local.set(head.parameters);
  arrays.fill(head.residual);
  if (head.shift) arrays.fill(head.shift.values);
  head.position = facts.position;
  head.ahead = facts.ahead;
  head.newest = facts.newest ?? undefined;
  head.sent = facts.sent.map((delta) => ({ delta, decoded: sparse() }));
  head.applied = facts.applied.map(
    ({ position, parent, carried, own, hasMean }): AppliedBlock => ({
      position,
      parent,
      carried,
      before: sparse(),
      own: own.map(({ blob, clip, delta }) => ({ blob, clip, delta: delta ?? undefined, decoded: sparse() })),
      mean: hasMean ? sparse() : undefined,
    }),
  );
}

/** A head at genesis. `parameters` is θ from coordinate `start` on, which must begin a chunk of deltas. */
export function createHead(
  parameters: Float32Array,
  local: Float32Array,
  genesis: Cid,
  errors: ErrorFeedback,
  start = 0,
): Head {
  assert(
    start >= 0 && start % chunkLength === 0,
    `a range that starts at a multiple of ${chunkLength}, got ${start}`,
  );
  local.set(parameters);
  return {
    errors,
    range: { start, end: start + parameters.length },
    parameters,
    local,
    residual: new Float32Array(parameters.length),
    ahead: 0,
    shift: errors.shift && { ...errors.shift, values: new Float32Array(parameters.length) },
    position: { block: genesis, height: 0 },
    applied: [],
    sent: [],
    newest: undefined,
  };
}
