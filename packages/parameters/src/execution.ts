/** What a block makes of θ, by the rule of `@murmuration/delta`; remembers deltas and results for their next use. */

import { type Cid, EngineError, FactError, nameBlob, type PeerId } from '@murmuration/base';
import {
  type DecodedDelta,
  type DeltaRules,
  deltaNorm,
  execute,
  readDelta,
  resemblance,
  revertUpdate,
  type SparseDelta,
} from '@murmuration/delta';
import { comparedMax, copyResemblance, decodedBytesMax, executionsMax } from './defaults.ts';
import { type Head, withParametersAfter } from './parameters.ts';
import type { ExecutionInput } from './replicated-parameters.ts';
import type { CoordinateRange } from './vectors/array-loops.ts';
import { gather, type SparseVector } from './vectors/sparse-vector.ts';

/** θ after an execution: its name, and its values where they differ from the parent's. */
export interface ExecutionResult {
  readonly tensors: Cid;
  readonly after: SparseVector;
}

interface DecodedLately {
  readonly blob: Cid;
  readonly author: PeerId;
  readonly decoded: DecodedDelta;
}

/** What the platform provides. */
export interface ExecutorComponents {
  /** SHA-256. */
  readonly hash: (bytes: Uint8Array) => Uint8Array;
  /** In [0, 1), and unknown to other peers: selects the coordinates at which deltas are compared. */
  readonly sampleStart: number;
}

export interface Executor extends Pick<ExecutorComponents, 'hash'> {
  /** Decodes a delta that must come from this author and base. Throws `DeltaError`. */
  decode(blob: Cid, bytes: Uint8Array, author: PeerId, base: Cid): DecodedDelta;
  /** Deltas that were decoded lately, the newest last. */
  lately(): readonly DecodedLately[];
  /** Deltas of others, among those decoded lately, that say nearly the same. */
  alike(blob: Cid, author: PeerId, delta: SparseDelta): readonly Cid[];
  /** Why these bytes are no valid delta of the run, or nothing. */
  problem(bytes: Uint8Array, expected: { author: PeerId; base: Cid; norm: number }): string | undefined;
  /** Throws `EngineError` `unknown-parent`, `missing-blob`, `bad-blob`. */
  execute(head: Head, execution: ExecutionInput, blobs: ReadonlyMap<Cid, Uint8Array>): ExecutionResult;
  /** θ moved on: what was computed from the old one is no longer needed, or wrong. */
  forget(): void;
}

/** A map that forgets its oldest entries beyond a total size. */
class BoundedCache<Value> {
  readonly #entries = new Map<string, { readonly value: Value; readonly size: number }>();
  readonly #sizeMax: number;
  #size = 0;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  values(): readonly Value[] {
    return [...this.#entries.values()].map(({ value }) => value);
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry) {
      this.#entries.delete(key);
      this.#entries.set(key, entry);
    }
    return entry?.value;
  }

  set(key: string, value: Value, size: number): void {
    this.#size += size - (this.#entries.get(key)?.size ?? 0);
    this.#entries.delete(key);
    this.#entries.set(key, { value, size });
    for (const [oldest, entry] of this.#entries) {
      if (this.#size <= this.#sizeMax || oldest === key) break;
      this.#entries.delete(oldest);
      this.#size -= entry.size;
    }
  }
}

interface ExecutedRun extends DeltaRules {
  /** Running statistics, which stay with their peer. */
  readonly averages?: readonly CoordinateRange[];
}

/** Decodes deltas, and keeps them for their next use. */
function createDecoder(run: ExecutedRun, start: number): Pick<Executor, 'decode' | 'lately' | 'alike'> {
  const decodings = new BoundedCache<DecodedLately>(decodedBytesMax);
  const lately = (): readonly DecodedLately[] => decodings.values().slice(-comparedMax);
  return {
    decode(blob, bytes, author, base) {
      const key = `${blob}/${author}/${base}`;
      const known = decodings.get(key);
      if (known) return known.decoded;
      const decoded = readDelta(bytes, run, { author, base });
      const { delta, moments } = decoded;
      const size = delta.indices.byteLength + delta.values.byteLength + moments.byteLength;
      decodings.set(key, { blob, author, decoded }, size);
      return decoded;
    },
    lately,
    alike: (blob, author, delta) =>
      lately()
        .filter((other) => other.author !== author && other.blob !== blob)
        .filter(({ decoded }) => resemblance(delta, decoded.delta, start) >= copyResemblance)
        .map((other) => other.blob),
  };
}

function decodeInputs(
  decode: Executor['decode'],
  execution: ExecutionInput,
  blobs: ReadonlyMap<Cid, Uint8Array>,
): SparseDelta[] {
  return execution.inputs.map(({ author, base, blob }) => {
    const bytes = blobs.get(blob);
    if (!bytes)
      throw new EngineError(
        `Cannot apply the block at height ${execution.height}: blob ${blob} is missing.`,
        {
          code: 'missing-blob',
          blob,
        },
      );
    return decode(blob, bytes, author, base).delta;
  });
}

/** Decodes and executes for one run; keeps what `apply` will need again. */
export function createExecutor(run: ExecutedRun, { hash, sampleStart }: ExecutorComponents): Executor {
  const { decode, lately, alike } = createDecoder(run, sampleStart);
  let results = new BoundedCache<ExecutionResult>(executionsMax);

  function compute(
    head: Head,
    execution: ExecutionInput,
    blobs: ReadonlyMap<Cid, Uint8Array>,
  ): ExecutionResult {
    try {
      const deltas = decodeInputs(decode, execution, blobs);
      return withParametersAfter(head, execution.parent, (theta) => {
        const { tensors, undo } = execute(theta, execution, deltas, {
          aggregation: run.aggregation,
          hash,
        });
        try {
          return { tensors, after: gather(theta, undo.indices) };
        } finally {
          revertUpdate(theta, undo);
        }
      });
    } catch (error) {
      if (error instanceof EngineError || !(error instanceof FactError)) throw error;
      throw new EngineError(
        `Cannot apply the block at height ${execution.height}: ${error.message}`,
        { code: 'bad-blob', height: execution.height },
        { cause: error },
      );
    }
  }

  return {
    hash,
    decode,
    lately,
    alike,
    problem(bytes, expected) {
      try {
        const { delta } = decode(nameBlob(bytes, hash).cid, bytes, expected.author, expected.base);
        const average = run.averages?.find(({ start, end }) =>
          delta.indices.some((index) => index >= start && index < end),
        );
        if (average)
          return `expected no values for the running statistics, which start at index ${average.start}`;
        const norm = deltaNorm(delta);
        return norm === expected.norm ? undefined : `expected norm ${expected.norm}, got ${norm}`;
      } catch (error) {
        if (error instanceof FactError) return error.message;
        throw error;
      }
    },
    execute(head, execution, blobs) {
      const key = JSON.stringify(execution);
      const known = results.get(key);
      if (known) return known;
      const result = compute(head, execution, blobs);
      results.set(key, result, 1);
      return result;
    },
    forget() {
      results = new BoundedCache(executionsMax);
    },
  };
}
