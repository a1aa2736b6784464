import { createGraphBuilder, type Model, type Tensor, withRunnableOpset } from '@murmuration/graph';
import type { Checkpoint } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';
import type { Layer } from './architecture.ts';
import { attention, capped } from './attention.ts';
import { continuedTexts } from './continued-texts.ts';
import { gatedConvolution } from './convolution.ts';
import type { Decoder } from './decoder.ts';
import { createDecoderGraph, type DecoderGraph } from './decoder-graph.ts';
import { keptTexts } from './kept-texts.ts';
import { layerEmbeddings, withLayerEmbedding } from './layer-embeddings.ts';
import { linearAttention } from './linear-attention.ts';
import { plainMatrices, withAdapters, withPartAsInputs } from './matrices.ts';
import { nibbleMatrices } from './nibble-matrices.ts';
import { listed } from './nodes.ts';
import { packedTexts, prefixedText } from './packed-texts.ts';
import { perceptron } from './perceptron.ts';
import { rotatedMatrices } from './rotated-matrices.ts';
import type { Span, SpanInit } from './span.ts';
import { createWeights, type Weights } from './weights.ts';
import { wholeTexts } from './whole-texts.ts';

/** The names of the embedding and the head, as this file has them. */
export function bordersOf(
  { architecture, isTied }: Decoder,
  weights: Pick<Weights, 'has'>,
  { config }: Checkpoint,
): Readonly<Record<'root' | 'table' | 'head', string>> {
  const { roots, embedding, heads } = architecture.weights;
  const root = roots.find((each) => weights.has(`${each}${embedding}.weight`)) ?? roots[0] ?? '';
  const table = `${root}${embedding}.weight`;
  const own = heads.map((head) => `${head}.weight`).find(weights.has);
  // A model with a vision tower may tie its head outside the decoder's settings.
  if (isTied === false && own === undefined && config.tie_word_embeddings !== true)
    throw new CheckpointError(
      `The model has no weight ${heads[0]}.weight. Check that the weights and config.json belong to the same model.`,
      {
        code: 'bad-checkpoint',
        name: `${heads[0]}.weight`,
      },
    );
  return { root, table, head: isTied ? table : (own ?? table) };
}

/** A weight that the graph has no place for tells that the model is another than its settings say. */
function checkLeft({ architecture, layers }: Decoder, weights: Weights): void {
  const { heads, beside } = architecture.weights;
  const left = weights.left().filter((name) => !heads.includes(name.replace(/\.weight$/, '')));
  // Layers that reuse keys and values may have weights for their own, which `transformers` ignores.
  const isSpare = (name: string): boolean =>
    layers[Number(/\.(\d+)\.self_attn\.[kv]_(proj|norm)\./.exec(name)?.[1])]?.keysFrom !== undefined;
  const strange = left.find((name) => !beside?.test(name) && !isSpare(name));
  if (strange !== undefined)
    throw new CheckpointError(
      `The weight ${strange} is not part of the architecture in config.json. Choose a model without such additions.`,
      {
        code: 'unknown-architecture',
        name: strange,
      },
    );
}

/** The stream after one layer: both of its blocks add to it. The last perceptron reads only the tokens that predict. */
function withLayer(
  whole: DecoderGraph,
  stream: string,
  name: string,
  index: number,
  embedding: string | undefined,
): string {
  const { taps, linear, sizes } = whole.decoder.layers[index] as Layer;
  const building = { ...whole, decoder: { ...whole.decoder, ...sizes } };
  const { graph, decoder, weights, norm, times } = building;
  const { width, architecture, isParallel, multipliers } = decoder;
  const normed = (x: string, own: string | undefined): string =>
    norm(x, own === undefined ? undefined : `${name}${own}`, width);
  const { before, after } = architecture.weights.attention;
  const mix = linear ? linearAttention : taps === undefined ? attention : gatedConvolution;
  const attended = normed(mix(building, normed(stream, before), name, index), after);
  const predicting = index === decoder.layers.length - 1 ? building.span.predicting : undefined;
  const wanted = (x: string): string => (predicting ? graph.node('Gather', [x, predicting]) : x);
  const between = wanted(graph.node('Add', [stream, times(attended, multipliers?.residual)]));
  const { perceptron: names, layerScalar } = architecture.weights;
  const read = normed(isParallel ? wanted(stream) : between, names.before);
  const added = normed(perceptron(building, read, name), names.after);
  const sum = graph.node('Add', [between, times(added, multipliers?.residual)]);
  const output = embedding ? withLayerEmbedding(building, sum, wanted(embedding), name) : sum;
  return layerScalar ? graph.node('Mul', [output, weights.take(`${name}${layerScalar}`, [1])]) : output;
}

/** The tokens' vectors [batch·context, width], with their positions where these are learned. */
function embedded(building: DecoderGraph, table: string, positions: string | undefined): string {
  const { graph, decoder, weights, matrices, span, times } = building;
  const { width, architecture, multipliers } = decoder;
  const rows = matrices.rows(table, [weights.shapeOf(table)[0] ?? 0, width], span.tokens);
  const scaled = times(rows, architecture.scalesEmbedding ? Math.sqrt(width) : multipliers?.embedding);
  const placed = (name: string): string => {
    const places = weights.take(name, [weights.shapeOf(name)[0] ?? 0, width]);
    return graph.node('Add', [scaled, span.positionsIn(places)]);
  };
  const sum = positions === undefined ? scaled : placed(positions);
  return graph.node('Reshape', [sum, graph.int64s([-1, width])], {}, 'embedded');
}

