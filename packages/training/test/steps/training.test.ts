import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, parseRunConfig } from '@murmuration/base';
import { createInput, type Inputs } from '@murmuration/datasets';
import type { TrainProgress } from '../../src/local-trainer.ts';
import type { Learner } from '../../src/steps/learner.ts';
import { createTraining } from '../../src/steps/training.ts';
import { freshCounters } from '../../src/steps/training-context.ts';
import type { TrainingTrouble } from '../../src/trouble.ts';

/** A learner whose micro-batches have these losses, and whose gradient is 1; `rates` gets those of its steps. */
function learnerOf(losses: readonly number[], rates: number[], inputs: Inputs): Learner {
  let [given, collected] = [0, 0];
  return {
    inputs,
    get collected() {
      return collected;
    },
    async collect() {
      collected++;
      return losses[given++] as number;
    },
    discard() {
      collected = 0;
    },
    gradientNorm: async () => 1,
    async update(learningRate) {
      rates.push(learningRate);
      collected = 0;
    },
    isRemote: false,
    pull: async () => undefined,
    push: () => undefined,
  };
}

/** Training with these losses, and what it did beside its steps. */
function trainingOf(losses: readonly number[], accumulate = 1, inputs: Inputs = {}) {
  const rates: number[] = [];
  const troubles: TrainingTrouble[] = [];
  const reports: TrainProgress[] = [];
  const resets: boolean[] = [];
  const inner = { ...exampleRun.inner, accumulate, warmupRounds: 0, schedule: { kind: 'constant' } as const };
  const run = parseRunConfig({ ...exampleRun, inner });
  const counters = freshCounters();
  const training = createTraining({
    run,
    learner: learnerOf(losses, rates, inputs),
    ignored: inputs.targets && -100,
    source: { position: 0, fill: () => undefined },
    counters,
    report: (progress) => reports.push(progress),
    tell: (trouble) => troubles.push(trouble),
    reset: (again) => resets.push(again),
    timeUse: () => ({ wallSeconds: 0, trainingSeconds: 0, evaluationSeconds: 0, callsSeconds: 0 }),
  });
  const train = async (steps: number): Promise<void> => {
    const job = training.plan({ steps, round: 0 });
    while (!(await job.slice()));
  };
  return { ...training, counters, train, rates, troubles, resets, reports, peak: inner.learningRate };
}

const { NaN: none, POSITIVE_INFINITY: infinite } = Number;

test('Training gives a step up at its first loss that is no number, so that every checkpoint holds numbers', async () => {
  for (const bad of [none, infinite]) {
    const { plan, counters, troubles } = trainingOf([1, bad, 2, 3, 4], 3);
    const job = plan({ steps: 1, round: 0 });
    assert.equal(await job.slice(), false);
    assert.equal(await job.slice(), false);
    assert.deepEqual([counters.step, counters.stepLossSum, counters.microBatches], [0, 0, 2]);
    while (!(await job.slice()));
    assert.deepEqual([counters.step, counters.lossSum], [1, 3]);
    assert.deepEqual(troubles, [{ kind: 'steps-skipped', count: 1, step: 0 }]);
  }
});

test('Training that diverges goes back to the certified parameters, and on at a lower rate for a while', async () => {
  const { train, counters, rates, troubles, resets, peak } = trainingOf([
    ...[1, 1, none, infinite, none],
    ...Array.from({ length: 300 }, () => 1),
  ]);
  await train(3);
  assert.deepEqual(resets, [false]);
  const share = { learningRateShare: 1 / 4, stuck: false };
  assert.deepEqual(troubles.at(-1), { kind: 'training-reset', count: 1, step: 2, lostSteps: 2, ...share });
  assert.deepEqual(rates, [peak, peak, peak / 4]);
  assert.equal(counters.resetsInRow, 0);
  await train(250);
  assert.ok(rates.every((rate, index) => index < 3 || rate > (rates[index - 1] ?? 0) || rate === peak));
  assert.equal(rates.at(-1), peak);
});

test('Training ends an order early where the certified parameters, too, give nothing finite', async () => {
  const { train, rates, troubles, resets } = trainingOf([...Array.from({ length: 9 }, () => none), 1, 1]);
  await train(2);
  assert.deepEqual([rates.length, resets], [0, [false, true, true]]);
  const told = { kind: 'training-reset', step: 0, lostSteps: 0, learningRateShare: 1 / 4 } as const;
  assert.deepEqual(troubles, [
    { ...told, count: 1, stuck: false },
    { ...told, count: 3, stuck: true },
  ]);
  await train(2);
  assert.equal(rates.length, 2);
});

test('Training counts no padding in its speed', async () => {
  const tokens = createInput('int64', [2, 4]);
  const targets = { ...tokens, data: BigInt64Array.from([-100, 5, -100, -100, 1, 2, 3, -100], BigInt) };
  const job = trainingOf([1, 1, 1, 1], 2, { tokens, targets }).plan({ steps: 2, round: 0 });
  while (!(await job.slice()));
  const { tokensPerSecond, stepsPerSecond = 0 } = job.result();
  assert.equal(Math.round(tokensPerSecond / stepsPerSecond), 10);
});

test('Training reports how far a long step is, also the first one', async (t) => {
  let nowMs = 1;
  t.mock.method(performance, 'now', () => nowMs);
  const { plan, reports } = trainingOf([2, 2, 2, 2], 4);
  const job = plan({ steps: 1, round: 0 });
  while (!(await job.slice())) nowMs += 6_000;
  assert.deepEqual(
    reports.map(({ stepProgress, loss }) => [stepProgress, loss]),
    [
      [0.5, 0],
      [0.75, 0],
      [undefined, 2],
    ],
  );
});
