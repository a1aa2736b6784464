/**
 * What a trainer holds, and how θ and what training moved change. θ is what blocks make and everybody has; θ_local is
 * what training moves; the residual e is what no delta has said yet. D = θ − θ_local without the deltas Δ̂ that are on
 * their way. A delta says of β·e + D what it has room for, the rest is the new e; when a block takes it, clip·Δ̂ leaves
 * θ_local. Beside the values `ahead` says which pieces of work (work-book.ts) are in θ_local and not in θ, and how
 * often.
 */
import type { Cid, PeerId, Random } from '@murmuration/base';
import {
  type AggregationChoice,
  type aggregate,
  type Executed,
  execute,
  revertUpdate,
  type SparseDelta,
  subtractDelta,
  type UpdateUndo,
  type ValueBits,
} from '@murmuration/delta';
import type { BlockId, ContributionDraft, Execution } from '@murmuration/protocol';
import type { DeltaReader } from './delta-reader.ts';
import { add, type Pieces, type WorkBook } from './work-book.ts';

export interface Stand {
  readonly block: BlockId;
  readonly height: number;
  readonly tensors: Cid;
}

/** A delta on its way into a block. */
export interface Sent {
  readonly blob: Cid;
  readonly delta: SparseDelta;
}

/** A delta of ours as a block takes it. */
export interface OwnInclusion extends Sent {
  readonly clip: number;
  /** An expired one can be in a block, too. */
  readonly wasSent: boolean;
}

export interface Applied extends Stand {
  readonly undo: UpdateUndo;
  readonly before: Stand;
  readonly carried: boolean;
  readonly own: readonly OwnInclusion[];
  /** Pieces of work that were ahead of θ and are no more. */
  readonly taken: Pieces;
}

/** All that a restart needs. */
export interface Checkpoint {
  readonly theta: Float32Array;
  readonly local: Float32Array;
  readonly residual: Float32Array;
  readonly stand: Stand;
  readonly applied: readonly Applied[];
  readonly sent: readonly Sent[];
  /** The announcement of the newest delta, to be made again. */
  readonly draft: Encoded['draft'] | undefined;
  /** θ where a recovery began. */
  readonly forked: { readonly stand: Stand; readonly theta: Float32Array } | undefined;
  /** Pieces of work that θ_local has and θ does not. */
  readonly ahead: Pieces;
}

export interface Encoded {
  readonly bytes: Uint8Array;
  readonly draft: ContributionDraft;
}

export interface TrainerInit {
  readonly self: PeerId;
  readonly runDigest: Uint8Array;
  readonly k: number;
  readonly bits: ValueBits;
  readonly feedback: number;
  /** Where this peer's data pull θ. */
  readonly target: Float32Array;
  readonly random: Random;
  /** What a liar says in place of its own work, when the others said that in the newest block. */
  readonly says?: ((own: Float32Array, others: readonly Float32Array[]) => Float32Array) | undefined;
  /** The bytes of a delta that came with the call. */
  blobOf(blob: Cid): Uint8Array | undefined;
  readonly reader: DeltaReader;
  /** Which pieces of work deltas and blocks say. */
  readonly book: WorkBook;
  readonly aggregation: AggregationChoice;
  /** A mutant's sum of deltas. */
  readonly aggregate?: typeof aggregate | undefined;
  /** Is told of every call that a real engine would refuse. */
  complain(problem: string): void;
}

/** Everything of a trainer that changes. */
export interface Trained {
  readonly init: TrainerInit;
  readonly theta: Float32Array;
  readonly local: Float32Array;
  readonly residual: Float32Array;
  stand: Stand;
  applied: readonly Applied[];
  sent: readonly Sent[];
  draft: Encoded['draft'] | undefined;
  forked: Checkpoint['forked'];
  ahead: Pieces;
  /** What others said in the newest block; only liars keep it. */
  heard: readonly Float32Array[];
}

