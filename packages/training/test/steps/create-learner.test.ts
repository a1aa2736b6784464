import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sizeInputs } from '@murmuration/datasets';
import { settingOf } from '../../../../test/run-setting.ts';
import { classifier } from '../../../../test/tiny-classifier.ts';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';
import { readRunModel } from '../../src/graph/run-model.ts';
import { createOptimizer } from '../../src/optimizers/optimizer.ts';
import { compareLearners, createLearner } from '../../src/steps/create-learner.ts';
import type { Learner } from '../../src/steps/learner.ts';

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
