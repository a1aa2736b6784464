/** Tiny open models as programs take them, and padded rows of samples. */
import assert from 'node:assert/strict';
import { createLayout, createRandom } from '@murmuration/base';
import { type Inputs, type InputValues, sizeInputs } from '@murmuration/datasets';
import {
  frozenOf,
  parametersOf,
  prepareTraining,
  storeWeights,
  type TrainingRequest,
} from '@murmuration/graph';
import { type Checkpoint, graphOf } from '@murmuration/models';
import { fc } from '../../../../test/properties.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';
import { packedModelOf } from '../../src/graph/packed-model.ts';
import type { RunModel } from '../../src/graph/run-model.ts';

export const ignored = -100;

export const architectures = [
  'llama',
  'llama-dynamic',
  'mistral',
  'qwen3',
  'gemma2',
  'gemma3',
  'phi3',
  'gpt2',
  'gpt_neox',
  'olmo2',
  'olmo3',
  'smollm3',
  'granite',
  'ministral3',
  'apertus',
  'lfm2',
  'qwen3_5',
  'gemma4',
];

interface Size {
  readonly batch: number;
  readonly context: number;
}

/** Tokens with their targets. */
export type Row = readonly (readonly [number, number])[];

/** Adapters begin with arbitrary values, so that each has a gradient. */
export function openModel(
  checkpoint: Checkpoint,
  { labelSmoothing = 0, ...request }: Omit<TrainingRequest, 'loss'> & { readonly labelSmoothing?: number },
  { batch, context }: Size,
) {
  const loss = { kind: 'cross-entropy', ignoreIndex: ignored, labelSmoothing } as const;
  const { model, ...values } = prepareTraining(graphOf(checkpoint), { ...request, loss, text: {} });
  const declarations = parametersOf(model);
  const runModel: RunModel = {
    model,
    declarations,
    layout: createLayout(declarations),
    frozen: createLayout(frozenOf(model)),
    averages: [],
    moments: [],
    inputs: model.graph.inputs.filter(({ name }) => name === 'tokens' || name === 'targets'),
  };
  const packed = packedModelOf(runModel, context);
  assert.ok(packed);
  const random = createRandom('adapters');
  return {
    runModel,
    packed,
    frozen: openFrozenWeights(model, storeWeights(frozenOf(model), values.frozen)),
    parameters:
      request.trains.kind === 'lora'
        ? Float32Array.from({ length: runModel.layout.length }, () => (random.unit() - 0.5) / 8)
        : values.parameters,
    sizes: sizeInputs(runModel.inputs, batch, { tokens: [context], targets: [context] }),
    threads: 1,
    integerBytesMax: 0,
    noiseSeed: '',
    checkpointActivations: false,
  };
}

/** Rows of any length, which begin with a part of one prompt; some targets do not count. */
export function rowsOf({ batch, context }: Size): fc.Arbitrary<readonly Row[]> {
  const token = fc.nat(40);
  const row = (maxLength: number): fc.Arbitrary<Row> =>
    fc.array(fc.tuple(token, fc.oneof(token, fc.constant(ignored))), { maxLength, size: 'max' });
  const rows = fc.array(fc.tuple(fc.nat(context / 2), row(context)), { minLength: batch, maxLength: batch });
  return fc
    .tuple(row(context / 2), rows)
    .map(([prompt, all]) =>
      all.map(([shared, own]) => [...prompt.slice(0, shared), ...own].slice(0, context)),
    );
}

export function fillRows(inputs: Inputs, rows: readonly Row[]): Inputs {
  const [tokens, targets] = [inputs.tokens as InputValues, inputs.targets as InputValues];
  const context = tokens.shape[1] as number;
  (tokens.data as BigInt64Array).fill(0n);
  (targets.data as BigInt64Array).fill(BigInt(ignored));
  for (const [index, row] of rows.entries())
    for (const [position, [token, target]] of row.entries()) {
      tokens.data[index * context + position] = BigInt(token);
      targets.data[index * context + position] = BigInt(target);
    }
  return inputs;
}

const normOf = (values: Float32Array): number =>
  Math.sqrt(values.reduce((sum, value) => sum + value * value, 0));

/** As a share of the expected vector's norm. */
export const differenceOf = (values: Float32Array, expected: Float32Array): number =>
  normOf(values.map((value, index) => value - (expected[index] as number))) / (normOf(expected) || 1);

/** A fixture with random weights, four times as wide: its matrices have whole blocks. */
export function widened(name: string): Checkpoint {
  const { config, tensors } = readFixture(name).checkpoint;
  const kept = [config.vocab_size, config.n_positions];
  const wide = [...tensors].map(([key, tensor]) => {
    const shape = tensor.shape.map((size, axis) =>
      axis === 0 && /embed|wte|wpe|head/.test(key) && kept.includes(size) ? size : 4 * size,
    );
    const random = createRandom(key);
    const draw = (): number => (shape.length === 1 && key.endsWith('weight') ? 1 : (random.unit() - 0.5) / 4);
    const values = Float32Array.from({ length: shape.reduce((product, size) => product * size) }, draw);
    return [key, { ...tensor, shape, read: () => values }] as const;
  });
  const sizes = ['hidden_size', 'intermediate_size', 'head_dim', 'n_embd', 'n_inner']
    .filter((key) => typeof config[key] === 'number')
    .map((key) => [key, 4 * Number(config[key])]);
  return {
    config: { ...config, ...Object.fromEntries(sizes) },
    tensors: new Map(wide),
    tokenizer: undefined,
  };
}
