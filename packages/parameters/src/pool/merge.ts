/** A host merges volunteers' deltas into D, what it has trained since its last delta. `parameters.ts` explains the vectors. */
import { assert, type Cid, type PeerId } from '@murmuration/base';
import { pooledNormMax } from '../defaults.ts';
import type { DeltaReader } from '../delta-reader.ts';
import { type TrainingHead, trainedIn } from '../parameters.ts';
import { runPass } from '../shards/sharded.ts';
import { pieceOf } from '../shards/sparse.ts';
import type { CoordinateRange } from '../vectors/array-loops.ts';
import { poolWeights } from './weights.ts';

/** A volunteer's validated delta. `steps`, `tokens` and `text` are its own claims. */
export interface PooledDelta {
  readonly author: PeerId;
  readonly base: Cid;
  readonly blob: Cid;
  readonly bytes: Uint8Array;
  readonly norm: number;
  readonly steps: number;
  readonly tokens: number;
  /** Distinct tokens of its data. */
  readonly text: number | undefined;
  readonly isInvited: boolean;
}

/** The ranges `kept`, which rise, stay as they are. Throws `DeltaError` before any change. */
export function mergePool(
  head: TrainingHead,
  reader: DeltaReader,
  pool: readonly PooledDelta[],
  kept: readonly CoordinateRange[],
): void {
  const { pools } = reader.run;
  assert(pools, 'the run has pools');
  const deltas = pool.map(({ bytes, author, base }) => reader.readOnce(bytes, author, base));
  head.borrower?.recall();
  const { runner, parameters, residual, local } = head;
  const vectors = { parameters, residual, local };
  const squares = runPass(runner, 'measure', vectors, (shard) => trainedIn(head, kept, shard));
  const norm = Math.sqrt(squares.reduce((sum, each) => sum + each, 0));
  const { own, weights } = poolWeights(pool, pools.anonymousShare);
  const factors = deltas.map(
    (delta, at) => (weights[at] as number) * Math.min(1, (pooledNormMax * norm) / delta.norm),
  );
  runPass(runner, 'pool', vectors, (shard) => ({
    ...trainedIn(head, kept, shard),
    own,
    addends: deltas.map((delta, at) => ({ values: pieceOf(delta, shard), factor: factors[at] as number })),
  }));
}
