/** Runs in a process of its own, which has a driver for WebGPU: see webgpu.slow.test.ts. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  createLayout,
  createRandom,
  exampleRun,
  type ParameterLayout,
  type RunConfigInput,
} from '@murmuration/base';
import { sizeInputs } from '@murmuration/datasets';
import {
  createGraphBuilder,
  frozenOf,
  gpt,
  initializeParameters,
  type Model,
  parametersOf,
  prepareTraining,
  storeWeights,
} from '@murmuration/graph';
import type { Learner } from '@murmuration/training';
import {
  createLearner,
  createOptimizer,
  type Optimizer,
  openFrozenWeights,
  openRun,
  readRunModel,
  rememberDevice,
  rememberedDevice,
  tryStep,
} from '@murmuration/training';
import { block, createSetting, genesis, peer, settingOf } from '../../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { isThorough, sampleOf } from '../../../../../test/thorough.ts';
import { classifier } from '../../../../../test/tiny-classifier.ts';
import { createEngine } from '../../../src/index.ts';
import { executionOf, french } from '../../setting.ts';
import { distanceOf, prepare, replayedSteps } from '../replayed-steps.ts';
import { convolutional, recurrent, rewritten } from './models.ts';

type Inner = RunConfigInput['inner'];
type Shapes = Readonly<Record<string, readonly number[]>>;

const adamw: Inner['optimizer'] = { kind: 'adamw', beta1: 0.9, beta2: 0.95, epsilon: 1e-8 };
const inner: Inner = { ...exampleRun.inner, optimizer: adamw, weightDecay: 0.1, clipNorm: 0.5 };
const batch = 4;

interface Placed {
  readonly learner: Learner;
  readonly optimizer: Optimizer;
  readonly layout: ParameterLayout;
}

/** Learners of one model on both devices, at the same parameters. */
async function onBoth(model: Model, shapes: Shapes, changes: Partial<Inner> = {}): Promise<[Placed, Placed]> {
  const isText = 'tokens' in shapes;
  const { graph, run } = settingOf(model, {
    batch,
    inner: { ...inner, ...changes },
    ...(isText ? {} : { data: { kind: 'arrays' } }),
  });
  const runModel = readRunModel(graph, run);
  const { declarations, layout, inputs } = runModel;
  const place = async (name: 'cpu' | 'webgpu'): Promise<Placed> => {
    const optimizer = createOptimizer({ declarations, layout, inner: run.inner, threads: 1 });
    const { learner, device } = await createLearner({
      inner: run.inner,
      runModel,
      optimizer,
      threads: 1,
      noiseSeed: 'noise',
      checkpointActivations: false,
      frozen: openFrozenWeights(runModel.model),
      sizes: sizeInputs(inputs, batch, shapes),
      device: { wish: name, name, reason: 'as requested' },
    });
    assert.deepEqual([device.name, device.reason], [name, 'as requested']);
    optimizer.parameters.set(initializeParameters(declarations, 'seed'));
    learner.push('parameters');
    return { learner, optimizer, layout };
  };
  return [await place('cpu'), await place('webgpu')];
}

/** Fills the inputs with samples that depend on the number alone; labels and tokens are below `classes`. */
function fill({ inputs }: Learner, number: number, classes: number): void {
  const random = createRandom(`samples ${number}`);
  for (const { data } of Object.values(inputs))
    for (let i = 0; i < data.length; i++)
      data[i] = data instanceof BigInt64Array ? BigInt(random.below(classes)) : 2 * random.unit() - 1;
}

function assertClose(actual: ArrayLike<number>, expected: ArrayLike<number>, what: string): void {
  assert.equal(actual.length, expected.length);
  const norm = Math.hypot(...Array.from(expected));
  const difference = Math.hypot(...Array.from(expected, (value, index) => value - (actual[index] as number)));
  assert.ok(norm > 0, `${what} is zero`);
  assert.ok(difference <= 1e-3 * norm, `${what}: ${difference} of ${norm}`);
}

const transformer = (): Model => gpt({ vocabulary: 40, context: 8, width: 16, layers: 1, heads: 2 });
const tokens: Shapes = { tokens: [8], targets: [8] };

