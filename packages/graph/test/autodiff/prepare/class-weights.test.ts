import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder, type Model } from '@murmuration/graph';
import { classesKey } from '../../../src/autodiff/prepare/classes.ts';
import {
  classesOf,
  type LossSettings,
  prepareTraining,
  withClassWeights,
  withNeutralClassWeights,
} from '../../../src/index.ts';
import { runModel, tensor } from '../run-model.ts';

/** Its output is `x` plus a bias. It has a LogSoftmax of its own, which must stay unweighted. */
function modelWith(loss: LossSettings): Model {
  const builder = createGraphBuilder('scores');
  const bias = builder.initializer({ ...tensor([3], [0.1, 0.2, 0.3]), name: 'bias' });
  const sum = builder.node('Add', [builder.input('x', 'float32', ['n', 3]), bias]);
  builder.output(builder.node('LogSoftmax', [sum], {}, 'scores'), 'float32', ['n', 3]);
  return prepareTraining(builder.model(), { loss, trains: { kind: 'all' } }).model;
}

async function lossOf(model: Model, targets: readonly number[]): Promise<number> {
  const { loss } = await runModel(model, {
    x: tensor([4, 3], [1, -2, 0.5, 0, 3, -1, -0.5, 0.25, 2, 2, 1, 0]),
    bias: tensor([3], [0, 0, 0]),
    targets: tensor([4], targets, 'int64'),
  });
  return loss?.[0] as number;
}

const weights = [1, 9, 0.5];

test("withClassWeights gives PyTorch's weighted cross-entropy, summed and divided by the samples that count", async () => {
  // F.cross_entropy(x, targets, weight=weights, reduction='sum', …) / (targets >= 0).sum()
  for (const [settings, targets, expected] of [
    [{}, [0, 1, 2, 1], 3.4699788],
    [{ labelSmoothing: 0.1 }, [0, 1, 2, 1], 3.7326643],
    [{ ignoreIndex: -100 }, [0, -100, 2, 1], 4.4289865],
  ] as const) {
    const plain = modelWith({ kind: 'cross-entropy', ...settings });
    const weighted = withClassWeights(plain, weights);
    const loss = await lossOf(weighted, targets);
    assert.ok(Math.abs(loss - expected) < 1e-5, `${loss} instead of ${expected}`);
    assert.deepEqual(classesOf(weighted)?.weights, weights);
    assert.equal(await lossOf(withNeutralClassWeights(weighted), targets), await lossOf(plain, targets));
  }
});

test('class weights are refused unless they are one positive number for each class of a cross-entropy', () => {
  const model = modelWith({ kind: 'cross-entropy' });
  for (const bad of [
    [1, 9],
    [1, -9, 1],
    [1, 0, 1],
    [1, Number.NaN, 1],
  ]) {
    assert.throws(() => withClassWeights(model, bad), { code: 'bad-request' });
    const metadata = { [classesKey]: JSON.stringify({ count: 3, weights: bad }) };
    assert.throws(() => classesOf({ ...model, metadata }), { code: 'bad-request' });
  }
  for (const other of [modelWith({ kind: 'mse' }), withClassWeights(model, weights)])
    assert.throws(() => withClassWeights(other, weights), { code: 'bad-request' });
});
