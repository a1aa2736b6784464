/**
 * Writes runs as a peer describes them to a trainer, each with a batch and the loss and gradient that onnxruntime gives:
 * packages/trainer/python/tests compare PyTorch's with them. The tests call it themselves.
 *
 *     node --conditions=murmuration-source scripts/make-fixtures/trainer-runs.ts FOLDER [name …]
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLayout, type ParameterLayout, tensorView } from '@murmuration/base';
import {
  classesOf,
  createGraphBuilder,
  differentiate,
  type ElementType,
  type FrozenBits,
  frozenOf,
  frozenValues,
  gpt,
  gradientName,
  inferShapes,
  initializeParameters,
  labelSmoothingOf,
  type Model,
  type PreparedTraining,
  parametersOf,
  prepareTraining,
  readModel,
  readWeights,
  storeWeights,
  type Tensor,
  type Trainable,
  writeModel,
} from '@murmuration/graph';
import { graphOf, openCheckpoint } from '@murmuration/models';
import {
  caseFolders,
  type FixtureFile,
  readCase,
  readOnnx,
  readReference,
} from '../../packages/graph/test/autodiff/models/fixture.ts';
import { drawn } from '../../packages/graph/test/autodiff/models/third-party.ts';
import { runModel } from '../../packages/graph/test/autodiff/run-model.ts';
import { storedPlaces } from '../../packages/training/src/trainer/trainer-frozen.ts';
import { isThorough } from '../../test/thorough.ts';
import { readFixture, wideLlama } from '../../test/tiny-checkpoints.ts';
import { fetchHubModel } from '../fetch-hub-model.ts';

interface Case {
  readonly name: string;
  readonly prepared: Pick<PreparedTraining, 'model' | 'parameters' | 'frozen'>;
  readonly feeds: Readonly<Record<string, Tensor>>;
  /** The `config.json` of a checkpoint. */
  readonly config?: object;
}

const ignored = -100;

const integers = (rows: readonly (readonly number[])[]): Tensor => ({
  name: '',
  type: 'int64',
  shape: [rows.length, rows[0]?.length ?? 0],
  data: BigInt64Array.from(rows.flat(), BigInt),
});

const textFeeds = (rows: readonly (readonly number[])[], skipped = 0): Record<string, Tensor> => ({
  tokens: integers(rows.map((row) => row.slice(0, -1))),
  targets: integers(rows.map((row) => row.slice(1).map((token, at) => (at < skipped ? ignored : token)))),
});

function freshTransformer(): Case {
  const model = gpt({ vocabulary: 61, context: 24, width: 32, layers: 3, heads: 4 });
  const declarations = parametersOf(model).map((each) => ({
    ...each,
    initial: { kind: 'uniform', limit: each.shape.length > 1 ? 0.3 : 0.8 } as const,
  }));
  const parameters = initializeParameters(declarations, 'trainer');
  const rows = Array.from({ length: 3 }, (_, row) =>
    Array.from({ length: 21 }, (__, column) => (7 * row + 5 * column + column * column) % 61),
  );
  const frozen = frozenValues();
  return { name: 'gpt', prepared: { model, parameters, frozen }, feeds: textFeeds(rows) };
}

/** Adapters begin with zeros, behind which no gradient is seen. */
const withAdapters = (prepared: PreparedTraining): PreparedTraining => ({
  ...prepared,
  parameters: initializeParameters(
    parametersOf(prepared.model).map((each) => ({ ...each, initial: { kind: 'uniform', limit: 0.2 } })),
    'trainer',
  ),
});

const withBits = (name: string, bits: FrozenBits): string => (bits === 32 ? name : `${name}-${bits}`);

function checkpoint(
  fixture: string,
  trains: Trainable,
  frozenBits: FrozenBits = 32,
  labelSmoothing = 0,
): Case {
  const { checkpoint: read, tokens } = frozenBits === 32 ? readFixture(fixture) : wideLlama();
  const skipped = trains.kind === 'all' ? 2 : 0;
  const loss = {
    kind: 'cross-entropy',
    labelSmoothing,
    ...(skipped > 0 && { ignoreIndex: ignored }),
  } as const;
  const prepared = prepareTraining(graphOf(read), { loss, trains, frozenBits, text: {} });
  const hasAdapters = trains.kind === 'lora';
  return {
    name: hasAdapters ? withBits(`${fixture}-adapters`, frozenBits) : fixture,
    prepared: hasAdapters ? withAdapters(prepared) : prepared,
    feeds: textFeeds(tokens, skipped),
    config: read.config,
  };
}