export const trainedFrom = (init: TrainerInit, from: Checkpoint): Trained => ({
  ...from,
  init,
  theta: from.theta.slice(),
  local: from.local.slice(),
  residual: from.residual.slice(),
  heard: [],
});

/** Pieces of work that θ_local has and θ would not have without the blocks that can be undone. */
export const aheadIn = ({ applied, ahead }: Pick<Checkpoint, 'applied' | 'ahead'>): Pieces =>
  applied.reduce((sum, { taken }) => add(sum, taken), ahead);

export const checkpointOf = ({
  init: _,
  heard: _heard,
  theta,
  local,
  residual,
  ...rest
}: Trained): Checkpoint => ({
  ...rest,
  theta: theta.slice(),
  local: local.slice(),
  residual: residual.slice(),
});

/** A delta that a block says; `undefined`, and a complaint, where it is not at hand. */
export function decode(
  { init: { blobOf, reader, complain } }: Trained,
  { blob, author, base }: { readonly blob: Cid; readonly author: PeerId; readonly base: BlockId },
): SparseDelta | undefined {
  const bytes = blobOf(blob);
  if (!bytes) complain(`the delta ${blob} is executed and not held`);
  const delta = bytes && reader.read(bytes, { author, base });
  if (bytes && !delta) complain(`the delta ${blob} is executed and invalid`);
  return delta;
}

/** What an execution makes of values of θ, in place; nothing where a delta is not at hand. */
export function executeOn(
  trained: Trained,
  values: Float32Array,
  execution: Execution,
): Executed | undefined {
  const { aggregation } = trained.init;
  const deltas = execution.inputs.map((input) => decode(trained, input));
  return deltas.every((delta) => delta !== undefined)
    ? execute(values, execution, deltas, { aggregation, aggregate: trained.init.aggregate })
    : undefined;
}

/** θ after a block: the newest one, or one that can be gone back to. */
export function thetaAfter({ stand, theta, applied }: Trained, block: BlockId): Float32Array | undefined {
  if (block === stand.block) return theta.slice();
  const values = theta.slice();
  for (const record of applied.toReversed()) {
    revertUpdate(values, record.undo);
    if (record.before.block === block) return values;
  }
  return undefined;
}

/** θ moves, and θ_local by as much. */
export function rebase({ theta, local }: Trained, change: () => void): void {
  const before = theta.slice();
  change();
  for (let i = 0; i < theta.length; i++)
    local[i] = (local[i] as number) + ((theta[i] as number) - (before[i] as number));
}

/** θ goes on by an execution; with `carried` θ_local has it already. */
export function advance(trained: Trained, execution: Execution, carried: boolean): Executed {
  let executed: Executed | undefined;
  const change = (): void => {
    executed = executeOn(trained, trained.theta, execution);
  };
  if (carried) change();
  else rebase(trained, change);
  return (
    executed ?? {
      tensors: trained.stand.tensors,
      undo: { indices: new Uint32Array(), values: new Float32Array() },
    }
  );
}

/** What a block took of ours leaves θ_local. */
export function includeOwn(trained: Trained, blob: Cid, clip: number, delta: SparseDelta): OwnInclusion {
  const wasSent = trained.sent.some((each) => each.blob === blob);
  expire(trained, blob);
  subtractDelta(trained.local, delta, -clip, trained.local);
  return { blob, delta, clip, wasSent };
}

export function takeBack(trained: Trained, { blob, delta, clip, wasSent }: OwnInclusion): void {
  subtractDelta(trained.local, delta, clip, trained.local);
  if (wasSent) trained.sent = [{ blob, delta }, ...trained.sent];
}

/** The next delta says again what this one did. */
export function expire(trained: Trained, blob: Cid): void {
  trained.sent = trained.sent.filter((each) => each.blob !== blob);
}

/** Pieces of work are ahead of θ no more. */
export function leave(trained: Trained, taken: Pieces): void {
  trained.ahead = add(trained.ahead, taken, -1);
}
