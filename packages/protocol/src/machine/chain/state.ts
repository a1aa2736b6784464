/** What a machine knows of blocks, and where its engine stands among them. */
import type { Cid, PeerId } from '@murmuration/base';
import type { BlockId } from '../../block.ts';
import type { Seen } from '../../collections.ts';
import type { BlockRecord } from '../../ledger/block-record.ts';

export interface ExecutionStatus {
  readonly request: number;
  status: 'running' | 'done' | 'failed';
  tensors: Cid | undefined;
  retryAt: number;
}

/** A state that the engine waits for: it is behind `settled`. */
export interface Installation {
  readonly block: BlockId;
  readonly height: number;
  readonly tensors: Cid;
  askedAt: number;
  /** When a part of it came last. */
  arrivedAt?: number;
  readonly own: readonly { readonly blob: Cid; readonly clip: number }[];
}

/**
 * Whether the engine's θ is what the blocks say.
 *
 *   sound      it is
 *   lost       a delta is gone, so that a block cannot be applied: the state of a final block must come
 *   wrong      a certificate says another one: the same, and no vote or contribution until then
 *   given-up   it was wrong at the same height again: this peer stops
 */
export type ThetaStatus = 'sound' | 'lost' | 'wrong' | 'given-up';

export interface Chain {
  readonly records: Map<BlockId, BlockRecord>;
  /** Newest block that is final, applied and stored. */
  settled: BlockRecord;
  /** Final blocks after `settled`, in order. */
  decided: BlockRecord[];
  /** Blocks after `settled` that the engine has applied, in order. */
  applied: BlockRecord[];
  /** Up to this height blocks were reported as certified. */
  reported: number;
  ended: boolean;

  readonly executions: Map<string, ExecutionStatus>;
  /** Executions asked for so far. */
  requests: number;
  theta: ThetaStatus;
  /** The height at which θ was found wrong last. */
  divergedAt: number | undefined;
  installing: Installation | undefined;
  /** The last two settled blocks of snapshot heights, oldest first. */
  readonly snapshots: BlockRecord[];
  /** Bytes of states whose download has begun. */
  readonly atHand: Map<Cid, number>;
  /** As in the `start` event; 0 for none. */
  stored: { readonly replayable: number; readonly snapshot: number };

  syncing:
    | {
        readonly askedAt: number;
        readonly from: readonly PeerId[];
        /** Asked too, although it has not claimed the height. */
        readonly neighbor: PeerId | undefined;
        /** A member or several peers claim that there is more. */
        readonly isLikely: boolean;
      }
    | undefined;
  /** Whose ledger entries last extended ours. */
  supplier: PeerId | undefined;
  /** Others have blocks of a later epoch that do not follow ours: older entries tell why. */
  astray: boolean;
  behindSince: number | undefined;
  /** The newest block of a recovery in entries that others sent. */
  bridge: BlockRecord | undefined;
}

export const createChain = (genesis: BlockRecord): Chain => ({
  records: new Map([[genesis.block.id, genesis]]),
  settled: genesis,
  decided: [],
  applied: [],
  reported: 0,
  ended: false,
  executions: new Map(),
  requests: 0,
  theta: 'sound',
  divergedAt: undefined,
  installing: undefined,
  snapshots: [],
  atHand: new Map(),
  stored: { replayable: 0, snapshot: 0 },
  syncing: undefined,
  supplier: undefined,
  astray: false,
  behindSince: undefined,
  bridge: undefined,
});

/** The part that this room writes; others read `machine.chain`. */
export const writable = (machine: { readonly chain: Seen<Chain> }): Chain => machine.chain as Chain;