/** Of each list only the first in `npm test`: the driver needs seconds for the operators of a model. */
const compared = [
  ['operators that are rewritten', rewritten(), { row: [6], label: [] }, 3],
  ['a transformer', transformer(), tokens, 40],
  ['a convolutional net with batch normalization', convolutional(), { image: [2, 6, 6], label: [] }, 3],
  ['an LSTM', recurrent(), { series: [4, 3], label: [] }, 3],
] as const;
for (const [name, model, shapes, classes] of sampleOf(compared, compared.length))
  test(`Learner on WebGPU gives the loss and every gradient of ${name} that the CPU gives`, async () => {
    const [host, device] = await onBoth(model, shapes, { accumulate: 2 });
    for (const { learner } of [host, device]) fill(learner, 0, classes);
    const expected = await host.learner.collect(0);
    const loss = await device.learner.collect(0);
    assert.ok(Math.abs(loss - expected) <= 1e-3 * Math.abs(expected), `${loss}, ${expected}`);
    await device.learner.pull('all');
    const { layout } = device;
    for (const { name: parameter, offset, length } of layout.slots) {
      const [ours, theirs] = [device, host].map(({ optimizer }) =>
        (optimizer.sum as Float32Array).subarray(offset, offset + length),
      ) as [Float32Array, Float32Array];
      assertClose(ours, theirs, `the gradient of ${parameter}`);
    }
    assertClose([await device.learner.gradientNorm()], [await host.learner.gradientNorm()], 'norm');
  });

for (const bits of sampleOf([8, 4, 16] as const, 3))
  test(`Learner on WebGPU gives the CPU's gradient from weights on ${bits} bits, and multiplies them there`, async (t) => {
    const step = await tryStep({ name: 'webgpu' }, temporaryFolder(t), bits);
    assert.ok(step.kind === 'ran' && step.operatorsOnCpu.includes('Shape'));
    assert.doesNotMatch(step.operatorsOnCpu.join(), /MatMul|Gemm|Dequantize/);
  });

const momentum = { momentum: 0.9, nesterov: true } as const;
const trained = [
  [
    'AdamW with dropout, running statistics and accumulation',
    classifier({ dropout: 0.2, normalized: true }),
    { pixels: [6], label: [] },
    { accumulate: 3 },
  ],
  ['AdamW on a transformer', transformer(), tokens, {}],
  ['SGD', transformer(), tokens, { optimizer: { kind: 'sgd', ...momentum } }],
  [
    'Muon',
    transformer(),
    tokens,
    { optimizer: { ...adamw, kind: 'muon', ...momentum, iterations: 5, rateOfVectors: 0.3 } },
  ],
] as const;
for (const [name, model, shapes, changes] of sampleOf(trained, trained.length))
  test(`Learner on WebGPU takes the steps that the CPU takes: ${name}`, async () => {
    const [host, device] = await onBoth(model, shapes, changes as Partial<Inner>);
    for (const { learner, optimizer } of [host, device]) {
      let counter = 0;
      for (let step = 0; step < 6; step++) {
        do {
          fill(learner, counter, 3);
          await learner.collect(counter++, step % 2 ? { kept: 0.5, added: 1.5 } : undefined);
        } while (learner.collected < ((changes as Partial<Inner>).accumulate ?? 1));
        await learner.update(0.02, await learner.gradientNorm());
        if (step === 2) {
          await learner.pull('parameters');
          optimizer.parameters.forEach((value, index) => {
            optimizer.parameters[index] = value + (index % 3) / 100;
          });
          learner.push('parameters');
        }
      }
      await learner.pull('all');
    }
    assert.equal(device.optimizer.step, 6);
    assertClose(device.optimizer.parameters, host.optimizer.parameters, 'the parameters');
    for (const [state, values] of Object.entries(host.optimizer.states))
      assertClose(device.optimizer.states[state] as Float32Array, values, state);
  });

test('Learner on WebGPU takes no step from a gradient that is no number, and goes on after discard', async () => {
  const [, { learner, optimizer }] = await onBoth(classifier(), { pixels: [6], label: [] });
  const before = optimizer.parameters.slice();
  fill(learner, 0, 3);
  (learner.inputs.pixels?.data as Float32Array)[0] = Number.NaN;
  const loss = await learner.collect(0);
  assert.ok(!Number.isFinite(loss) || !Number.isFinite(await learner.gradientNorm()));
  learner.discard();
  await learner.pull('all');
  assert.deepEqual(optimizer.parameters, before);
  fill(learner, 1, 3);
  assert.ok(Number.isFinite(await learner.collect(1)));
  assert.ok(Number.isFinite(await learner.gradientNorm()));
});

