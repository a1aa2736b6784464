/**
 * The only module that sees the deltas of single authors. It validates them, aggregates them, scores them and looks for
 * copies; everything else gets results, and this peer's own deltas. Decoded deltas are cached between these uses.
 *
 * Deltas are always read whole, also for a range of θ: the norm and the Byzantine-robust rules depend on all their
 * coordinates. Only `score` needs a dense vector as long as θ.
 */
import {
  assert,
  type Cid,
  EngineError,
  FactError,
  nameBlob,
  type PeerId,
  type RunConfig,
} from '@murmuration/base';
import {
  aggregate,
  type DecodedDelta,
  deltaNorm,
  deltaRules,
  type Executed,
  execute,
  heardOf,
  readDelta,
  resemblance,
  type SparseDelta,
  statisticsIn,
} from '@murmuration/delta';
import { BoundedCache } from './bounded-cache.ts';
import {
  blobsRemembered,
  comparedMax,
  copyResemblance,
  decodedBytesMax,
  weightlessShare,
} from './defaults.ts';
import type { Head, OwnInclusion } from './parameters.ts';
import { repeatedIn } from './repeated-deltas.ts';
import type { ExecutionInput, ReplicatedParameters } from './replicated-parameters.ts';
import { meanOf } from './shift.ts';
import type { CoordinateRange } from './vectors/array-loops.ts';
import { type SparseVector, sliceOf } from './vectors/sparse-vector.ts';

export type Blobs = ReadonlyMap<Cid, Uint8Array>;
type Validate = ReplicatedParameters['validate'];

/** A delta, and the height of the block that took it. */
export type ScoredDelta = Pick<ExecutionInput['inputs'][number], 'author' | 'base' | 'blob' | 'norm'> &
  Pick<ExecutionInput, 'height'>;

/** The second moments in one input of a block. */
export interface SaidMoments {
  readonly author: PeerId;
  /** In the block's mean. */
  readonly weight: number;
  /** Empty when the delta has none. */
  readonly moments: Float32Array;
}

export interface DeltaReaderInit {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** Running statistics, which are never among a delta's sparse values. */
  readonly averages?: readonly CoordinateRange[];
}

/** What the platform provides. */
export interface DeltaReaderComponents {
  /** SHA-256. */
  readonly hash: (bytes: Uint8Array) => Uint8Array;
  /** In [0, 1), and unknown to other peers: selects the coordinates at which deltas are compared. */
  readonly random: () => number;
}

/** By how much a delta lowers the loss, in units of what it would do with random signs; 0 where it does nothing. */
export function effectOf({ indices, values }: SparseDelta, gradient: Float32Array): number {
  let sum = 0;
  let squares = 0;
  for (let i = 0; i < values.length; i++) {
    const product = (gradient[indices[i] as number] as number) * (values[i] as number);
    sum += product;
    squares += product * product;
  }
  return squares > 0 && Number.isFinite(squares) ? sum / Math.sqrt(squares) : 0;
}

export class DeltaReader {
  readonly hash: DeltaReaderComponents['hash'];
  readonly run: RunConfig;
  readonly #init: DeltaReaderInit;
  readonly #rules: ReturnType<typeof deltaRules>;
  readonly #decoded = new BoundedCache<{ blob: Cid; author: PeerId; decoded: DecodedDelta }>(decodedBytesMax);
  /** The first block that had a delta. */
  readonly #heights = new Map<Cid, number>();
  readonly #copiesAt: number;
  readonly #repeatsAt: number;

  constructor(init: DeltaReaderInit, { hash, random }: DeltaReaderComponents) {
    this.hash = hash;
    this.run = init.run;
    this.#init = init;
    this.#rules = deltaRules(init.run, init.runId);
    this.#copiesAt = random();
    this.#repeatsAt = random();
  }

