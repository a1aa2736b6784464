/**
 * The numbers that a peer's life is about, as flat vectors over one range of coordinates: θ, which blocks make and everybody has;
 * θ_local, which inner steps move; the residual e, what no delta has said yet. Own deltas Δ̂ are *sent* until a block
 * has them.
 *
 * What was trained since the last delta is D = θ − ρ·e − ΣΔ̂ − θ_local, over those sent. It joins the residual, u = β·e
 * + D, and the next delta says as much of that as it has room for. Then e = u − Δ̂, and the peer trains on from θ − ρ·e
 * − ΣΔ̂ (step-ahead partial error feedback: Redie et al. 2026); ρ follows the learning rate. A block moves θ, and
 * θ_local by as much; when it takes a delta of ours, clip·Δ̂ leaves θ_local, as θ has it now. `shift.ts` adds what the
 * run's shift is, if it has one.
 *
 * Memory is what bounds a model, so nothing here copies a whole vector: a block's undo record holds the old values of θ
 * at the coordinates of its deltas.
 */
import { type Cid, EngineError } from '@murmuration/base';
import { chunkLength, type VectorSource } from '@murmuration/delta';
import { undoMax } from './defaults.ts';
import { type Shift, type ShiftSettings, shiftBack, shiftBy } from './shift.ts';
import { type CoordinateRange, runOverArrays } from './vectors/array-loops.ts';
import { add, gather, type SparseVector } from './vectors/sparse-vector.ts';

/** Where θ stands. */
export interface BlockPosition {
  readonly block: Cid;
  readonly height: number;
}

export interface EncodedDelta {
  readonly blob: Cid;
  readonly bytes: Uint8Array;
  readonly base: Cid;
  readonly baseHeight: number;
  readonly norm: number;
  /** Tokens of text, or samples of arrays, that it was trained on. */
  readonly tokens: number;
  readonly steps: number;
  /** The mean over the steps, as in `TrainProgress`; 0 with `privacy`, since it would tell of the data. */
  readonly loss: number;
  /** With `privacy`: ε of all that was given away of the data, this delta included. */
  readonly spent?: number | undefined;
}

/** Our delta on its way into a block. */
export interface SentDelta {
  readonly delta: EncodedDelta;
  readonly decoded: SparseVector;
}

/** Our delta as a block takes it. */
export interface OwnInclusion {
  readonly blob: Cid;
  readonly clip: number;
  readonly decoded: SparseVector;
}

/** What takes an applied block back. */
export interface AppliedBlock {
  readonly position: BlockPosition;
  readonly parent: BlockPosition;
  readonly before: SparseVector;
  /** The local parameters did not move along. */
  readonly carried: boolean;
  /** Our deltas in it; `delta` is absent where that one was not on its way: an expired one can be in a block, too. */
  readonly own: readonly (OwnInclusion & { readonly delta: EncodedDelta | undefined })[];
  readonly mean: SparseVector | undefined;
}

export interface ErrorFeedback {
  /** β. */
  readonly feedback: number;
  /** ρ for the residual of a delta for the block of this height. */
  aheadAt(height: number): number;
  readonly shift?: ShiftSettings;
}

/** All of a peer's parameters, as they stand after the newest block that was applied. */
export interface Head {
  readonly errors: ErrorFeedback;
  /** The coordinates of θ that the vectors hold; all indices in a head count from its start. */
  readonly range: CoordinateRange;
  readonly parameters: Float32Array;
  readonly local: Float32Array;
  readonly residual: Float32Array;
  /** ρ of this residual. */
  ahead: number;
  readonly shift: Shift | undefined;
  position: BlockPosition;
  /** Oldest first; each one's parent is the position of the one before. */
  applied: readonly AppliedBlock[];
  /** Own deltas on their way. */
  sent: readonly SentDelta[];
  /** The newest delta that was ever made here. */
  newest: Cid | undefined;
}

/** Writes values into θ; θ_local moves by as much, or stays. */
function moveTo(head: Head, { indices, values }: SparseVector, carried: boolean): void {
  const { parameters, local } = head;
  for (let j = 0; j < indices.length; j++) {
    const i = indices[j] as number;
    const after = values[j] as number;
    if (!carried) local[i] = (local[i] as number) + (after - (parameters[i] as number));
    parameters[i] = after;
  }
}

