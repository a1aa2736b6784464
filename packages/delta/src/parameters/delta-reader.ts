/**
 * The only module that sees the deltas of single authors. It validates them, weighs them, scores them and looks for
 * copies. Validated deltas are cached between these uses, still encoded.
 */
import { type Cid, EngineError, FactError, nameBlob, type PeerId, type RunConfig } from '@murmuration/base';
import { decodeShard, type IndexedDelta, indexDelta } from '../decode.ts';
import { shardLength } from '../defaults.ts';
import { deltaRules } from '../execute.ts';
import { headerOf } from '../header.ts';
import { resemblance } from '../resemblance.ts';
import { createSparseScratch } from '../roomy-sparse.ts';
import { hear } from '../rules/hear.ts';
import { innerProducts } from '../rules/inner-products.ts';
import { shardCount } from '../shards.ts';
import { placeOf, type SparseDelta } from '../sparse-delta.ts';
import { BoundedCache } from './bounded-cache.ts';
import {
  blobsRemembered,
  cachedBytesMax,
  comparedMax,
  copyResemblance,
  weightlessShare,
} from './defaults.ts';
import { repeatedIn } from './repeated-deltas.ts';
import type { ExecutionInput, ReplicatedParameters } from './replicated-parameters.ts';
import type { CoordinateRange } from './vectors/array-loops.ts';

export type Blobs = ReadonlyMap<Cid, Uint8Array>;
type Validate = ReplicatedParameters['validate'];

/** A delta, and the height of the block that took it. */
export type ScoredDelta = Pick<ExecutionInput['inputs'][number], 'author' | 'base' | 'blob' | 'norm'> &
  Pick<ExecutionInput, 'height'>;

/** A volunteer's. In a call with only such deltas, none is cached or compared. */
export type ScoredPooledDelta = ScoredDelta & { readonly measure: 'effect' | 'uphillShare' };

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

/** An input of a block with its delta. */
export type ReadInput = ExecutionInput['inputs'][number] & { readonly delta: IndexedDelta };

interface CachedDelta {
  readonly blob: Cid;
  readonly author: PeerId;
  readonly delta: IndexedDelta;
  /** The shard in which deltas are compared; absent in runs that compare none. */
  readonly sample: SparseDelta | undefined;
}

/** By how much a delta lowers the loss, in units of what it would do with random signs; 0 where it does nothing. */
export function effectOf(shards: Iterable<SparseDelta>, gradient: Float32Array): number {
  let [sum, squares, start] = [0, 0, 0];
  for (const { length, indices, values } of shards) {
    for (let i = 0; i < values.length; i++) {
      const product = (gradient[start + (indices[i] as number)] as number) * (values[i] as number);
      sum += product;
      squares += product * product;
    }
    start += length;
  }
  return squares > 0 && Number.isFinite(squares) ? sum / Math.sqrt(squares) : 0;
}

/** The share of a delta's magnitude that raises the loss. Random signs give ½, in a model of any size. */
function uphillShareOf(shards: Iterable<SparseDelta>, gradient: Float32Array): number {
  let [uphill, all, start] = [0, 0, 0];
  for (const { length, indices, values } of shards) {
    for (let i = 0; i < values.length; i++) {
      const value = values[i] as number;
      if ((gradient[start + (indices[i] as number)] as number) * value < 0) uphill += Math.abs(value);
      all += Math.abs(value);
    }
    start += length;
  }
  return all > 0 ? uphill / all : 0;
}

const measures = { effect: effectOf, uphillShare: uphillShareOf };

function* shardsIn(delta: IndexedDelta): Generator<SparseDelta> {
  for (let shard = 0; shard < shardCount(delta.length); shard++) yield decodeShard(delta, shard);
}

/** The first of some rising ranges in which a delta has a value. */
function firstSaid(delta: IndexedDelta, ranges: readonly CoordinateRange[]): CoordinateRange | undefined {
  for (let shard = 0; shard < shardCount(delta.length); shard++) {
    const first = shard * shardLength;
    const within = ranges.filter(({ start, end }) => start < first + shardLength && end > first);
    if (within.length === 0) continue;
    const { indices } = decodeShard(delta, shard);
    const said = within.find(
      ({ start, end }) => placeOf(indices, start - first) < placeOf(indices, end - first),
    );
    if (said) return said;
  }
  return undefined;
}

/** The sums follow the order of the coordinates, so they run on one thread. */
function productsOf(inputs: readonly ReadInput[], length: number): Float64Array[] {
  let products: Float64Array[] | undefined;
  const scratch = createSparseScratch();
  for (let shard = 0; shard < shardCount(length); shard++) {
    scratch.clear();
    products = innerProducts(
      inputs.map(({ delta }) => decodeShard(delta, shard, scratch)),
      products,
    );
  }
  return products ?? [];
}

export class DeltaReader {
  readonly hash: DeltaReaderComponents['hash'];
  readonly run: RunConfig;
  readonly #init: DeltaReaderInit;
  readonly #rules: ReturnType<typeof deltaRules>;
  readonly #cache = new BoundedCache<CachedDelta>(cachedBytesMax);
  /** The first block that had a delta. */
  readonly #heights = new Map<Cid, number>();
  readonly #copiesAt: number;
  readonly #repeatsAt: number;
  /** A full one where there is one: the last shard may have a single value. */
  readonly #sampledShard: number;

