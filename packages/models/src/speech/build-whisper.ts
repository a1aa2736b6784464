/**
 * Whisper as nodes, without dropout. Activations are [batch·length, width], so that every weight meets them in one Gemm.
 *
 * The encoder takes `audio` [batch, 320·rows] and `spans` [batch, rows]: how many of the window's 1,500 positions each row
 * stands for. With 1,500 ones that is Whisper itself. After a short clip, a few silent rows can stand for all others: each
 * has the last position of its span, and attention weighs it by the span. A span of 0 is padding.
 */
import { windowPositions, windowTokens } from '@murmuration/base';
import { createGraphBuilder, int, ints, type Model, withRunnableOpset } from '@murmuration/graph';
import type { Checkpoint } from '../checkpoint.ts';
import { finishedModel } from '../encoders/build-classifier.ts';
import type { WeightedGraph } from '../graphs/activations.ts';
import { cast, constantNode, layerNorm, linear, reshaped } from '../graphs/nodes.ts';
import { hidden, sizeOf } from '../graphs/span.ts';
import { createWeights } from '../graphs/weights.ts';
import { rememberedIn, remembering } from '../remembered.ts';
import { logMel } from './log-mel.ts';
import { isSpeechModel, type Stack, type Whisper, whisperOf } from './whisper.ts';

interface WhisperGraph extends WeightedGraph, Whisper {}

/** Activations, and their sizes as lists of one integer. */
interface Rows {
  readonly x: string;
  readonly batch: string;
  readonly length: string;
}

/** What a layer attends to: keys [batch, heads, head width, length], values [batch, heads, length, head width]. */
interface Memory {
  readonly keys: string;
  readonly values: string;
  /** Added to the scores. */
  readonly bias?: string;
}

function begin(checkpoint: Checkpoint): WhisperGraph {
  const graph = createGraphBuilder('whisper');
  return {
    ...whisperOf(checkpoint.config),
    graph,
    weights: createWeights(checkpoint, graph),
    constant: (value) => constantNode(graph, value),
  };
}

const norm = (building: WhisperGraph, x: string, name: string): string =>
  layerNorm(building, x, name, { width: building.width, epsilon: 1e-5 });

function byHead({ graph, width }: WhisperGraph, rows: Rows, { heads }: Stack, perm = [0, 2, 1, 3]): string {
  const split = reshaped(graph, rows.x, [rows.batch, rows.length, graph.int64s([heads, width / heads])]);
  return graph.node('Transpose', [split], { perm: ints(perm) });
}

function memoryOf(building: WhisperGraph, rows: Rows, name: string, stack: Stack): Memory {
  const { graph, weights, width } = building;
  const keyWeight = weights.take(`${name}.k_proj.weight`, [width, width]);
  const keys = graph.node('Gemm', [rows.x, keyWeight], { transB: int(1) }, `${name}.k_proj`);
  const values = linear(building, rows.x, `${name}.v_proj`, width, width);
  return {
    keys: byHead(building, { ...rows, x: keys }, stack, [0, 2, 3, 1]),
    values: byHead(building, { ...rows, x: values }, stack),
  };
}

/** `remember` gets the normalized rows. */
function attended(
  building: WhisperGraph,
  rows: Rows,
  name: string,
  stack: Stack,
  remember: (normalized: Rows) => Memory,
): Rows {
  const { graph, width, constant } = building;
  const x = norm(building, rows.x, `${name}_layer_norm`);
  const { keys, values, bias } = remember({ ...rows, x });
  const projected = linear(building, x, `${name}.q_proj`, width, width);
  const query = graph.node('Mul', [projected, constant((width / stack.heads) ** -0.5)]);
  const scores = graph.node('MatMul', [byHead(building, { ...rows, x: query }, stack), keys]);
  const shares = graph.node('Softmax', [bias ? graph.node('Add', [scores, bias]) : scores], {
    axis: int(-1),
  });
  const mixed = graph.node('Transpose', [graph.node('MatMul', [shares, values])], {
    perm: ints([0, 2, 1, 3]),
  });
  const flat = graph.node('Reshape', [mixed, graph.int64s([-1, width])]);
  return {
    ...rows,
    x: graph.node('Add', [linear(building, flat, `${name}.out_proj`, width, width), rows.x]),
  };
}

