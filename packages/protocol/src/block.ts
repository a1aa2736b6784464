/** What a block is made of: contributions, what they make of θ, and the entry that the ledger keeps. */
import type { Cid, PeerId } from '@murmuration/base';
import type { PrivacyClaim } from './statements/claim.ts';
import type { Testimony } from './statements/testimony.ts';

/** CID (dag-cbor) of a block header. */
export type BlockId = Cid;

/** What a peer announces of its delta. Signed by its author; the delta itself is a blob. */
export interface Contribution {
  /** CID of the signed announcement: the order of aggregation. */
  readonly cid: Cid;
  readonly author: PeerId;
  /** The block whose state the delta starts from, and its height. */
  readonly base: BlockId;
  readonly baseHeight: number;
  /** Rises by one with each contribution of this author. */
  readonly sequence: number;
  readonly blob: Cid;
  readonly blobBytes: number;
  /** Euclidean norm of the decoded delta: √ of the float64 sum of squares in index order; checked against the blob. */
  readonly norm: number;
  readonly tokens: number;
  readonly steps: number;
  /** Mean training loss over the steps, of text in nats per byte; for display only. 0: its author does not say it. */
  readonly loss: number;
  /** The author's differential privacy guarantee, or `null` for none; only in runs with `privacy`. */
  readonly claim?: PrivacyClaim | null | undefined;
  /** Only in runs that are open to strangers. */
  readonly testimony?: Testimony | undefined;
}

/** What the author's engine knows about a delta that it has just encoded; the replica adds the rest. */
export type ContributionDraft = Pick<
  Contribution,
  'base' | 'baseHeight' | 'blob' | 'blobBytes' | 'norm' | 'tokens' | 'steps' | 'loss' | 'claim' | 'testimony'
>;

/** One delta of a block, with what the block's clip and weight rules make of it. */
export interface AggregationInput {
  readonly contribution: Cid;
  readonly author: PeerId;
  readonly blob: Cid;
  readonly blobBytes: number;
  /** The header inside the blob must name this base block. */
  readonly base: BlockId;
  /** Norm that the blob must decode to. */
  readonly norm: number;
  /** Factor in (0, 1] by which the decoded delta is scaled: min(1, τ / norm). */
  readonly clip: number;
  /** Weight in the mean, > 0. */
  readonly weight: number;
}

/**
 * How θ of a block follows from θ of its parent. `inputs` are sorted by contribution CID; none means θ is unchanged.
 */
export interface Execution {
  readonly parent: BlockId;
  readonly height: number;
  readonly inputs: readonly AggregationInput[];
  readonly kappa: number;
  readonly outerStep: number;
}

export interface Block {
  readonly id: BlockId;
  readonly height: number;
  readonly epoch: number;
  readonly view: number;
  readonly parent: BlockId;
  readonly proposer: PeerId;
  readonly contributions: readonly Contribution[];
  /** Name of θ's bytes after this block (little-endian float32). */
  readonly tensors: Cid;
  /** Hash over `tensors` and the ledger state (members, epoch, norms, tokens): what peers compare. */
  readonly stateRoot: Uint8Array;
  readonly execution: Execution;
}

/**
 * A block as the ledger keeps and hands it out: header, contribution list, certificates; opaque bytes outside this
 * package.
 */
export interface LedgerEntry {
  readonly height: number;
  readonly bytes: Uint8Array;
}