  /** Decodes a delta that must come from this author and base. Throws `DeltaError`. */
  decode(blob: Cid, bytes: Uint8Array, author: PeerId, base: Cid): DecodedDelta {
    const key = `${blob}/${author}/${base}`;
    const known = this.#decoded.get(key);
    if (known) return known.decoded;
    const decoded = readDelta(bytes, this.#rules, { author, base });
    const { delta, moments, statistics } = decoded;
    const size =
      delta.indices.byteLength + delta.values.byteLength + moments.byteLength + statistics.byteLength;
    this.#decoded.set(key, { blob, author, decoded }, size);
    return decoded;
  }

  validate(...[bytes, { author, base, norm }]: Parameters<Validate>): Awaited<ReturnType<Validate>> {
    const { run, averages } = this.#init;
    const invalid = (reason: string) => ({ valid: false, reason }) as const;
    if (bytes.length > run.delta.blobBytesMax)
      return invalid(`expected at most ${run.delta.blobBytesMax} bytes, got ${bytes.length}`);
    try {
      const { cid } = nameBlob(bytes, this.hash);
      const { delta } = this.decode(cid, bytes, author, base);
      const average = averages?.find(({ start, end }) => delta.indices.some((i) => i >= start && i < end));
      if (average)
        return invalid(
          `expected no values for the running statistics, which start at index ${average.start}`,
        );
      const found = deltaNorm(delta);
      if (found !== norm) return invalid(`expected norm ${norm}, got ${found}`);
      const like = (run.aggregation.before?.includes('copies') ? this.#decoded.newest(comparedMax) : [])
        .filter((other) => other.author !== author && other.blob !== cid)
        .filter(({ decoded }) => resemblance(delta, decoded.delta, this.#copiesAt) >= copyResemblance)
        .map(({ blob }) => blob);
      return like.length > 0 ? { valid: true, like } : { valid: true };
    } catch (error) {
      if (error instanceof FactError) return invalid(error.message);
      throw error;
    }
  }

  /** Applies a block's aggregate to a range of θ, in place. Throws `DeltaError`, `EngineError` `missing-blob`. */
  step(theta: Float32Array, range: CoordinateRange, execution: ExecutionInput, blobs: Blobs): Executed {
    const { aggregation, limits } = this.#rules;
    assert(
      range.end <= limits.parameters,
      `a range within ${limits.parameters} parameters, got ${range.end}`,
    );
    assert(
      !limits.statistics || theta.length === limits.parameters,
      'all of θ in a run that shares statistics',
    );
    const decoded = this.#inputsOf(execution, blobs);
    const deltas = decoded.map(({ delta }) => delta);
    return execute(theta, execution, deltas, {
      aggregation,
      statistics: statisticsIn(decoded, this.#rules),
      hash: this.hash,
      aggregate: (inputs, rule) => sliceOf(aggregate(inputs, { ...rule, length: limits.parameters }), range),
    });
  }

  /** What a peer needs of a block beside θ: its own deltas (`ours`), the mean for its shift, and second moments. */
  readBlock(
    { range, shift }: Pick<Head, 'range' | 'shift'>,
    execution: ExecutionInput,
    blobs: Blobs,
    ours: ReadonlySet<Cid>,
  ): { own: readonly OwnInclusion[]; mean: SparseVector | undefined; moments: readonly SaidMoments[] } {
    const { aggregation, limits } = this.#rules;
    const inputs = this.#inputsOf(execution, blobs);
    const heard = heardOf(inputs, { ...aggregation, parent: execution.parent });
    const own = inputs
      .filter(({ blob }) => ours.has(blob))
      .map(({ blob, clip, delta }) => ({ blob, clip, decoded: sliceOf(delta, range) }));
    const mean = own.length > 0 && shift ? sliceOf(meanOf(heard, limits.parameters), range) : undefined;
    return { own, mean, moments: heard };
  }

  /** Remembers when deltas first entered a block: later ones that repeat them score 0. */
  noteBlock({ height, inputs }: Pick<ExecutionInput, 'height' | 'inputs'>): void {
    for (const { blob } of inputs) if (!this.#heights.has(blob)) this.#heights.set(blob, height);
    for (const blob of this.#heights.keys()) {
      if (this.#heights.size <= blobsRemembered) return;
      this.#heights.delete(blob);
    }
  }

  /** Each delta's `effectOf`; 0 for a negligible one, and for one that repeats another author's of an earlier block. */
  score(scored: readonly ScoredDelta[], blobs: Blobs, gradient: Float32Array): readonly number[] {
    const deltas = scored.map(
      ({ blob, author, base }) => this.decode(blob, blobs.get(blob) as Uint8Array, author, base).delta,
    );
    const others = this.#decoded.newest(comparedMax).flatMap(({ blob, author, decoded: { delta } }) => {
      const height = this.#heights.get(blob);
      return height === undefined ? [] : [{ author, height, delta }];
    });
    const alike = repeatedIn(deltas, others, this.#repeatsAt);
    const median = scored.map(({ norm }) => norm).sort((a, b) => a - b)[scored.length >> 1] ?? 0;
    return scored.map(({ author, height, norm }, index) => {
      const isRepeated = alike[index]?.some((other) => other.author !== author && other.height < height);
      return isRepeated || norm < weightlessShare * median
        ? 0
        : effectOf(deltas[index] as SparseDelta, gradient);
    });
  }

  #inputsOf({ inputs, height }: ExecutionInput, blobs: Blobs) {
    return inputs.map((input) => {
      const { blob, author, base } = input;
      const bytes = blobs.get(blob);
      if (bytes) return { ...input, ...this.decode(blob, bytes, author, base) };
      throw new EngineError(`Cannot apply the block at height ${height}: blob ${blob} is missing.`, {
        code: 'missing-blob',
        blob,
      });
    });
  }
}