function fedForward(building: WhisperGraph, rows: Rows, layer: string, { innerWidth }: Stack): Rows {
  const { graph, width, activation } = building;
  const x = norm(building, rows.x, `${layer}.final_layer_norm`);
  const inner = activation(building, linear(building, x, `${layer}.fc1`, width, innerWidth), layer);
  return {
    ...rows,
    x: graph.node('Add', [linear(building, inner, `${layer}.fc2`, innerWidth, width), rows.x]),
  };
}

/** Declares the inputs `audio` and `spans`. Returns what each layer of the decoder attends to. */
function encode(building: WhisperGraph): readonly Memory[] {
  const { graph, weights, constant, width, melBins, encoder, decoder } = building;
  const audio = graph.input('audio', 'float32', ['batch', 'samples']);
  const spans = graph.input('spans', 'int64', ['batch', 'rows']);
  const convolved = (x: string, channels: number, stride: number): string => {
    const name = `model.encoder.conv${stride}`;
    const kernel = [
      weights.take(`${name}.weight`, [width, channels, 3]),
      weights.take(`${name}.bias`, [width]),
    ];
    return graph.node('Gelu', [
      graph.node('Conv', [x, ...kernel], { strides: ints([stride]), pads: ints([1, 1]) }),
    ]);
  };
  const stem = convolved(convolved(logMel(graph, audio, melBins), melBins, 1), width, 2);
  const positions = graph.node('Sub', [graph.node('CumSum', [spans, graph.int64(1)]), graph.int64(1)]);
  const table = weights.take('model.encoder.embed_positions.weight', [windowPositions, width]);
  const placed = graph.node('Add', [
    graph.node('Transpose', [stem], { perm: ints([0, 2, 1]) }),
    graph.node('Gather', [table, positions]),
  ]);
  const counts = graph.node('Max', [cast(graph, spans), constant(1e-20)]);
  const bias = graph.node('Unsqueeze', [graph.node('Log', [counts]), graph.int64s([1, 2])]);
  let rows: Rows = {
    x: graph.node('Reshape', [placed, graph.int64s([-1, width])]),
    batch: sizeOf(graph, spans, 0, 'encoder.batch'),
    length: sizeOf(graph, spans, 1, 'encoder.length'),
  };
  for (let index = 0; index < encoder.layers; index++) {
    const layer = `model.encoder.layers.${index}`;
    const remember = (own: Rows): Memory => ({
      ...memoryOf(building, own, `${layer}.self_attn`, encoder),
      bias,
    });
    rows = fedForward(
      building,
      attended(building, rows, `${layer}.self_attn`, encoder, remember),
      layer,
      encoder,
    );
  }
  const heard = { ...rows, x: norm(building, rows.x, 'model.encoder.layer_norm') };
  return Array.from({ length: decoder.layers }, (_, index) => ({
    ...memoryOf(building, heard, `model.decoder.layers.${index}.encoder_attn`, decoder),
    bias,
  }));
}

/** The tokens that the decoder has read before. */
interface Past {
  readonly length: string;
  extend(layer: number, memory: Memory): Memory;
}

