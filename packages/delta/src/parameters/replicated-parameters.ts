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
   * Validates an untrusted delta's header, bounds and norm; never throws for invalid bytes. `like` lists other
   * authors' near-duplicate deltas, if the run detects copies.
   */
  validate(
    blob: Uint8Array,
    expected: { readonly author: PeerId; readonly base: Cid; readonly norm: number },
  ): Promise<
    | { readonly valid: true; readonly like?: readonly Cid[] }
    | { readonly valid: false; readonly reason: string }
  >;
  /**
   * Returns the CID of θ after this execution, without changing θ. `parent` is the head or an undoable block's state.
   */
  execute(execution: ExecutionInput, blobs: ReadonlyMap<Cid, Uint8Array>): Promise<Cid>;
  /**
   * Advances θ to `block` and rebases the local parameters. `own` lists this peer's input blobs that the engine no
   * longer tracks as pending. Local parameters `carried` over a `rewind` already contain the block's update, and stay
   * unchanged.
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
  /** Marks the delta `blob` as never entering a block, so that the next delta includes its update. */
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
   * Restores the θ that `fork` saved at `block`, after verifying it against `tensors`. The local parameters keep their
   * offset from θ or, with `carry`, their values, so that later deltas resend the updates since the fork. Clears the
   * undo history and pending deltas. Throws `bad-snapshot`.
   */
  rewind(state: {
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly carry: boolean;
  }): Promise<void>;
}