test('Engine whose process the device ends starts again on the CPU, and says so', async (t) => {
  const { NODE_OPTIONS: before } = process.env;
  process.env.NODE_OPTIONS = `${before ?? ''} --import=${new URL('./end-on-webgpu.ts', import.meta.url)}`;
  try {
    const engine = await createEngine({
      ...createSetting(),
      self: peer(1),
      directory: temporaryFolder(t),
      data: [french],
      threads: 1,
      niceness: 0,
      device: 'webgpu',
    });
    t.after(() => engine.close().catch(() => undefined));
    assert.deepEqual((await engine.open(genesis)).device, {
      wish: 'webgpu',
      name: 'cpu',
      reason: 'the engine process crashed on webgpu (SIGABRT)',
    });
    assert.equal((await engine.train({ steps: 2, round: 0 })).step, 2);
  } finally {
    if (before === undefined) delete process.env.NODE_OPTIONS;
    else process.env.NODE_OPTIONS = before;
  }
});

if (isThorough)
  test('Engine on WebGPU trains, contributes and applies, and goes on from its checkpoint on the CPU', async (t) => {
    const setting = createSetting({
      model: { context: 16, width: 16, layers: 1 },
      run: { batch: 4, data: { kind: 'text', tokenizer: 'bytes', context: 16 } },
    });
    const losses = new Map<string, number[]>();
    for (const device of ['webgpu', 'cpu'] as const) {
      const directory = temporaryFolder(t);
      const start = (name: 'webgpu' | 'cpu') =>
        createEngine({
          ...setting,
          self: peer(1),
          directory,
          data: [french],
          threads: 1,
          niceness: 0,
          device: name,
        });
      const engine = await start(device);
      t.after(() => engine.close().catch(() => undefined));
      const opened = await engine.open(genesis);
      assert.deepEqual(opened.device, { wish: device, name: device, reason: 'as requested' });
      const first = await engine.train({ steps: 3, round: 0 });
      const delta = await engine.encode({ base: genesis, baseHeight: 0 });
      const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
      await engine.apply(block('1'), execution, blobs, [delta.blob]);
      const second = await engine.train({ steps: 3, round: 1 });
      const local = await engine.evaluate({ parameters: 'local', bytesMax: 500 });
      await engine.close();
      const again = await start('cpu');
      t.after(() => again.close().catch(() => undefined));
      assert.equal((await again.open(genesis)).step, 6);
      const reopened = await again.evaluate({ parameters: 'local', bytesMax: 500 });
      assert.equal(reopened.loss, local.loss);
      const third = await again.train({ steps: 2, round: 1 });
      losses.set(device, [first.loss, delta.norm, second.loss, local.loss, third.loss]);
    }
    const [ours, theirs] = [losses.get('webgpu'), losses.get('cpu')] as [number[], number[]];
    ours.forEach((value, index) => {
      assertClose([value], [theirs[index] as number], `figure ${index}`);
    });
  });

if (isThorough)
  test('Engine on WebGPU replays as on the CPU', async (t) => {
    const trains = { kind: 'lora', rank: 2 } as const;
    const expected = await replayedSteps(t, { trains });
    const { moved } = await replayedSteps(t, { trains, device: 'webgpu' });
    const distance = distanceOf(moved, expected.moved);
    t.diagnostic(`${distance} from the CPU`);
    assert.ok(distance < 1e-3);
  });

async function withLora(t: TestContext, wish: 'cpu' | 'webgpu' | 'auto', more = {}) {
  const directory = temporaryFolder(t);
  const { setting, ...files } = prepare({ trains: { kind: 'lora', rank: 2 } }, directory);
  const opened = await openRun(
    { ...setting, ...files, directory, data: [], self: peer(1), threads: 1 },
    assert.fail,
  );
  const optimizer = createOptimizer({ ...opened.runModel, inner: setting.run.inner, threads: 1 });
  const { learner } = await createLearner({
    ...opened,
    inner: setting.run.inner,
    optimizer,
    threads: 1,
    noiseSeed: '',
    checkpointActivations: false,
    sizes: sizeInputs(opened.runModel.inputs, 2, tokens),
    device: { wish, name: wish === 'cpu' ? 'cpu' : 'webgpu', reason: '' },
    ...more,
  });
  optimizer.parameters.set(optimizer.parameters.map((_, index) => Math.sin(index) / 16));
  return { learner, optimizer };
}