/** Declares the input `tokens`, and the output `logits`: of all tokens, or with a past, of the last one. */
function decode(building: WhisperGraph, heard: readonly Memory[], past?: Past): void {
  const { graph, weights, constant, width, vocabulary, decoder } = building;
  const tokens = graph.input('tokens', 'int64', ['batch', 'tokens']);
  const [batch, length] = [sizeOf(graph, tokens, 0, 'batch'), sizeOf(graph, tokens, 1, 'length')];
  const range = (from: string, to: string): string => graph.node('Range', [from, to, graph.int64(1)]);
  const total = graph.node('Squeeze', [past ? graph.node('Add', [past.length, length]) : length]);
  const positions = range(past ? graph.node('Squeeze', [past.length]) : graph.int64(0), total);
  const column = graph.node('Unsqueeze', [positions, graph.int64s([1])]);
  const isLater = graph.node('Greater', [range(graph.int64(0), total), column]);
  const bias = graph.node('Where', [isLater, constant(hidden), constant(0)]);
  const embedding = weights.take('model.decoder.embed_tokens.weight', [vocabulary, width]);
  const table = weights.take('model.decoder.embed_positions.weight', [windowTokens, width]);
  const placed = graph.node('Add', [
    graph.node('Gather', [embedding, tokens]),
    graph.node('Gather', [table, positions]),
  ]);
  let rows: Rows = { x: graph.node('Reshape', [placed, graph.int64s([-1, width])]), batch, length };
  for (const [index, memory] of heard.entries()) {
    const layer = `model.decoder.layers.${index}`;
    rows = attended(building, rows, `${layer}.self_attn`, decoder, (normalized) => {
      const own = memoryOf(building, normalized, `${layer}.self_attn`, decoder);
      return { ...(past?.extend(index, own) ?? own), bias };
    });
    rows = attended(building, rows, `${layer}.encoder_attn`, decoder, () => memory);
    rows = fedForward(building, rows, layer, decoder);
  }
  const wanted = past ? graph.node('Gather', [rows.x, graph.int64s([-1])]) : rows.x;
  const last = norm(building, wanted, 'model.decoder.layer_norm');
  const flat = graph.node('Gemm', [last, embedding], { transB: int(1) }, 'proj_out');
  const logits = past ? flat : reshaped(graph, flat, [batch, length, graph.int64s([vocabulary])]);
  const shape = past ? [1, vocabulary] : ['batch', 'tokens', vocabulary];
  graph.output(graph.node('Identity', [logits], {}, 'logits'), 'float32', shape);
}

/**
 * From `audio`, `spans` and `tokens` to `logits` [batch, tokens, vocabulary]. Throws `CheckpointError` for missing, misshapen
 * and unknown weights.
 */
export function speechGraphOf(given: Checkpoint): Model {
  // The output layer is the embedding, and some files have it twice.
  const checkpoint = {
    ...given,
    tensors: new Map([...given.tensors].filter(([name]) => name !== 'proj_out.weight')),
  };
  const building = begin(checkpoint);
  decode(building, encode(building));
  return remembering(finishedModel(building.graph, building.weights), checkpoint);
}

export const isSpeechGraph = (model: Model): boolean => isSpeechModel(rememberedIn(model)?.config ?? {});

/**
 * The same for one window, token by token. The encoder's outputs, `heard.LAYER.keys` and `.values`, are inputs of the decoder.
 * Its outputs `present.LAYER.keys` and `.values` are its next `past.LAYER.keys` and `.values`, whose length begins at 0.
 */
export function transcribingGraphsOf(checkpoint: Checkpoint): Readonly<Record<'encoder' | 'decoder', Model>> {
  const [listening, writing] = [begin(checkpoint), begin(checkpoint)];
  const { graph, width, decoder } = writing;
  const give = ({ graph }: WhisperGraph, name: string, memory: Memory): void => {
    for (const part of ['keys', 'values'] as const)
      graph.output(graph.node('Identity', [memory[part]], {}, `${name}.${part}`), 'float32');
  };
  const take = (name: string, length: string): Memory => ({
    keys: graph.input(`${name}.keys`, 'float32', [1, decoder.heads, width / decoder.heads, length]),
    values: graph.input(`${name}.values`, 'float32', [1, decoder.heads, length, width / decoder.heads]),
  });
  const heard = encode(listening).map((memory, layer) => {
    give(listening, `heard.${layer}`, memory);
    return take(`heard.${layer}`, 'rows');
  });
  const earlier = heard.map((_, layer) => take(`past.${layer}`, 'past'));
  decode(writing, heard, {
    length: sizeOf(graph, 'past.0.values', 2, 'past.length'),
    extend(layer, own) {
      const joined = (part: 'keys' | 'values', axis: number): string =>
        graph.node('Concat', [(earlier[layer] as Memory)[part], own[part]], { axis: int(axis) });
      const memory = { keys: joined('keys', 3), values: joined('values', 2) };
      give(writing, `present.${layer}`, memory);
      return memory;
    },
  });
  return { encoder: withRunnableOpset(listening.graph.model()), decoder: withRunnableOpset(graph.model()) };
}