  constructor(init: DeltaReaderInit, { hash, random }: DeltaReaderComponents) {
    this.hash = hash;
    this.run = init.run;
    this.#init = init;
    this.#rules = deltaRules(init.run, init.runId);
    this.#copiesAt = random();
    this.#repeatsAt = random();
    this.#sampledShard = Math.floor(random() * Math.floor(init.run.initial.parameters / shardLength));
  }

  /** Validates a delta that must come from this author and base. Throws `DeltaError`. */
  read(blob: Cid, bytes: Uint8Array, author: PeerId, base: Cid): IndexedDelta {
    return this.#cached(blob, bytes, author, base).delta;
  }

  /** As `read`, for a delta that no block will have: it is neither cached nor compared with others. */
  readOnce(bytes: Uint8Array, author: PeerId, base: Cid): IndexedDelta {
    const { runDigest, limits } = this.#rules;
    return indexDelta(bytes, { ...limits, expected: headerOf(runDigest, { author, base }) });
  }

  validate(...[bytes, { author, base, norm }]: Parameters<Validate>): Awaited<ReturnType<Validate>> {
    const { run, averages = [] } = this.#init;
    const invalid = (reason: string) => ({ valid: false, reason }) as const;
    if (bytes.length > run.delta.blobBytesMax)
      return invalid(`expected at most ${run.delta.blobBytesMax} bytes, got ${bytes.length}`);
    try {
      const { cid } = nameBlob(bytes, this.hash);
      const cached = this.#cached(cid, bytes, author, base);
      const { delta } = cached;
      const average = firstSaid(delta, averages);
      if (average)
        return invalid(
          `expected no values for the running statistics, which start at index ${average.start}`,
        );
      if (delta.norm !== norm) return invalid(`expected norm ${norm}, got ${delta.norm}`);
      const like = (run.aggregation.before?.includes('copies') ? this.#cache.newest(comparedMax) : [])
        .filter((other) => other.author !== author && other.blob !== cid)
        .filter(
          (other) =>
            resemblance(this.#sampleOf(cached), this.#sampleOf(other), this.#copiesAt) >= copyResemblance,
        )
        .map(({ blob }) => blob);
      return like.length > 0 ? { valid: true, like } : { valid: true };
    } catch (error) {
      if (error instanceof FactError) return invalid(error.message);
      throw error;
    }
  }

  /**
   * The inputs of a block: `all` of them, and those that the run's rule keeps, with the weights and clips that it gives
   * them. Throws `DeltaError`, `EngineError` `missing-blob`.
   */
  readBlock(
    { inputs, height, parent }: ExecutionInput,
    blobs: Blobs,
  ): { readonly all: readonly ReadInput[]; readonly heard: readonly ReadInput[] } {
    const { aggregation, limits } = this.#rules;
    const all = inputs.map((input) => {
      const { blob, author, base } = input;
      const bytes = blobs.get(blob);
      if (bytes) return { ...input, delta: this.read(blob, bytes, author, base) };
      throw new EngineError(`Cannot apply the block at height ${height}: blob ${blob} is missing.`, {
        code: 'missing-blob',
        blob,
      });
    });
    return { all, heard: hear(all, { ...aggregation, parent }, () => productsOf(all, limits.parameters)) };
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
    if (scored.every((delta): delta is ScoredPooledDelta => 'measure' in delta))
      return scored.map(({ blob, author, base, measure }) =>
        measures[measure](shardsIn(this.readOnce(blobs.get(blob) as Uint8Array, author, base)), gradient),
      );
    const deltas = scored.map(({ blob, author, base }) =>
      this.#cached(blob, blobs.get(blob) as Uint8Array, author, base),
    );
    const others = this.#cache.newest(comparedMax).flatMap((cached) => {
      const height = this.#heights.get(cached.blob);
      return height === undefined ? [] : [{ author: cached.author, height, delta: this.#sampleOf(cached) }];
    });
    const samples = deltas.map((cached) => this.#sampleOf(cached));
    const alike = repeatedIn(samples, others, this.#repeatsAt);
    const median = scored.map(({ norm }) => norm).sort((a, b) => a - b)[scored.length >> 1] ?? 0;
    return scored.map(({ author, height, norm }, index) => {
      const isRepeated = alike[index]?.some((other) => other.author !== author && other.height < height);
      return isRepeated || norm < weightlessShare * median
        ? 0
        : effectOf(shardsIn((deltas[index] as CachedDelta).delta), gradient);
    });
  }

  #sampleOf({ delta, sample }: CachedDelta): SparseDelta {
    return sample ?? decodeShard(delta, this.#sampledShard);
  }

  #cached(blob: Cid, bytes: Uint8Array, author: PeerId, base: Cid): CachedDelta {
    const key = `${blob}/${author}/${base}`;
    const known = this.#cache.get(key);
    if (known) return known;
    const delta = this.readOnce(bytes, author, base);
    const compares = this.run.scores || this.run.aggregation.before?.includes('copies');
    const sample = compares ? decodeShard(delta, this.#sampledShard) : undefined;
    const cached = { blob, author, delta, sample };
    const size = bytes.length + 2 * (sample?.values.byteLength ?? 0) + delta.moments.byteLength;
    this.#cache.set(key, cached, size + delta.statistics.byteLength);
    return cached;
  }
}
