import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLayout, createRandom, exampleRun, parseRunConfig } from '@murmuration/base';
import { type Inputs, sizeInputs } from '@murmuration/datasets';
import {
  createGraphBuilder,
  int,
  type LossSettings,
  type Model,
  parametersOf,
  prepareTraining,
  withClassWeights,
} from '@murmuration/graph';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';
import { createOptimizer } from '../../src/optimizers/optimizer.ts';
import { createLearner } from '../../src/steps/create-learner.ts';
import { lossDivisorOf } from '../../src/steps/loss-divisor.ts';
import { waysToStep } from '../../src/steps/step-parts.ts';
import { createTraining } from '../../src/steps/training.ts';
import { freshCounters } from '../../src/steps/training-context.ts';
import { differenceOf } from '../graph/open-model.ts';

const drawn = (length: number): Float32Array => {
  const random = createRandom(`${length}`);
  return Float32Array.from({ length }, () => random.unit() - 0.5);
};
const classWeights = [0.1, 1, 7];

function linear(loss: LossSettings): Model {
  const graph = createGraphBuilder('linear');
  const weight = graph.initializer({ name: 'weight', type: 'float32', shape: [2, 3], data: drawn(6) });
  const scores = graph.node('MatMul', [graph.input('row', 'float32', ['batch', 2]), weight]);
  if (loss.kind === 'output') {
    const weights = graph.initializer({
      name: 'weights',
      type: 'float32',
      shape: [3],
      data: Float32Array.from(classWeights),
    });
    const inputs = [scores, graph.input('targets', 'int64', ['batch']), weights];
    graph.output(graph.node('SoftmaxCrossEntropyLoss', inputs, { ignore_index: int(-100) }), 'float32', []);
  } else graph.output(scores, 'float32', ['batch', 3]);
  return prepareTraining(graph.model(), { loss, trains: { kind: 'all' } }).model;
}

const samples = 8;
const runOf = (model: Model, batch: number) => {
  const declarations = parametersOf(model);
  const inputs = model.graph.inputs.filter(({ name }) => name !== 'weight');
  return {
    run: parseRunConfig({
      ...exampleRun,
      batch,
      inner: { ...exampleRun.inner, accumulate: samples / batch },
    }),
    runModel: {
      model,
      declarations,
      inputs,
      layout: createLayout(declarations),
      frozen: createLayout([]),
      averages: [],
      moments: [],
    },
  };
};

/** Two steps over the same samples. Adam's first moment is linear in their gradients. */
async function trained(model: Model, given: Record<string, ArrayLike<number>>, batch: number) {
  const values = { row: drawn(2 * samples), ...given };
  const shapes = Object.entries(values).map(([name, { length }]) => [
    name,
    length > samples ? [length / samples] : [],
  ]);
  const { run, runModel } = runOf(model, batch);
  const optimizer = createOptimizer({ ...runModel, inner: run.inner, threads: 1 });
  optimizer.parameters.set(drawn(6));
  const { learner } = await createLearner({
    inner: run.inner,
    runModel,
    optimizer,
    frozen: openFrozenWeights(model),
    threads: 1,
    sizes: sizeInputs(runModel.inputs, batch, Object.fromEntries(shapes)),
    noiseSeed: '',
    checkpointActivations: false,
    device: { wish: 'cpu', name: 'cpu', reason: 'as requested' },
  });
  function fill(inputs: Inputs): void {
    for (const [name, { data, type }] of Object.entries(inputs))
      for (let i = 0; i < data.length; i++)
        data[i] = (type === 'int64' ? BigInt : Number)(values[name][learner.collected * data.length + i]);
  }
  const job = createTraining({
    run,
    learner,
    divisor: lossDivisorOf(runModel),
    source: { position: 0, fill },
    counters: freshCounters(),
    report: () => undefined,
    tell: assert.fail,
    reset: assert.fail,
    timeUse: () => ({ wallSeconds: 0, trainingSeconds: 0, evaluationSeconds: 0, callsSeconds: 0 }),
  }).plan({ steps: 2, round: 0 });
  while (!(await job.slice()));
  return { loss: job.result().loss, gradient: optimizer.states.first as Float32Array };
}

const ignoring = { kind: 'cross-entropy', ignoreIndex: -100 } as const;
const targets = [-100, -100, 0, 1, -100, -100, 2, -100];
const cases = {
  'ignored targets': [linear(ignoring), { targets }],
  'class weights': [
    withClassWeights(linear({ kind: 'cross-entropy' }), classWeights),
    { targets: [0, 0, 0, 1, 2, 2, 1, 0] },
  ],
  'class weights and ignored targets': [withClassWeights(linear(ignoring), classWeights), { targets }],
  'a fractional mask': [linear({ ...ignoring, mask: true }), { targets, mask: [1, 1, 0.2, 0.3, 0, 1, 3, 1] }],
  'a masked regression': [
    linear({ kind: 'mse', mask: true }),
    { targets: drawn(24), mask: drawn(24).map((value) => Number(value > 0)) },
  ],
  "the weights of a graph's own loss": [
    linear({ kind: 'output' }),
    { targets: [0, -100, 0, 1, 2, 2, 1, -100] },
  ],
} as const;

for (const [name, [model, values]] of Object.entries(cases))
  test(`gradient accumulation gives the loss and gradient of the whole batch with ${name}`, async () => {
    const [whole, accumulated] = [await trained(model, values, samples), await trained(model, values, 2)];
    assert.ok(Math.abs(accumulated.loss / whole.loss - 1) < 1e-5, `${accumulated.loss}, ${whole.loss}`);
    assert.ok(differenceOf(accumulated.gradient, whole.gradient) < 1e-5);
  });

test('waysToStep splits a batch with ignored targets', () => {
  const { run, runModel } = runOf(linear(ignoring), samples);
  assert.equal(waysToStep(runModel, run, false).at(-1)?.parts, samples);
});
