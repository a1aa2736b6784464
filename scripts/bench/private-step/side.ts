/**
 * One side of a comparison, in a process of its own: `node side.ts CASE plain|private`. Each message takes a step, and is
 * answered with its processor time in milliseconds.
 */
import { differentiate, differentiateByUnit, gradientName } from '@murmuration/autodiff';
import { createRandom } from '@murmuration/base';
import { type Model, parametersOf } from '@murmuration/onnx';
import { Tensor } from 'onnxruntime-node';
import { machineMemory } from '../../../packages/machine/src/machine-memory.ts';
import { heldShareMax } from '../../../packages/training/src/defaults.ts';
import { createInPlaceSession } from '../../../packages/training/src/runtime/session.ts';
import { privateCases } from './cases.ts';

const [name = '', kind = ''] = process.argv.slice(2);
const found = privateCases[name];
if (!found) throw new Error(`expected one of ${Object.keys(privateCases)}, got ${name}`);
const { batch, context } = found;
const { model, weights, vocabulary } = await found.load();

const samples = new Set(['tokens', 'targets']);
const sized: Model = {
  ...model,
  graph: {
    ...model.graph,
    inputs: model.graph.inputs.map((input) =>
      samples.has(input.name) ? { ...input, shape: [batch, context] } : input,
    ),
  },
};
const trained = parametersOf(model);
const request = {
  loss: 'loss',
  parameters: trained.map((parameter) => parameter.name),
  heldBytesMax: heldShareMax * machineMemory().bytes,
};
const graph =
  kind === 'private'
    ? differentiateByUnit(sized, { ...request, clipNorm: 1 })
    : differentiate(sized, request);

const random = createRandom('samples');
const feeds = Object.fromEntries(
  graph.graph.inputs.map(({ name: input, shape = [] }) => {
    const dimensions = shape.map(Number);
    if (input === 'unit:weights')
      return [input, new Tensor('float32', new Float32Array(batch).fill(1), dimensions)];
    const values = weights.get(input);
    if (values) return [input, new Tensor('float32', values, dimensions)];
    const tokens = BigInt64Array.from({ length: batch * context }, () => BigInt(random.below(vocabulary)));
    return [input, new Tensor('int64', tokens, dimensions)];
  }),
);
const fetches = Object.fromEntries(
  graph.graph.outputs.map(({ name: output, shape = [] }) => {
    const dimensions = shape.map(Number);
    const count = dimensions.reduce((product, size) => product * size, 1);
    return [output, new Tensor('float32', new Float32Array(count), dimensions)];
  }),
);
const session = await createInPlaceSession(graph, 1);

process.on('message', async () => {
  const before = process.cpuUsage();
  await session.run(feeds, fetches);
  const { user, system } = process.cpuUsage(before);
  if (!Number.isFinite(fetches[gradientName(request.parameters[0] ?? '')]?.data[0]))
    throw new Error('expected finite gradients');
  process.send?.((user + system) / 1000);
});
process.send?.('ready');