/** Adapters beside matrices that are large enough to be kept outside of the graph. */
function frozenPerceptron(frozenBits: FrozenBits = 32): Case {
  const file = createGraphBuilder('perceptron');
  const size = frozenBits === 32 ? 80 : 128;
  file.input('x', 'float32', ['batch', size]);
  for (const name of ['first', 'second'])
    file.initializer({ ...drawn([size, size], name.length, [-0.2, 0.2]), name });
  const hidden = file.node('Relu', [file.node('MatMul', ['x', 'first'])]);
  file.output(file.node('MatMul', [hidden, 'second'], {}, 'scores'), 'float32', ['batch', size]);
  const prepared = prepareTraining(file.model(), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 2, targets: ['first', 'second'] },
    frozenBits,
  });
  const targets = BigInt64Array.of(3n, 1n, 79n);
  const feeds = {
    x: drawn([3, size], 9),
    targets: { name: '', type: 'int64', shape: [3], data: targets },
  } as const;
  return { name: withBits('frozen', frozenBits), prepared: withAdapters(prepared), feeds };
}

/** A model of another framework, with its own loss or a mean squared difference. */
function exported(folder: URL): Case {
  const { case: name, exports } = readCase(folder);
  const entry = (exports.find(({ file, loss }) => loss && /train/.test(file)) ??
    exports.find(({ loss }) => loss) ??
    exports[0]) as FixtureFile;
  const reference = readReference(folder);
  const prepared = prepareTraining(readModel(readOnnx(folder, entry.file)), {
    loss: entry.loss
      ? { kind: 'output', output: entry.loss.output }
      : { kind: 'mse', output: entry.logits.output },
    trains: { kind: 'all' },
  });
  const samples = entry.inputs.map((input): [string, Tensor] => [
    input,
    reference.get(`input/${input}`) as Tensor,
  ]);
  const logits = reference.get(entry.logits.tensor) as Tensor;
  const targets = entry.loss ? {} : { targets: drawn(logits.shape, 7) };
  return { name: `exported-${name}`, prepared, feeds: { ...Object.fromEntries(samples), ...targets } };
}

/** A whole language model, as people have it. */
async function distilgpt2(): Promise<Case> {
  const read = openCheckpoint(await fetchHubModel());
  const prepared = prepareTraining(graphOf(read), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'all' },
    text: {},
  });
  const rows = [1, 2].map((row) =>
    Array.from({ length: 65 }, (_, at) => (7919 * row * (at + 3) ** 2) % 50_257),
  );
  return { name: 'distilgpt2', prepared, feeds: textFeeds(rows), config: read.config };
}

const architectures = [
  ...['gpt2', 'gpt_neox', 'llama', 'llama-llama3', 'mistral', 'qwen2', 'qwen3'],
  ...['gemma2', 'gemma3', 'olmo2', 'phi3'],
];

/** Its samples lie along the second axis, as those of no run. */
const timeFirst = 'lstm-one-way';

const usual = ['batch-norm', 'dropout', 'gpt2-masked', 'keras-gru', 'lstm', 'resnet18', 'vit'];
const isTried = (name: string): boolean => (isThorough ? name !== timeFirst : usual.includes(name));

const cases = new Map<string, () => Case | Promise<Case>>([
  ['gpt', freshTransformer],
  ...([32, 16, 8, 4] as const).map(
    (bits) => [withBits('frozen', bits), () => frozenPerceptron(bits)] as const,
  ),
  ...architectures.map((name) => [name, () => checkpoint(name, { kind: 'all' })] as const),
  ['llama-smoothed', () => ({ ...checkpoint('llama', { kind: 'all' }, 32, 0.2), name: 'llama-smoothed' })],
  ['llama-adapters', () => checkpoint('llama', { kind: 'lora', rank: 2 })],
  ['llama-adapters-4', () => checkpoint('llama', { kind: 'lora', rank: 2 }, 4)],
  ...caseFolders(new URL('../../packages/graph/test/autodiff/models/fixtures/exported/', import.meta.url))
    .filter((folder) => isTried(readCase(folder).case))
    .map((folder) => [`exported-${readCase(folder).case}`, () => exported(folder)] as const),
]);

const bytesOf = ({ data }: Pick<Tensor, 'data'>): Uint8Array =>
  new Uint8Array(data.buffer, data.byteOffset, data.byteLength);

