import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { sizeInputs } from '@murmuration/datasets';
import { readModel } from '@murmuration/graph';
import { settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { classifier } from '../../../../test/tiny-classifier.ts';
import { compareLearners } from '../../src/device/check-device.ts';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';
import { recipeIn } from '../../src/graph/recipe-facts.ts';
import { readRunModel } from '../../src/graph/run-model.ts';
import { differentiateModel } from '../../src/graph/training-graph.ts';
import { createOptimizer } from '../../src/optimizers/optimizer.ts';
import { runtime } from '../../src/runtime/load-runtime.ts';
import { modelFor } from '../../src/runtime/provider-session.ts';
import { createSession } from '../../src/runtime/session.ts';
import { createLearner } from '../../src/steps/create-learner.ts';
import type { Learner } from '../../src/steps/learner.ts';
import { randomLlama, tryStep } from '../../src/trials/trial-step.ts';
import { openModel } from '../graph/open-model.ts';

const { graph, run } = settingOf(classifier({ dropout: 0.2, normalized: true }), {
  data: { kind: 'arrays' },
  batch: 4,
});
const runModel = readRunModel(graph, run);

async function host() {
  const optimizer = createOptimizer({ ...runModel, inner: run.inner, threads: 1 });
  const { learner } = await createLearner({
    inner: run.inner,
    runModel,
    optimizer,
    frozen: openFrozenWeights(runModel.model),
    threads: 1,
    sizes: sizeInputs(runModel.inputs, 4, { pixels: [6], label: [] }),
    noiseSeed: 'noise',
    checkpointActivations: false,
    device: { wish: 'cpu', name: 'cpu', reason: 'as requested' },
  });
  return { learner, optimizer };
}

test('compareLearners takes a learner that agrees, and leaves the optimizer fresh', async () => {
  const { learner, optimizer } = await host();
  await compareLearners(learner, learner, { optimizer, runModel });
  assert.deepEqual([optimizer.step, optimizer.collected], [0, 0]);
  for (const state of Object.values(optimizer.states))
    assert.deepEqual(state, new Float32Array(state.length));
});

test('compareLearners refuses a learner with one wrong tensor in its gradient', async () => {
  const { learner, optimizer } = await host();
  const slot = runModel.layout.slots.find(({ name }) => name === 'wide');
  assert.ok(slot);
  const wrong: Learner = {
    ...learner,
    async collect(counter) {
      const loss = await learner.collect(counter);
      optimizer.gradient.fill(0, slot.offset, slot.offset + slot.length);
      return loss;
    },
  };
  await assert.rejects(compareLearners(wrong, learner, { optimizer, runModel }), {
    code: 'device-failed',
    message: /gradient of wide on the device differs from the CPU's/,
  });
});

const llama = () =>
  openModel(
    readFixture('llama').checkpoint,
    { trains: { kind: 'lora', rank: 2 } },
    { batch: 2, context: 32 },
  );

test('compareLearners refuses a graph without RoPE', async () => {
  const opened = llama();
  const optimizer = createOptimizer({ ...opened.runModel, inner: run.inner, threads: 1 });
  const init = { ...opened, optimizer, inner: run.inner, device: { wish: 'cpu', name: 'cpu', reason: '' } };
  const { model } = init.packed;
  const nodes = model.graph.nodes.map((node) =>
    node.operator === 'RotaryEmbedding'
      ? { ...node, operator: 'Identity', domain: '', inputs: node.inputs.slice(0, 1) }
      : node,
  );
  const packed = { ...init.packed, model: { ...model, graph: { ...model.graph, nodes } } };
  const [wrong, right] = [await createLearner({ ...init, packed }), await createLearner(init)];
  await compareLearners(right.learner, right.learner, init);
  await assert.rejects(compareLearners(wrong.learner, right.learner, init), { code: 'device-failed' });
});

for (const [name, bits, provider, types] of [
  ['cuda', 4, 'cuda', 'float32,uint8'],
  ['cuda', 16, 'cuda', 'float16,float32'],
  ['dml', 8, { name: 'dml', deviceId: 1 }, 'float32,int8'],
  ['coreml', 8, { name: 'coreml', coreMlFlags: 0x30 }, 'float32'],
] as const)
  test(`createLearner gives ${name} weights on ${bits} bits as ${types}, in a graph with the right gradient`, async (t) => {
    const { InferenceSession } = runtime();
    const { create } = InferenceSession;
    const loaded: unknown[] = [];
    t.mock.method(
      InferenceSession,
      'create',
      (
        model: Uint8Array,
        options: {
          executionProviders: unknown[];
          extra: { session: { model_external_initializers_file_folder_path: string } };
        },
      ) => {
        const [given] = options.executionProviders;
        if (given !== 'cpu') {
          const folder = options.extra.session.model_external_initializers_file_folder_path;
          const { graph } = readModel(model, { external: (file) => readFileSync(join(folder, file)) });
          const weights = graph.initializers.filter((tensor) => tensor.name.startsWith('model.'));
          loaded.push(given, [...new Set(weights.map(({ type }) => type))].sort().join());
        }
        return create(model, { ...options, executionProviders: ['cpu'] });
      },
    );
    await tryStep({ name, adapter: 1 }, temporaryFolder(t), bits);
    assert.deepEqual(loaded, [provider, types]);
  });

test('createLearner leaves KL regularization on the CPU where it would copy float32 weights', async (t) => {
  const { InferenceSession } = runtime();
  const { create } = InferenceSession;
  t.mock.method(InferenceSession, 'create', (model: Uint8Array, options: object) =>
    create(model, { ...options, executionProviders: ['cpu'] }),
  );
  const device = { wish: 'cuda', name: 'cuda', reason: '' } as const;
  for (const frozenBits of [8, 32] as const) {
    const opened = openModel(
      randomLlama(),
      { trains: { kind: 'lora', rank: 2 }, frozenBits },
      { batch: 1, context: 16 },
    );
    const optimizer = createOptimizer({ ...opened.runModel, inner: run.inner, threads: 1 });
    const recipe = recipeIn({ run: { ...run, fineTuning: { replay: 1 } } }, opened);
    const { onDevice } = await createLearner({ ...opened, optimizer, inner: run.inner, recipe, device });
    assert.equal(onDevice !== undefined, frozenBits === 8);
  }
});

test("modelFor gives DirectML a language model's step as a valid graph of opset 21", async () => {
  const init = llama();
  const model = modelFor('dml', differentiateModel(init.packed.model, init));
  assert.equal(model.opsets[''], 21);
  await createSession(model, 1, { disabledOptimizers: 'all' });
});
