import { assert } from '@murmuration/base';
import { poolWeights } from '@murmuration/delta';
import type { PooledDelta } from '@murmuration/session';
import type { Setting } from '../peers/setting.ts';
import type { Trainer } from '../training/trainer.ts';

/** Merges by the production weights, without clipping. The trainer must encode next. */
export function mergeDeltas(
  trainer: Trainer,
  pool: readonly PooledDelta[],
  { pools, reader }: Setting,
): void {
  assert(pools, 'the run has pools');
  const { own, weights } = poolWeights(pool, pools.run.pools.anonymousShare, pools.run.round.steps);
  const addends = pool.map((each, at) => {
    const delta = reader.read(each.bytes, each);
    assert(delta, 'G4: a merged delta is valid');
    return { delta, weight: weights[at] as number };
  });
  trainer.merge?.(own, addends);
  pools.watch.merged(pool, weights);
}
