/**
 * Cuts a packed model below its first trained parameter. Engines differentiate and run only the upper part, and get its
 * input from a cache. The lower part computes each sequence alone: in a pass with others it would round differently, and a
 * trial's result would depend on the trials that filled the cache.
 */
import { createHash } from 'node:crypto';
import type { Inputs } from '@murmuration/datasets';
import { inferShapes, type Model, pruneModel, writeModel } from '@murmuration/onnx';
import { createTensor, passesOf } from '@murmuration/training';
import { createIntegerWeights } from '../../../packages/training/src/graph/integer-weights.ts';
import type { PackedModel } from '../../../packages/training/src/graph/packed-model.ts';
import { loadPackedSession } from '../../../packages/training/src/graph/packed-program.ts';
import type { ProgramInit } from '../../../packages/training/src/graph/program.ts';
import type { ActivationCache } from './activation-cache.ts';

interface CachedLayersInit extends ProgramInit {
  readonly packed: PackedModel;
  readonly cache: ActivationCache;
  /** Identifies the frozen weights. */
  readonly weightsId: string;
}

interface Cut {
  /** Of the residual stream between the parts, [tokens, width]. */
  readonly name: string;
  readonly width: number;
  readonly lower: Model;
  readonly upper: Model;
}

/** At the last sum before any trained parameter through which all of the embedding flows. */
function cutOf({ packed: { model }, runModel }: CachedLayersInit): Cut {
  const { nodes, inputs } = model.graph;
  const trained = new Set(runModel.layout.slots.map(({ name }) => name));
  const first = nodes.findIndex((node) => node.inputs.some((name) => trained.has(name)));
  const width = Number(inferShapes(pruneModel(model, ['embedded'])).get('embedded')?.shape?.[1]);
  const sums = nodes.slice(0, first).filter(({ operator }) => operator === 'Add');
  for (const sum of sums.reverse()) {
    const [name = ''] = sum.outputs;
    const stream = { name, type: 'float32', shape: ['tokens', width] } as const;
    const graph = {
      ...model.graph,
      nodes: nodes.filter((node) => node !== sum),
      inputs: [...inputs, stream],
    };
    const upper = pruneModel({ ...model, graph }, ['loss']);
    if (!upper.graph.nodes.some(({ outputs }) => outputs.includes('embedded')))
      return { name, width, upper, lower: pruneModel(model, [name]) };
  }
  throw new Error(
    'Cannot cache activations: the trained layers read the embedding directly. Adapt only upper layers, or run the whole job.',
  );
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
  const { name, width, lower, upper } = cutOf(init);
  const identity = createHash('sha256').update(weightsId).update(writeModel(lower));
  const integers = createIntegerWeights({ ...init, integerBytesMax: Number.POSITIVE_INFINITY });
  const unreadParameters = new Float32Array(runModel.layout.length);
  let session: ReturnType<typeof loadPackedSession> | undefined;

  async function compute(tokens: BigInt64Array): Promise<Float32Array> {
    session ??= loadPackedSession(lower, init, integers);
    const run = await session;
    const values = new Float32Array(tokens.length * width);
    const fetches = { [name]: createTensor('float32', values, [tokens.length, width]) };
    for (const { inputs } of passesOf([{ row: 0, tokens, targets: tokens, counted: tokens.length }], -1, 1))
      await run(unreadParameters, inputs, fetches);
    return values;
  }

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
