/** What a run with pools makes of D, the work since the last delta, before it is encoded. See `parameters.ts`. */
import { assert, type Cid, type PeerId } from '@murmuration/base';
import { pooledNormMax, poolGainExponent } from '../defaults.ts';
import type { DeltaReader } from '../delta-reader.ts';
import { type TrainingHead, trainedIn } from '../parameters.ts';
import { runPass } from '../shards/sharded.ts';
import { pieceOf } from '../shards/sparse.ts';
import type { Mix } from '../shards/trained.ts';
import type { CoordinateRange } from '../vectors/array-loops.ts';
import { poolWeights } from './weights.ts';

/** A volunteer's validated delta. `steps` and `tokens` are its own claims. */
export interface PooledDelta {
  readonly author: PeerId;
  readonly base: Cid;
  readonly blob: Cid;
  readonly bytes: Uint8Array;
  readonly norm: number;
  readonly steps: number;
  readonly tokens: number;
  readonly isInvited: boolean;
}

/** Rising ranges that deltas do not carry. They stay as they are. */
type Kept = readonly CoordinateRange[];

function passOver(
  head: TrainingHead,
  kept: Kept,
  task: 'measureMix' | 'adoptMix',
  { own, addends }: Mix,
): number[] {
  head.borrower?.recall();
  const { runner, parameters, residual, local } = head;
  return runPass(runner, task as 'measureMix', { parameters, residual, local }, (shard) => ({
    ...trainedIn(head, kept, shard),
    own,
    addends: addends.map(({ values, factor }) => ({ values: pieceOf(values, shard), factor })),
  }));
}

const sumOf = (values: Iterable<number>): number =>
  Iterator.from(values).reduce((sum, value) => sum + value, 0);

const clipOf = (size: number, sizeMax: number): number => (size > sizeMax ? sizeMax / size : 1);

/**
 * Scales the work of a few steps to that of a round, as FedNova does (Wang et al. 2020). The volunteer must do this,
 * not its host: step-ahead error feedback damps oscillations only if the residual has its true size.
 */
export function extrapolate(head: TrainingHead, kept: Kept, factor: number): void {
  if (factor > 1) passOver(head, kept, 'adoptMix', { own: factor, addends: [] });
}

/** The weighted mean. The host's own stand in for missing ones, and nobody's add up to more than the host's. */
function mergeMoments(
  own: Float32Array,
  others: readonly Float32Array[],
  weights: readonly number[],
): Float32Array {
  const [merged, sumMax] = [own.slice(), sumOf(own)];
  for (const [at, moments] of others.entries()) {
    const [weight, clip] = [weights[at] as number, clipOf(sumOf(moments), sumMax)];
    for (let i = 0; i < moments.length; i++)
      merged[i] = (merged[i] as number) + weight * (clip * (moments[i] as number) - (own[i] as number));
  }
  return merged;
}

/**
 * Makes D the pool's weighted mean, and returns the second moments to send in place of the host's `moments`. Throws
 * `DeltaError` before any change.
 */
export function mergePool(
  head: TrainingHead,
  kept: Kept,
  reader: DeltaReader,
  pool: readonly PooledDelta[],
  moments?: Float32Array,
): Float32Array | undefined {
  if (pool.length === 0) return moments;
  const {
    pools,
    round,
    delta: { chunk, k },
  } = reader.run;
  assert(pools, 'the run has pools');
  const { anonymousShare } = pools;
  const normOf = (mix: Mix): number => Math.sqrt(sumOf(passOver(head, kept, 'measureMix', mix)));
  const deltas = pool.map(({ bytes, author, base }) => reader.readOnce(bytes, author, base));
  const { own, weights } = poolWeights(pool, anonymousShare, round.steps);
  const peers = 1 / sumOf([own, ...weights].map((weight) => weight * weight));
  // biome-ignore lint/plugin: enters only the host's own delta
  const gain = Math.min(peers, chunk / k) ** poolGainExponent;
  const normMax = pooledNormMax * normOf({ own: 1, addends: [] });
  const addends = deltas.map((values, at) => ({
    values,
    factor: gain * (weights[at] as number) * clipOf(values.norm, normMax),
  }));
  passOver(head, kept, 'adoptMix', {
    own: gain * own,
    addends: addends.filter((_, at) => pool[at]?.isInvited),
  });

  const anonymous = addends.filter((_, at) => !pool[at]?.isInvited);
  if (anonymous.length > 0) {
    // Honest deltas partly cancel, and those of colluders do not. So the cap also applies to the norm of their sum.
    const sumMax = (normOf({ own: 1, addends: [] }) * anonymousShare) / (1 - anonymousShare);
    const clip = clipOf(normOf({ own: 0, addends: anonymous }), sumMax);
    passOver(head, kept, 'adoptMix', {
      own: 1,
      addends: anonymous.map(({ values, factor }) => ({ values, factor: clip * factor })),
    });
  }
  return (
    moments &&
    mergeMoments(
      moments,
      deltas.map((delta) => delta.moments),
      weights,
    )
  );
}