/** The coordinates of a vector of this length outside of some ranges, which rise. */
function outside(kept: readonly CoordinateRange[], length: number): CoordinateRange[] {
  const starts = [0, ...kept.map(({ end }) => end)];
  const ends = [...kept.map(({ start }) => start), length];
  return starts.map((start, index) => ({ start, end: ends[index] as number }));
}

/**
 * What was trained since the last delta goes on in the residual: e becomes u = β·e + D, rounded to float32, and θ_local
 * is θ − ρ·u − ΣΔ̂. The ranges `kept`, which rise, stay as they are.
 */
export function gatherTrained(head: Head, kept: readonly CoordinateRange[] = []): void {
  const { parameters, local, residual, ahead, errors, sent, position } = head;
  const nextAhead = errors.aheadAt(position.height + 1);
  for (const { decoded } of sent) add(local, decoded, 1);
  for (const range of outside(kept, local.length))
    runOverArrays(
      'gather',
      range,
      { parameters, residual, local },
      { feedback: errors.feedback, ahead, nextAhead },
    );
  for (const { decoded } of sent) add(local, decoded, -1);
  head.ahead = nextAhead;
}

/** Every `count`-th chunk, from the one of this number on. */
export interface Fragment {
  readonly index: number;
  readonly count: number;
}

/** What a delta has to say of the residual: all, or one fragment; 0 elsewhere. */
export function message(residual: Float32Array, fragment: Fragment = { index: 0, count: 1 }): VectorSource {
  const nothing = new Float32Array(fragment.count > 1 ? chunkLength : 0);
  return {
    length: residual.length,
    chunk: (start, end) =>
      (start / chunkLength) % fragment.count === fragment.index
        ? residual.subarray(start, end)
        : nothing.subarray(0, end - start),
  };
}

/** A delta of the residual is on its way: what it says is unsaid no more, and in θ_local. */
export function send(head: Head, sent: SentDelta): void {
  add(head.residual, sent.decoded, -1);
  add(head.local, sent.decoded, head.ahead - 1);
  head.sent = [...head.sent, sent];
  head.newest = sent.delta.blob;
}

/** A delta that no block will take stays in θ_local, so that the next one says it. */
export function expire(head: Head, blob: Cid): void {
  head.sent = head.sent.filter(({ delta }) => delta.blob !== blob);
}

const nothing: SparseVector = { indices: new Uint32Array(), values: new Float32Array() };

/**
 * Gives up what was trained and not sent, with the residual: θ_local is θ − ΣΔ̂ again, and with `all` θ itself. Then the
 * next delta takes back what a block still takes of ours.
 */
export function giveUpTrained(head: Head, all: boolean): void {
  const { parameters, local, residual, shift } = head;
  if (all) {
    head.sent = head.sent.map(({ delta }) => ({ delta, decoded: nothing }));
    shift?.values.fill(0);
  }
  local.set(parameters);
  residual.fill(0);
  for (const { decoded } of head.sent) add(local, decoded, -1);
}

/** What a block takes of our deltas leaves θ_local. */
function includeOwn(
  head: Head,
  own: readonly OwnInclusion[],
  mean: SparseVector | undefined,
): AppliedBlock['own'] {
  return own.map((inclusion) => {
    const sent = head.sent.find(({ delta }) => delta.blob === inclusion.blob);
    expire(head, inclusion.blob);
    add(head.local, inclusion.decoded, inclusion.clip);
    if (head.shift && sent) shiftBy(head.shift, inclusion, mean, head.local);
    return { ...inclusion, delta: sent?.delta };
  });
}

