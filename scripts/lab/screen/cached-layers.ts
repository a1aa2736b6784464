/**
 * Cuts a packed model below its first trained parameter. Engines differentiate and run only the upper part, and get its
 * input from a cache. The lower part computes each sequence alone: in a pass with others it would round differently, and a
 * trial's result would depend on the trials that filled the cache.
 */
import { createHash } from 'node:crypto';
import type { Inputs } from '@murmuration/datasets';
import { writeModel } from '@murmuration/graph';
import { passesOf } from '@murmuration/training';
import { createIntegerWeights } from '../../../packages/training/src/graph/integer-weights.ts';
import { cutOf, loadLowerLayers } from '../../../packages/training/src/graph/lower-layers.ts';
import type { PackedModel } from '../../../packages/training/src/graph/packed-model.ts';
import type { Pass } from '../../../packages/training/src/graph/passes.ts';
import type { ProgramInit } from '../../../packages/training/src/graph/program.ts';
import type { ActivationCache } from './activation-cache.ts';

interface CachedLayersInit extends ProgramInit {
  readonly packed: PackedModel;
  readonly cache: ActivationCache;
  /** Identifies the frozen weights. */
  readonly weightsId: string;
}

/** For each leaf of a pass's prefix tree, the rows from the root to it. A pass lists its tokens depth first. */
function* branchesOf(positions: BigInt64Array): Generator<readonly number[]> {
  const rows: number[] = [];
  for (const [row, position] of positions.entries()) {
    rows.length = Number(position);
    rows.push(row);
    if (positions[row + 1] !== position + 1n) yield rows;
  }
}

/** The lower part is loaded when the cache first lacks a sequence. */
export function withCachedLayers(init: CachedLayersInit): PackedModel {
  const { packed, runModel, cache, weightsId } = init;
  const cut = cutOf(packed.model, runModel);
  if (!cut)
    throw new Error(
      'Cannot cache activations: the trained layers read the embedding directly. Adapt only upper layers, or run the whole job.',
    );
  const { name, width, lower, upper } = cut;
  const identity = createHash('sha256').update(weightsId).update(writeModel(lower));
  const integers = createIntegerWeights({ ...init, integerBytesMax: Number.POSITIVE_INFINITY });
  let session: ReturnType<typeof loadLowerLayers> | undefined;

  const compute = async (tokens: BigInt64Array): Promise<Float32Array> => {
    session ??= loadLowerLayers(cut, init, integers);
    const [pass] = passesOf([{ row: 0, tokens, targets: tokens, counted: tokens.length }], -1, 1);
    return (await session)((pass as Pass).inputs);
  };

  async function activationsOf(pass: Inputs): Promise<Inputs> {
    const all = pass.tokens?.data as BigInt64Array;
    const data = new Float32Array(all.length * width);
    for (const rows of branchesOf(pass.positions?.data as BigInt64Array)) {
      const tokens = BigInt64Array.from(rows, (row) => all[row] as bigint);
      const values = await cache.get(identity.copy().update(tokens).digest('hex'), () => compute(tokens));
      for (const [at, row] of rows.entries())
        data.set(values.subarray(at * width, (at + 1) * width), row * width);
    }
    return { [name]: { type: 'float32', shape: [all.length, width], data } };
  }

  return { ...packed, model: upper, activationsOf };
}
