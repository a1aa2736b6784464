import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sizeInputs } from '@murmuration/datasets';
import { settingOf } from '../../../../test/run-setting.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { classifier } from '../../../../test/tiny-classifier.ts';
import { compareLearners } from '../../src/device/check-device.ts';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';
import { readRunModel } from '../../src/graph/run-model.ts';
import { differentiateModel } from '../../src/graph/training-graph.ts';
import { createOptimizer } from '../../src/optimizers/optimizer.ts';
import { modelFor } from '../../src/runtime/provider-session.ts';
import { createSession } from '../../src/runtime/session.ts';
import { createLearner } from '../../src/steps/create-learner.ts';
import type { Learner } from '../../src/steps/learner.ts';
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

test("modelFor gives DirectML a language model's step as a valid graph of opset 21", async () => {
  const init = llama();
  const model = modelFor('dml', differentiateModel(init.packed.model, init));
  assert.equal(model.opsets[''], 21);
  await createSession(model, 1, {}, { optimize: false });
});
