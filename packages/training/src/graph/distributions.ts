/** A packed model's whole next-token distributions: to read them, and to train towards them. */
import { createGraphBuilder, int, type Model, pruneModel } from '@murmuration/graph';
import { createTensor } from '../runtime/load-runtime.ts';
import type { IntegerWeights } from './integer-weights.ts';
import type { PackedModel } from './packed-model.ts';
import { loadPackedSession } from './packed-program.ts';
import type { Pass } from './passes.ts';
import type { ProgramInit } from './program.ts';

export function withoutLoss({ model }: PackedModel): Model {
  const { graph, ...rest } = pruneModel(model, ['logits']);
  return { ...rest, graph: { ...graph, outputs: [] } };
}

/** Its `loss` is the summed cross-entropy against the input `teacher`, whose gradient is that of the KL divergence. */
export function distillationModel(packed: PackedModel): Model {
  const graph = createGraphBuilder('distillation', withoutLoss(packed));
  const teacher = graph.input('teacher', 'float32', [1, 'predictions', packed.vocabulary]);
  const terms = graph.node('Mul', [graph.node('LogSoftmax', ['logits'], { axis: int(-1) }), teacher]);
  graph.output(
    graph.node('Neg', [graph.node('ReduceSum', [terms], { keepdims: int(0) })], {}, 'loss'),
    'float32',
    [],
  );
  return graph.model();
}

/** The probabilities of all tokens, in a row for each target of the pass. They are valid until the next call. */
export type Predict = (parameters: Float32Array, pass: Pass) => Promise<Float32Array>;

export async function createPredictor(
  packed: PackedModel,
  init: ProgramInit,
  integers?: IntegerWeights,
): Promise<Predict> {
  const { vocabulary } = packed;
  const graph = createGraphBuilder('prediction', withoutLoss(packed));
  graph.output(graph.node('Softmax', ['logits'], { axis: int(-1) }, 'distribution'), 'float32', [
    1,
    'predictions',
    vocabulary,
  ]);
  const run = await loadPackedSession(graph.model(), init, integers);
  let buffer = new Float32Array();
  return async (parameters, { inputs, counted }) => {
    if (buffer.length < counted * vocabulary) buffer = new Float32Array(counted * vocabulary);
    const values = buffer.subarray(0, counted * vocabulary);
    await run(parameters, inputs, {
      distribution: createTensor('float32', values, [1, counted, vocabulary]),
    });
    return values;
  };
}