if (isThorough) {
  test("Learner on WebGPU gives the CPU's LoRA gradient for packed rows of any length", async (t) => {
    const [host, device] = [await withLora(t, 'cpu'), await withLora(t, 'webgpu')];
    for (const length of [16, 1, 11]) {
      for (const { learner } of [host, device]) {
        fill(learner, length, 40);
        (learner.inputs.targets.data as BigInt64Array).fill(-100n, length);
        await learner.collect(0);
      }
      assertClose(device.optimizer.gradient, host.optimizer.gradient, `the gradient of ${length} tokens`);
    }
  });

  test("Learner on WebGPU gives the CPU's gradient from quantized weights in a graph of one size", async () => {
    for (const frozenBits of [8, 4] as const) {
      const network = createGraphBuilder('network');
      const weight = (name: string, shape: number[]): string => {
        const data = Float32Array.from(
          { length: 64 * 64 },
          (_, at) => Math.sin(at * at + name.length ** 2 + name.charCodeAt(0)) / 4,
        );
        return network.initializer({ name, type: 'float32', shape, data });
      };
      const found = network.node('Gather', [
        weight('table', [64, 64]),
        network.input('ids', 'int64', ['batch']),
      ]);
      const hidden = network.node('Tanh', [network.node('MatMul', [found, weight('first', [64, 64])])]);
      network.output(network.node('MatMul', [hidden, weight('second', [64, 64])]), 'float32', ['batch', 64]);
      const request = {
        loss: { kind: 'cross-entropy' },
        trains: { kind: 'lora', rank: 2 },
        frozenBits,
      } as const;
      const { model, frozen } = prepareTraining(network.model(), request);
      const [weights, declarations] = [frozenOf(model), parametersOf(model)];
      assert.deepEqual(
        weights.map(({ bits }) => bits),
        Array(3).fill(frozenBits),
      );
      const inputs = model.graph.inputs.filter(({ type }) => type === 'int64');
      const layouts = { layout: createLayout(declarations), frozen: createLayout(weights) };
      const runModel = { model, declarations, inputs, ...layouts, averages: [], kept: [], moments: [] };
      // It compares the gradients.
      const { learner } = await createLearner({
        inner,
        runModel,
        optimizer: createOptimizer({ ...runModel, inner, threads: 1 }),
        threads: 1,
        noiseSeed: '',
        checkpointActivations: false,
        frozen: openFrozenWeights(model, storeWeights(weights, frozen)),
        sizes: sizeInputs(inputs, batch, { ids: [], targets: [] }),
        device: { wish: 'webgpu', name: 'webgpu', reason: '' },
      });
      assert.ok(learner.isRemote);
    }
  });

  test('createLearner with auto refuses a device whose step is slower, unless it was timed before', async (t) => {
    await assert.rejects(withLora(t, 'auto'), { code: 'device-failed', message: /step runs at/ });
    await withLora(t, 'auto', { isTimed: true });
  });

  test('Engine with auto remembers the CPU after its process died on a device', async (t) => {
    const setting = createSetting({
      model: { context: 16, width: 16, layers: 1 },
      run: { batch: 4, data: { kind: 'text', tokenizer: 'bytes', context: 16 } },
    });
    const init = { ...setting, self: peer(1), directory: temporaryFolder(t), data: [french], threads: 1 };
    rememberDevice(init, { wish: 'auto', name: 'webgpu', reason: 'it was faster' });
    const { promise: exited, resolve: onExit } = Promise.withResolvers();
    const engine = await createEngine({ ...init, niceness: 0, device: 'auto', onExit });
    const { device } = await engine.open(genesis);
    process.kill(engine.pid, 'SIGKILL');
    await exited;
    assert.deepEqual([device.name, rememberedDevice(init)?.name], ['webgpu', 'cpu']);
  });
}
