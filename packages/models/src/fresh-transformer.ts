/**
 * The transformer with which a run begins that has no model (`gpt` of `@murmuration/graph`) is GPT-2 with a head of its
 * own: the same weights, which lie in another way there.
 */
import type { Model } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor, Values } from './checkpoint.ts';
import { computed, turned } from './computed-tensors.ts';

type Weights = ReadonlyMap<string, Values>;

const asItIs = ({ shape, read }: Values): CheckpointTensor => computed(shape, read);

/** Matrices [width, …] beside each other, or lists one after another. */
function beside(parts: readonly Values[], width: number): CheckpointTensor {
  const rows = parts[0]?.shape.length === 2 ? width : 1;
  const columns = parts.length * width;
  const shape = rows === 1 ? [columns] : [rows, columns];
  return computed(shape, () => {
    const all = new Float32Array(rows * columns);
    parts.forEach((part, at) => {
      const values = part.read();
      for (let row = 0; row < rows; row++)
        all.set(values.subarray(row * width, (row + 1) * width), row * columns + at * width);
    });
    return all;
  });
}

/** The number of heads, which stands in the graph alone. */
function headsIn({ graph }: Model): number | undefined {
  const shape = graph.nodes.find(({ outputs }) => outputs[0] === 'headShape');
  const sizes = graph.initializers.find(({ name }) => name === shape?.inputs.at(-1));
  return sizes && Number(sizes.data[0]);
}

/** The weights of one layer by the names of `transformers`. */
function layerOf(
  weights: Weights,
  layer: number,
  width: number,
): readonly (readonly [string, CheckpointTensor])[] {
  const own = (name: string): CheckpointTensor => asItIs(weights.get(`layer.${layer}.${name}`) as Values);
  const none = computed([width], () => new Float32Array(width));
  const matrices = ['query', 'key', 'value'].map((name) => own(`attention.${name}.weight`));
  const biases = [own('attention.query.bias'), none, own('attention.value.bias')];
  const both = (name: string, from: string): [string, CheckpointTensor][] => [
    [`${name}.weight`, own(`${from}.weight`)],
    [`${name}.bias`, own(`${from}.bias`)],
  ];
  const norm = (name: string, from: string): [string, CheckpointTensor][] => [
    [`${name}.weight`, own(`${from}.gain`)],
    [`${name}.bias`, own(`${from}.bias`)],
  ];
  const all: readonly (readonly [string, CheckpointTensor])[] = [
    ...norm('ln_1', 'attention.norm'),
    ['attn.c_attn.weight', beside(matrices, width)],
    ['attn.c_attn.bias', beside(biases, width)],
    ...both('attn.c_proj', 'attention.output'),
    ...norm('ln_2', 'mlp.norm'),
    ...both('mlp.c_fc', 'mlp.expand'),
    ...both('mlp.c_proj', 'mlp.contract'),
  ];
  return all.map(([name, tensor]) => [`transformer.h.${layer}.${name}`, tensor]);
}

/** A fresh transformer as GPT-2; nothing for any other graph. */
export function asGpt2(model: Model, weights: Weights): Pick<Checkpoint, 'config' | 'tensors'> | undefined {
  const heads = headsIn(model);
  const table = weights.get('embedding.token');
  const positions = weights.get('embedding.position');
  const head = weights.get('head.weight');
  const gain = weights.get('norm.gain');
  const bias = weights.get('norm.bias');
  if (model.graph.name !== 'gpt' || !heads || !table || !positions || !head || !gain || !bias)
    return undefined;
  const [vocabulary = 0, width = 0] = table.shape;
  const layers = [...weights.keys()].filter((name) => name.endsWith('.attention.query.weight')).length;
  return {
    config: {
      model_type: 'gpt2',
      architectures: ['GPT2LMHeadModel'],
      vocab_size: vocabulary,
      n_positions: positions.shape[0],
      n_embd: width,
      n_layer: layers,
      n_head: heads,
      activation_function: 'gelu',
      layer_norm_epsilon: 1e-5,
      tie_word_embeddings: false,
      embd_pdrop: 0,
      attn_pdrop: 0,
      resid_pdrop: 0,
    },
    tensors: new Map([
      ['transformer.wte.weight', asItIs(table)],
      ['transformer.wpe.weight', asItIs(positions)],
      ...Array.from({ length: layers }, (_, layer) => layerOf(weights, layer, width)).flat(),
      ['transformer.ln_f.weight', asItIs(gain)],
      ['transformer.ln_f.bias', asItIs(bias)],
      ['lm_head.weight', turned(head)],
    ]),
  };
}
