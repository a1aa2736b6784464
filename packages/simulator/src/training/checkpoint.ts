/** What a trainer holds, and so all that a restart needs. `trainer.ts` explains the vectors. */
import type { Cid } from '@murmuration/base';
import type { SparseDelta, SparseVector } from '@murmuration/delta';
import type { BlockId } from '@murmuration/protocol';
import { add, noPieces, type Pieces } from './work-book.ts';

export interface Stand {
  readonly block: BlockId;
  readonly height: number;
  readonly tensors: Cid;
}

/** A delta on its way into a block. */
interface Sent {
  readonly blob: Cid;
  readonly delta: SparseDelta;
}

/** A delta of ours as a block takes it. */
export interface OwnInclusion extends Sent {
  readonly clip: number;
  /** An expired one can be in a block, too. */
  readonly wasSent: boolean;
}

interface Applied extends Stand {
  readonly undo: SparseVector;
  readonly before: Stand;
  readonly carried: boolean;
  readonly own: readonly OwnInclusion[];
  /** Pieces of work that were ahead of θ and are no more. */
  readonly taken: Pieces;
}

export interface Checkpoint {
  readonly theta: Float32Array;
  readonly local: Float32Array;
  readonly residual: Float32Array;
  stand: Stand;
  /** The blocks that can be undone. */
  applied: readonly Applied[];
  sent: readonly Sent[];
  /** θ where a recovery began. */
  forked: { readonly stand: Stand; readonly theta: Float32Array } | undefined;
  /** Pieces of work that θ_local has and θ does not. */
  ahead: Pieces;
}

export const firstCheckpoint = (stand: Stand, theta: Float32Array): Checkpoint => ({
  theta,
  local: theta,
  residual: new Float32Array(theta.length),
  stand,
  applied: [],
  sent: [],
  forked: undefined,
  ahead: noPieces,
});

export const copyCheckpoint = ({ theta, local, residual, ...rest }: Checkpoint): Checkpoint => ({
  ...rest,
  theta: theta.slice(),
  local: local.slice(),
  residual: residual.slice(),
});

/** Pieces of work that θ_local has and θ would not have without the blocks that can be undone. */
export const aheadIn = ({ applied, ahead }: Checkpoint): Pieces =>
  applied.reduce((sum, { taken }) => add(sum, taken), ahead);
