/**
 * The frozen A of LoRA for DP-SGD: a random projection of each adapter's input, whitened on the general exchanges. Noise in B then
 * changes general text as little as possible, while inputs that are unlike it are amplified. No private data are read.
 */

import {
  addScaled,
  assert,
  Cholesky,
  createRandom,
  dot,
  type Random,
  type RunConfig,
  type TensorSlot,
  tensorView,
  triangleIn,
  triangleSize,
} from '@murmuration/base';
import { encoderOf, inputsOfSamples, sizeInputs } from '@murmuration/datasets';
import { adaptersOf, createGraphBuilder, int, pruneModel } from '@murmuration/graph';
import { contextIn } from '@murmuration/models';
import { generalSamples } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { whitening } from '../defaults.ts';
import { openFrozenWeights } from '../graph/frozen-weights.ts';
import { createIntegerWeights } from '../graph/integer-weights.ts';
import { type PackedModel, packedModelOf } from '../graph/packed-model.ts';
import { loadPackedSession, loadPackedTraining } from '../graph/packed-program.ts';
import { type Pass, passesOf, sequencesIn } from '../graph/passes.ts';
import type { ProgramInit } from '../graph/program.ts';
import { readRunModel } from '../graph/run-model.ts';
import { createTensor } from '../runtime/load-runtime.ts';

export interface WhiteningInit extends ProgramInit {
  readonly packed: PackedModel;
  readonly tokenizer: Tokenizer;
  readonly context: number;
  readonly seed: string;
  /** Gets the share that is done, and may throw to abort. */
  onProgress(share: number): void;
}

interface Adapter {
  readonly a: TensorSlot;
  readonly b: TensorSlot;
  readonly scale: number;
  /** The inputs that A reads: all, or an evenly spread sample of them. */
  readonly read: readonly number[];
}

type Program = WhiteningInit & { readonly integerBytesMax: number };

/** For each adapter, the lower triangle of Σ x xᵀ over all tokens. */
async function secondMoments(
  adapters: readonly Adapter[],
  passes: Iterable<Pass>,
  init: Program,
): Promise<readonly Float64Array[]> {
  const { packed, runModel } = init;
  const graph = createGraphBuilder('moments', packed.model);
  const squares = adapters.map(({ a, read }) => {
    const input = packed.model.graph.nodes.find(({ inputs }) => inputs[1] === a.name)?.inputs[0] ?? '';
    const x = graph.node('Gather', [input, graph.int64s(read)], { axis: int(1) });
    const [name, shape] = [graph.node('Gemm', [x, x], { transA: int(1) }), [read.length, read.length]];
    graph.output(name, 'float32', shape);
    return [name, createTensor('float32', new Float32Array(read.length ** 2), shape)] as const;
  });
  const model = pruneModel(
    graph.model(),
    squares.map(([name]) => name),
  );
  const run = await loadPackedSession(model, init, createIntegerWeights(init));
  const parameters = new Float32Array(runModel.layout.length);
  const sums = adapters.map(({ read }) => new Float64Array(triangleSize(read.length)));
  for (const { inputs } of passes) {
    await run(parameters, inputs, Object.fromEntries(squares));
    for (const [index, [, { data, dims }]] of squares.entries()) {
      const [size = 0] = dims;
      for (const [at, row] of triangleIn(sums[index] as Float64Array, size).entries())
        addScaled(row, (data as Float32Array).subarray(at * size), 1);
    }
  }
  return sums;
}

/** Writes A = (moments + ridge)⁻¹ R, for random signs R. */
function drawWhitened({ a, read }: Adapter, moments: Float64Array, random: Random, into: Float32Array): void {
  const matrix = triangleIn(moments, read.length);
  const diagonal = Float64Array.from(matrix, (row) => row.at(-1) as number)
    .filter(Boolean)
    .sort();
  const ridge = whitening.ridge * (diagonal[diagonal.length >> 1] ?? 1);
  for (const row of matrix) (row[row.length - 1] as number) += ridge;
  const solver = new Cholesky(matrix);
  const [, rank = 0] = a.shape;
  for (let column = 0; column < rank; column++) {
    const solved = solver.solve(Float64Array.from(read, () => (random.unit() < 0.5 ? -ridge : ridge)));
    for (const [at, row] of read.entries()) into[a.offset + row * rank + column] = solved[at] as number;
  }
}