const tensorsIn = (vector: Float32Array, layout: ParameterLayout): Record<string, Tensor> =>
  Object.fromEntries(
    layout.slots.map((slot) => [
      slot.name,
      { ...slot, type: 'float32' as ElementType, data: tensorView(vector, slot).slice() },
    ]),
  );

/** What the batch's samples have in common with all others. */
const sampleInputs = (model: Model, feeds: Case['feeds']) =>
  Object.entries(feeds).map(([name, { type, shape }]) => {
    if (!inferShapes(model).has(name)) throw new Error(`the graph has no input ${name}`);
    return { name, type, shape: shape.slice(1) };
  });

async function write(folder: string, { name, prepared, feeds, config }: Case): Promise<void> {
  const { model, parameters } = prepared;
  const stored = storeWeights(frozenOf(model), prepared.frozen);
  const frozen = readWeights(frozenOf(model), stored);
  const isQuantized = frozenOf(model).some(({ bits }) => bits);
  const declarations = parametersOf(model);
  const layout = createLayout(declarations);
  const still = createLayout(frozenOf(model));
  const weights = new Float32Array(still.length);
  for (const slot of still.slots) tensorView(weights, slot).set(frozen.tensor(slot.name));
  const names = declarations.map((each) => each.name);
  const outputs = await runModel(differentiate(model, { loss: 'loss', parameters: names }), {
    ...feeds,
    ...tensorsIn(parameters, layout),
    ...tensorsIn(weights, still),
  });
  const gradient = new Float32Array(layout.length);
  for (const slot of layout.slots)
    tensorView(gradient, slot).set(outputs[gradientName(slot.name)] as Float32Array);
  const path = (file: string): string => join(folder, name, file);
  mkdirSync(path('checkpoint'), { recursive: true });
  writeFileSync(path('graph.onnx'), writeModel(model));
  writeFileSync(path('parameters'), bytesOf({ data: parameters }));
  writeFileSync(path('frozen'), stored);
  writeFileSync(path('gradient'), bytesOf({ data: gradient }));
  if (config) writeFileSync(path('checkpoint/config.json'), JSON.stringify(config));
  const samples = Object.values(feeds).map(bytesOf);
  writeFileSync(path('samples'), Buffer.concat(samples));
  const offsets = samples.map((_, index) =>
    samples.slice(0, index).reduce((sum, { length }) => sum + length, 0),
  );
  const ignore = classesOf(model)?.ignore;
  const batch = Object.values(feeds)[0]?.shape[0] ?? 1;
  const optimizer = { kind: 'adamw', beta1: 0.9, beta2: 0.99, epsilon: 1e-8 };
  const message = {
    kind: 'run',
    version: 1,
    directory: join(folder, name),
    graph: path('graph.onnx'),
    ...(config && { checkpoint: path('checkpoint') }),
    run: { batch, inner: { optimizer, accumulate: 1, weightDecay: 0, clipNorm: 1 } },
    seed: name,
    labelSmoothing: labelSmoothingOf(model),
    parameters: {
      file: path('parameters'),
      length: layout.length,
      tensors: layout.slots.map(({ name: own, shape, offset }, index) => {
        const { decays, update, hidden } = declarations[index] as (typeof declarations)[number];
        return { name: own, shape, offset, decays, hidden, ...(update && { momentum: update.momentum }) };
      }),
    },
    trained: path('trained'),
    ...(still.length > 0 && {
      frozen: {
        file: path('frozen'),
        length: still.length,
        tensors: isQuantized ? storedPlaces({ model, frozen: still }) : still.slots,
      },
    }),
    inputs: sampleInputs(model, feeds),
    ...(config && { text: { file: path('text'), bits: 16, parts: [], ignored: ignore } }),
  };
  const batches = {
    file: path('samples'),
    inputs: Object.entries(feeds).map(([input, { type, shape }], index) => ({
      name: input,
      type,
      shape: [1, 1, ...shape],
      offset: offsets[index],
    })),
  };
  const loss = outputs.loss?.[0];
  writeFileSync(path('run.json'), JSON.stringify({ message, samples: batches, loss }));
}

const [folder = '', ...chosen] = process.argv.slice(2);
for (const [name, make] of cases)
  if (chosen.length === 0 || chosen.includes(name)) await write(folder, await make());
if (chosen.includes('distilgpt2')) await write(folder, await distilgpt2());