/** Makes θ that of a block, whose values at the changed coordinates are `after`. */
export function applyBlock(
  head: Head,
  block: {
    readonly position: BlockPosition;
    readonly after: SparseVector;
    readonly own?: readonly OwnInclusion[];
    /** That of all its deltas, for a shift to learn from. */
    readonly mean?: SparseVector | undefined;
    readonly carried?: boolean;
  },
): void {
  const { position, after, own = [], mean, carried = false } = block;
  const changes = after.indices.length > 0;
  if (changes && head.applied.filter(({ before }) => before.indices.length > 0).length >= undoMax)
    throw new EngineError(`${undoMax} applied blocks are not settled: block ${position.block} must wait`, {
      code: 'undo-limit',
      block: position.block,
    });
  const before = gather(head.parameters, after.indices);
  moveTo(head, after, carried);
  const taken = includeOwn(head, own, mean);
  head.applied = [
    ...head.applied,
    {
      position,
      parent: head.position,
      before,
      carried,
      own: taken,
      mean: taken.length > 0 ? mean : undefined,
    },
  ];
  head.position = position;
}

/** Takes the newest applied block back: θ to the bit, the local parameters up to rounding. */
export function undoBlock(head: Head, block: Cid): void {
  const last = head.applied.at(-1);
  if (last?.position.block !== block)
    throw new EngineError(
      `expected the newest applied block ${last?.position.block ?? '(none can be undone)'}, got ${block}`,
      { code: 'not-undoable', block, head: head.position.block },
    );
  for (const { delta, ...own } of last.own.toReversed()) {
    if (head.shift && delta) shiftBack(head.shift, own, last.mean, head.local);
    add(head.local, own.decoded, -own.clip);
    if (delta) head.sent = [{ delta, decoded: own.decoded }, ...head.sent];
  }
  moveTo(head, last.before, last.carried);
  head.applied = head.applied.slice(0, -1);
  head.position = last.parent;
}

/** Forgets how to undo a block and all before it. Nothing happens for a block that is not among them. */
export function settleBlock(head: Head, block: Cid): void {
  const index = head.applied.findIndex(({ position }) => position.block === block);
  head.applied = head.applied.slice(index + 1);
}

/** Puts values into θ; gives those that were there. */
function exchange(parameters: Float32Array, { indices, values }: SparseVector): SparseVector {
  const before = gather(parameters, indices);
  for (let j = 0; j < indices.length; j++) parameters[indices[j] as number] = values[j] as number;
  return before;
}

/**
 * Lends θ as it was after `block`: the newest block's, or that of one which can be gone back to. `use` sees it in place
 * of the head's; every bit is back when this returns, or throws.
 */
export function withParametersAfter<Result>(
  head: Head,
  block: Cid,
  use: (parameters: Float32Array) => Result,
): Result {
  const { parameters, applied } = head;
  const depth =
    head.position.block === block
      ? 0
      : applied.toReversed().findIndex(({ parent }) => parent.block === block) + 1;
  if (depth === 0 && head.position.block !== block)
    throw new EngineError(
      `expected the head ${head.position.block} or a block before it that can be undone, got ${block}`,
      { code: 'unknown-parent', block, head: head.position.block },
    );
  const undone = applied.slice(applied.length - depth).reverse();
  const taken = undone.map(({ before }) => exchange(parameters, before));
  try {
    return use(parameters);
  } finally {
    for (const values of taken.reverse()) exchange(parameters, values);
  }
}

/**
 * Puts θ back to an earlier value; θ_local moves along, or stays (`carry`) where it is. No delta is on its way any
 * more: the next one says again what they said, and corrects that if a block takes them.
 */
export function rewindParameters(
  head: Head,
  values: Float32Array,
  position: BlockPosition,
  carry: boolean,
): void {
  const { parameters, local } = head;
  for (let i = 0; i < values.length; i++) {
    const after = values[i] as number;
    if (!carry) local[i] = after + ((local[i] as number) - (parameters[i] as number));
    parameters[i] = after;
  }
  head.position = position;
  head.applied = [];
  head.sent = [];
}

/**
 * Puts θ to what another peer's snapshot holds; θ_local keeps its difference to θ, without our deltas that the blocks
 * in between took (`own`). Nothing before can be undone.
 */
export function installParameters(
  head: Head,
  values: Float32Array,
  position: BlockPosition,
  own: readonly OwnInclusion[],
): void {
  includeOwn(head, own, undefined);
  const { sent } = head;
  rewindParameters(head, values, position, false);
  head.sent = sent;
}