/** Scales each A, so that noise does the same harm in all adapters, and in any model. The Fisher information measures that. Alpha keeps its effect. */
async function equalize(
  adapters: readonly Adapter[],
  passes: Iterable<Pass>,
  init: Program & { readonly parameters: Float32Array },
): Promise<void> {
  const { runModel, context, parameters } = init;
  const gradient = new Float32Array(parameters.length);
  const sizes = sizeInputs(runModel.inputs, 1, { tokens: [context], targets: [context] });
  const program = { ...init, gradient, sizes, noiseSeed: init.seed, checkpointActivations: false };
  const { runPacked } = await loadPackedTraining(program);
  const traces = new Float64Array(adapters.length);
  let targets = 0;
  for (const { inputs, counted } of passes) {
    await runPacked(inputs, gradient);
    const squares = adapters.map(({ b }) => dot(tensorView(gradient, b), tensorView(gradient, b)));
    addScaled(traces, squares, counted ** 2);
    targets += counted;
  }
  for (const [index, { a, scale }] of adapters.entries()) {
    const factor =
      scale * Math.sqrt((whitening.fisherTrace * targets) / (adapters.length * (traces[index] as number)));
    const values = tensorView(parameters, a);
    values.set(values.map((value) => (Number.isFinite(factor) ? value * factor : 0)));
  }
}

/** Returns θ₀, in which each B is 0. */
export async function whitenedAdapters(given: WhiteningInit): Promise<Float32Array> {
  const init = { ...given, freesMemory: true, integerBytesMax: Number.POSITIVE_INFINITY };
  const { runModel, packed, onProgress } = init;
  const slotOf = (name: string) => runModel.layout.slots.find((slot) => slot.name === name) as TensorSlot;
  const adapters = adaptersOf(runModel.model).map(({ a, b, scale }) => {
    const [inputs = 0] = slotOf(a).shape;
    const length = Math.min(inputs, whitening.inputsMax);
    const read = Array.from({ length }, (_, at) => Math.floor((at * inputs) / length));
    return { a: slotOf(a), b: slotOf(b), scale, read };
  });
  const samples = inputsOfSamples(generalSamples(encoderOf(init)), packed.ignored);
  const passes = [...passesOf(sequencesIn(samples, packed.ignored), packed.ignored, packed.tokensMax)];
  const measured = passes.filter((_, at) => at % whitening.measuredEvery === 0);
  let done = 0;
  function* reporting<Item>(items: readonly Item[]): Generator<Item> {
    for (const item of items) {
      yield item;
      onProgress(++done / (passes.length + adapters.length + measured.length));
    }
  }
  const moments = await secondMoments(adapters, reporting(passes), init);
  const [parameters, random] = [new Float32Array(runModel.layout.length), createRandom(init.seed)];
  for (const [index, adapter] of reporting([...adapters.entries()]))
    drawWhitened(adapter, moments[index] as Float64Array, random, parameters);
  await equalize(adapters, reporting(measured), { ...init, parameters });
  return parameters;
}

/** The same for a run that is drafted, with its graph and the blob of its frozen weights. */
export function whitenedParameters(
  {
    run,
    graph,
    frozen,
  }: { readonly run: RunConfig; readonly graph: Uint8Array; readonly frozen: Uint8Array },
  init: Pick<WhiteningInit, 'tokenizer' | 'threads' | 'seed' | 'onProgress'>,
): Promise<Float32Array> {
  const runModel = readRunModel(graph, run);
  const context = Math.min(whitening.context, contextIn(runModel.model) ?? Infinity);
  const packed = packedModelOf(runModel, context);
  assert(packed, 'a checkpoint has a packed model');
  return whitenedAdapters({
    ...init,
    runModel,
    packed,
    context,
    frozen: openFrozenWeights(runModel.model, frozen),
  });
}
