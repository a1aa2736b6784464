/**
 * An encoder with its classification head as nodes, without dropout. Activations are [batch·tokens, width], as in a
 * decoder's graph, so that every weight meets them in one Gemm.
 */
import {
  createGraphBuilder,
  type GraphBuilder,
  int,
  ints,
  type Model,
  withRunnableOpset,
} from '@murmuration/graph';
import type { Checkpoint } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';
import type { WeightedGraph } from '../graphs/activations.ts';
import { cast, constantNode, layerNorm, linear, reshaped } from '../graphs/nodes.ts';
import { hidden, sizeOf } from '../graphs/span.ts';
import { createWeights, type Weights } from '../graphs/weights.ts';
import { type Encoder, encoderOf } from './encoder.ts';

interface EncoderGraph extends WeightedGraph {
  readonly encoder: Encoder;
  /** Sizes of the input, each a list of one integer. */
  readonly batch: string;
  readonly length: string;
}

/** Reference: `create_position_ids_from_input_ids` of `transformers`. */
function positionsAfterPadding({ graph, encoder: { padding } }: EncoderGraph, ids: string): string {
  const isToken = graph.node('Not', [graph.node('Equal', [ids, graph.int64(padding)])]);
  const ones = cast(graph, isToken, 'int64');
  const counts = graph.node('Mul', [graph.node('CumSum', [ones, graph.int64(1)]), ones]);
  return graph.node('Add', [counts, graph.int64(padding)]);
}

function embedded(building: EncoderGraph, ids: string): string {
  const { graph, weights, encoder, length } = building;
  const { family, width } = encoder;
  const name = `${family.root}embeddings`;
  const table = (kind: string, rows: number): string =>
    weights.take(`${name}.${kind}_embeddings.weight`, [rows, width]);
  const words = graph.node('Gather', [table('word', encoder.vocabulary), ids]);
  // Type 0 for every token. With a constant index, constant folding would remove the table from the model.
  const types = (): string =>
    graph.node('Gather', [table('token_type', encoder.tokenTypes), graph.node('Mul', [ids, graph.int64(0)])]);
  const typed = family.hasTokenTypes ? graph.node('Add', [words, types()]) : words;
  const positionTable = table('position', encoder.positions);
  const positions = family.positionsFollowPadding
    ? graph.node('Gather', [positionTable, positionsAfterPadding(building, ids)])
    : graph.node('Slice', [positionTable, graph.int64s([0]), length, graph.int64s([0])]);
  const rows = graph.node('Reshape', [graph.node('Add', [typed, positions]), graph.int64s([-1, width])]);
  return layerNorm(building, rows, `${name}.LayerNorm`, encoder);
}

/** What is added to attention scores, [batch, 1, 1, tokens]. */
function scoreBias({ graph, constant }: EncoderGraph, mask: string): string {
  const isPadding = graph.node('Sub', [constant(1), cast(graph, mask)]);
  return graph.node('Unsqueeze', [graph.node('Mul', [isPadding, constant(hidden)]), graph.int64s([1, 2])]);
}

/** The row of each text's first token, [batch, width]. */
function firstRows({ graph, encoder: { width }, batch, length }: EncoderGraph, x: string): string {
  const texts = reshaped(graph, x, [batch, length, graph.int64s([width])]);
  const first = graph.node('Slice', [texts, graph.int64s([0]), graph.int64s([1]), graph.int64s([1])]);
  return graph.node('Reshape', [first, graph.int64s([-1, width])]);
}

/** The head reads the first token only, so the last layer computes no other rows. */
function layer(building: EncoderGraph, x: string, bias: string, index: number): string {
  const { graph, encoder, constant, batch, length } = building;
  const { family, width, innerWidth, heads } = encoder;
  const names = family.layer;
  const prefix = `${family.root}${family.layers}.${index}.`;
  const [own, ownLength] =
    index === encoder.layers - 1 ? [firstRows(building, x), graph.int64s([1])] : [x, length];
  const byHead = (rows: string, count: string, name: string, perm: readonly number[]): string => {
    const projected = linear(building, rows, prefix + name, width, width);
    const split = reshaped(graph, projected, [batch, count, graph.int64s([heads, width / heads])]);
    return graph.node('Transpose', [split], { perm: ints(perm) });
  };
  const query = byHead(own, ownLength, names.query, [0, 2, 1, 3]);
  const product = graph.node('MatMul', [query, byHead(x, length, names.key, [0, 2, 3, 1])]);
  const scores = graph.node('Add', [graph.node('Mul', [product, constant((width / heads) ** -0.5)]), bias]);
  const shares = graph.node('Softmax', [scores], { axis: int(-1) });
  const mixed = graph.node('MatMul', [shares, byHead(x, length, names.value, [0, 2, 1, 3])]);
  const together = graph.node('Transpose', [mixed], { perm: ints([0, 2, 1, 3]) });
  const flat = graph.node('Reshape', [together, graph.int64s([-1, width])]);
  const attended = graph.node('Add', [linear(building, flat, prefix + names.mixed, width, width), own]);
  const middle = layerNorm(building, attended, prefix + names.attentionNorm, encoder);
  const up = linear(building, middle, prefix + names.up, width, innerWidth);
  const down = linear(
    building,
    encoder.activation(building, up, prefix),
    prefix + names.down,
    innerWidth,
    width,
  );
  return layerNorm(building, graph.node('Add', [down, middle]), prefix + names.outputNorm, encoder);
}

/**
 * The graph of a checkpoint from `classifierOf`: `input_ids` and `attention_mask` (int64 [batch, tokens]) → `logits`
 * [batch, classes]. Throws `CheckpointError` for missing, misshapen and unknown weights.
 */
export function buildClassifier(checkpoint: Checkpoint): Model {
  const encoder = encoderOf(checkpoint.config);
  const { family, width } = encoder;
  const graph = createGraphBuilder(String(checkpoint.config.model_type));
  const weights = createWeights(checkpoint, graph);
  const ids = graph.input('input_ids', 'int64', ['batch', 'tokens']);
  const mask = graph.input('attention_mask', 'int64', ['batch', 'tokens']);
  const building: EncoderGraph = {
    graph,
    weights,
    encoder,
    batch: sizeOf(graph, ids, 0, 'batch'),
    length: sizeOf(graph, ids, 1, 'length'),
    constant: (values) => constantNode(graph, values),
  };
  const bias = scoreBias(building, mask);
  let x = embedded(building, ids);
  for (let index = 0; index < encoder.layers; index++) x = layer(building, x, bias, index);
  const pooled = graph.node(family.head.activation, [linear(building, x, family.head.hidden, width, width)]);
  const [classes = 0] = weights.shapeOf(`${family.head.output}.weight`);
  const logits = linear(building, pooled, family.head.output, width, classes);
  graph.output(graph.node('Identity', [logits], {}, 'logits'), 'float32', ['batch', classes]);
  return finishedModel(graph, weights);
}

/** Throws `CheckpointError` for a weight that the graph has not taken. */
export function finishedModel(graph: GraphBuilder, weights: Weights): Model {
  const [unknown] = weights.left();
  if (unknown === undefined) return withRunnableOpset(graph.model());
  throw new CheckpointError(
    `The model has a weight ${unknown} that its architecture does not use. ` +
      'Check that the weights and config.json belong to the same model.',
    { code: 'unknown-architecture', name: unknown },
  );
}