const spans: Readonly<
  Record<Extract<DecoderUse['texts'], string>, (init: SpanInit, decoder: Decoder) => Span>
> = {
  whole: wholeTexts,
  continued: continuedTexts,
  kept: keptTexts,
};

/** What the graph of a decoder is for. */
export interface DecoderUse {
  /**
   * `whole`: texts of one length. The others go on, and what was read of them before is not read again: `continued` as
   * programs around `transformers` know it, `kept` in buffers of the caller, with logits for as many last tokens as the
   * input `predictions` says. `packed`: sequences of up to so many tokens in one row.
   */
  readonly texts:
    | 'whole'
    | 'continued'
    | 'kept'
    | { readonly packed: number; readonly hasPrefix?: boolean | undefined };
  /** Bits of each value in matrices; 32 unless given. With 4, those that are not stored so have 8. */
  readonly bits?: 4 | 8 | 32;
  /** Gets each weight as soon as it is made, and returns the initializer that stands for it. */
  readonly put?: ((weight: Tensor) => Tensor) | undefined;
}

const matricesOf = { 4: nibbleMatrices, 8: rotatedMatrices, 32: plainMatrices } as const;

/** The last rows of each text, by the input `predictions` (int64 [1]): [batch·tokens, width] → [batch·predictions, width]. */
function countedRows({ graph, byText, decoder, span }: DecoderGraph, x: string): string {
  const from = graph.node('Sub', [span.length, graph.input('predictions', 'int64', [1])]);
  const rows = graph.node('Slice', [byText(x, [decoder.width]), from, span.length, graph.int64s([1])]);
  return graph.node('Reshape', [rows, graph.int64s([-1, decoder.width])], {}, 'last');
}

/** The rows that get logits, the way back to [batch, rows, vocabulary], and how many rows a text has then. */
function predictionOf(
  building: DecoderGraph,
  texts: DecoderUse['texts'],
  vocabulary: number,
): { rows(x: string): string; byText(scores: string): string; readonly count?: string } {
  const { graph, span } = building;
  if (texts === 'kept') {
    const shape = (): string => listed(graph, [span.batch, graph.int64s([-1, vocabulary])]);
    return {
      rows: (x) => countedRows(building, x),
      byText: (scores) => graph.node('Reshape', [scores, shape()]),
      count: 'predictions',
    };
  }
  const unsqueezed = (scores: string): string => graph.node('Unsqueeze', [scores, graph.int64s([0])]);
  if (span.predicting) return { rows: (x) => x, byText: unsqueezed, count: 'predictions' };
  return { rows: (x) => x, byText: (scores) => building.byText(scores, [vocabulary]) };
}

/**
 * The graph of a decoder with a checkpoint's weights. Throws `CheckpointError`: `bad-checkpoint` for weights that are
 * not there or have other shapes, `unknown-architecture` for ones that the decoder does not have.
 */
export function buildDecoder(
  checkpoint: Checkpoint,
  decoder: Decoder,
  { texts, bits = 32, put = (weight) => weight }: DecoderUse,
): Model {
  const graph = createGraphBuilder('decoder');
  const storing = { ...graph, initializer: (weight: Tensor) => graph.initializer(put(weight)) };
  const weights = createWeights(checkpoint, storing);
  const { width, architecture, layers, logitMax } = decoder;
  const { positions, layers: layersName, norm } = architecture.weights;
  const stored = matricesOf[bits]({ graph: storing, weights });
  const own = texts === 'kept' ? withPartAsInputs(stored, { graph, weights }) : stored;
  const matrices = withAdapters(own, graph, checkpoint.adapters, texts === 'kept');
  const building = createDecoderGraph({
    graph,
    weights,
    matrices,
    decoder,
    span: (init) =>
      typeof texts === 'string'
        ? spans[texts](init, decoder)
        : (texts.hasPrefix ? prefixedText : packedTexts)(init, texts.packed, decoder),
  });
  const { root, table, head } = bordersOf(decoder, weights, checkpoint);
  const vocabulary = weights.shapeOf(table)[0] ?? 0;
  const first = embedded(building, table, positions && `${root}${positions}.weight`);
  const embeddings = layerEmbeddings(building, first, root, vocabulary);
  const last = layers.reduce(
    (stream, _, index) =>
      withLayer(building, stream, `${root}${layersName}.${index}.`, index, embeddings[index]),
    first,
  );
  const prediction = predictionOf(building, texts, vocabulary);
  const read = prediction.rows(last);
  const normed = building.times(building.norm(read, `${root}${norm}`, width), decoder.multipliers?.logits);
  const scores = matrices.product(normed, head, { from: width, to: vocabulary, inputsFirst: false }, {});
  const byToken = prediction.byText(scores);
  const logits = logitMax === undefined ? byToken : capped(building, byToken, logitMax);
  const [rows = 'batch', columns = 'context'] = graph.graph().inputs[0]?.shape ?? [];
  graph.output(graph.node('Identity', [logits], {}, 'logits'), 'float32', [
    rows,
    prediction.count ?? columns,
    vocabulary,
  ]);
  checkLeft(decoder, weights);
  const model = graph.model();
  const outputs = model.graph.outputs.toSorted(
    (a, b) => Number(b.name === 'logits') - Number(a.name === 'logits'),
  );
  return withRunnableOpset({ ...model, graph: { ...model.graph, outputs } });
}
