import type { Cid, PeerId } from '@murmuration/base';

/** One block to apply or to compute, as the protocol's `Execution` with the blobs' bytes. */
export interface ExecutionInput {
  readonly parent: Cid;
  readonly height: number;
  readonly inputs: readonly {
    readonly author: PeerId;
    readonly base: Cid;
    readonly blob: Cid;
    readonly norm: number;
    readonly clip: number;
    readonly weight: number;
  }[];
  readonly kappa: number;
  readonly outerStep: number;
}

/** The parameters θ that all peers compute alike from the blocks of the ledger. */
export interface ReplicatedParameters {
  /**
   * Whether foreign bytes are a valid delta of this run: header, bounds, norm. Never throws for bad bytes. `like`: where
   * the run minds copies, deltas of others that say nearly the same.
   */
  validate(
    blob: Uint8Array,
    expected: { readonly author: PeerId; readonly base: Cid; readonly norm: number },
  ): Promise<
    | { readonly valid: true; readonly like?: readonly Cid[] }
    | { readonly valid: false; readonly reason: string }
  >;
  /** The name of θ after this execution; θ itself is unchanged. `parent` is the head or an undoable block's state. */
  execute(execution: ExecutionInput, blobs: ReadonlyMap<Cid, Uint8Array>): Promise<Cid>;
  /**
   * Makes θ that of `block`; rebases the local parameters; `own` are our blobs among the inputs, where the engine does
   * not know them as on their way any more. What the block says is in the local parameters already when they were
   * `carried` over a `rewind`: then they stay.
   */
  apply(
    block: Cid,
    execution: ExecutionInput,
    blobs: ReadonlyMap<Cid, Uint8Array>,
    own: readonly Cid[],
    carried?: boolean,
  ): Promise<void>;
  /** Takes the newest applied block back, with its rebase. */
  undo(block: Cid): Promise<void>;
  /** The block (and all before it) will never be undone. */
  settle(block: Cid): Promise<void>;
  /** The delta `blob` will never enter a block: the next one says again what it said. */
  expire(blob: Cid): Promise<void>;
  /** Writes θ to a file whose bytes are the blob `tensors`. */
  snapshot(): Promise<{
    readonly path: string;
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly chunks: readonly Uint8Array[];
    readonly size: number;
  }>;
  /**
   * Makes the file's bytes θ of `block`, after checking that they are `tensors`. Local work since the old θ is kept as
   * a difference, without our deltas that the blocks in between took (`own`).
   */
  install(state: {
    readonly path: string;
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly own: readonly { readonly blob: Cid; readonly clip: number }[];
  }): Promise<void>;
  /**
   * Keeps θ, which must be that of `block`, for a `rewind`; the one kept before is forgotten. Throws `unknown-parent`.
   */
  fork(block: Cid): Promise<void>;
  /**
   * Makes θ what `fork` kept of `block`, after checking that it is `tensors`. Of the local parameters the difference to
   * θ is kept; with `carry` they stay as they are, so that what blocks since the fork said comes back with later
   * deltas. Nothing before can be undone, no delta is on its way. Throws `bad-snapshot`.
   */
  rewind(state: {
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly carry: boolean;
  }): Promise<void>;
}
