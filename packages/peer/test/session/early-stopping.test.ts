import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { recipeOf } from '@murmuration/recipe';
import { EarlyStopping, stepsLeftMin } from '../../src/session/early-stopping.ts';

function memoryStore() {
  const settings = new Map<string, Uint8Array>();
  return {
    getSetting: (key: string) => settings.get(key),
    putSetting: (key: string, value: Uint8Array) => void settings.set(key, value),
  };
}

/** With the recipe of such a peer. */
function stoppingOf({ isFromScratch, hasPassages, set, ...init }, store) {
  const run = {
    ...exampleRun,
    trusted: { earlyStopping: true },
    initial: { random: isFromScratch },
    ...(init.stepRows && { data: { kind: 'arrays' } }),
  };
  const study = init.studies && { passages: hasPassages ? 2 : 0, conversations: 1 };
  const { stopping } = recipeOf(run, { memorize: !init.exposureOf, set }, { hasLossMask: true, study });
  return new EarlyStopping({ ...init, rule: stopping }, store);
}

/** Rounds of one step until the peer announces that it improves no more. */
function stepsUntilStop(stopping: EarlyStopping, lossAt: (step: number) => number, validates = true) {
  for (let step = 1; step <= 10_000; step++) {
    if (!stopping.announce({ steps: 1, loss: validates ? 1 : lossAt(step) }, validates)) return step;
    if (validates && stopping.isValidationDue) stopping.noteLoss(lossAt(step));
  }
  return Number.POSITIVE_INFINITY;
}

const fallsUntil = (last: number) => (step: number) => 2 - Math.min(step, last) / last;

for (const epochSteps of [8, 40, 400])
  test(`EarlyStopping stops about an epoch of ${epochSteps} steps after the validation loss has stopped falling`, () => {
    const stopping = stoppingOf({ data: 'a', epochSteps }, memoryStore());
    const epochs = stepsUntilStop(stopping, fallsUntil(5 * epochSteps)) / epochSteps;
    // The last fifth of an epoch lowers the loss by less than counts as an improvement.
    assert.ok(epochs >= 5.8 && epochs <= 7, `${epochs}`);
    assert.ok(!stopping.isUnfinished);
  });

test('EarlyStopping trains a whole epoch, however flat the loss is, and takes noise for no improvement', () => {
  const stopping = stoppingOf({ data: 'a', epochSteps: 300 }, memoryStore());
  const steps = stepsUntilStop(stopping, (step) => 1 + 0.004 * Math.sin(step) - step * 1e-7);
  assert.ok(steps > 300 && steps < 400, `${steps}`);
});

test('EarlyStopping goes by the training loss without a validation split', () => {
  const stopping = stoppingOf({ data: 'a', epochSteps: 0.25 }, memoryStore());
  const steps = stepsUntilStop(stopping, fallsUntil(20), false);
  assert.ok(steps > 20 && steps < 30, `${steps}`);
});

test('EarlyStopping stays finished over a restart, and begins anew with other data', () => {
  const store = memoryStore();
  stepsUntilStop(stoppingOf({ data: 'a', epochSteps: 4 }, store), fallsUntil(8));
  assert.ok(!stoppingOf({ data: 'a', epochSteps: 4 }, store).isUnfinished);
  const other = stoppingOf({ data: 'b', epochSteps: 4 }, store);
  assert.ok(other.isUnfinished);
  assert.ok(stepsUntilStop(other, (step) => 10 * fallsUntil(30)(step)) > 30);
});

test('EarlyStopping stops when a whole epoch is fitted, and not for one lucky batch or before the first epoch is over', () => {
  const stopsAt = (lossAt: (step: number) => number) => {
    const stopping = stoppingOf({ data: 'a', epochSteps: 10 }, memoryStore());
    for (let step = 1; ; step++) {
      if (!stopping.announce({ steps: 1, loss: lossAt(step) }, true)) return step;
      stopping.noteLoss(1 - step / 50);
    }
  };
  assert.equal(
    stopsAt((step) => (step === 12 || step > 20 ? 0 : 1)),
    30,
  );
  assert.equal(
    stopsAt(() => 0),
    10,
  );
});

test('stepsLeftMin is never later than the stop, and is an epoch at first', () => {
  const falling = [(step: number) => 2 - Math.min(step, 90) / 90, (step: number) => 0.8 ** step, () => 1];
  for (const epochSteps of [8, 40, 400])
    for (const lossAt of falling) {
      const store = memoryStore();
      const stopping = stoppingOf({ data: 'a', epochSteps }, store);
      const earliest: number[] = [];
      let step = 1;
      for (; stopping.announce({ steps: 1, loss: lossAt(step) }, true); step++) {
        earliest.push(step + (stepsLeftMin(store) ?? Number.NaN));
        if (stopping.isValidationDue) stopping.noteLoss(lossAt(step));
      }
      assert.deepEqual([earliest[0], stepsLeftMin(store)], [epochSteps, 0]);
      assert.ok(Math.max(...earliest) <= step, `${Math.max(...earliest)} after ${step}`);
    }
});

test('EarlyStopping follows the slow gains of a classifier, at which it stops a language model', () => {
  const slowly = (step: number) => 1 - 0.01 * (Math.min(step, 800) / 40);
  const stepsWith = (stepRows?: number) =>
    stepsUntilStop(stoppingOf({ data: 'a', epochSteps: 40, stepRows }, memoryStore()), slowly);
  assert.ok(stepsWith() < 100);
  const steps = stepsWith(64);
  assert.ok(steps >= 920 && steps <= 960, `${steps}`);
});

test('EarlyStopping lets a model from scratch cross a plateau and gain slowly, and validates it less often', () => {
  const lossAt = (step: number) => 4 - 1e-4 * Math.min(2_000, Math.max(0, step - 100));
  const stopsAt = (isFromScratch: boolean) =>
    stepsUntilStop(stoppingOf({ data: 'a', epochSteps: 50, isFromScratch }, memoryStore()), lossAt);
  assert.ok(stopsAt(false) < 100);
  assert.ok(stopsAt(true) > 2_100 && stopsAt(true) < 2_400, `${stopsAt(true)}`);

  let validations = 0;
  const long = stoppingOf({ data: 'a', epochSteps: 1_280, isFromScratch: true }, memoryStore());
  stepsUntilStop(long, () => {
    validations++;
    return 1;
  });
  assert.equal(validations, 11);
});

test('EarlyStopping of study material goes by the quiz, whatever the training loss is', () => {
  function stepsWith(quizAt: (step: number) => [loss: number, recall: number], hasPassages = false) {
    const stopping = stoppingOf({ data: 'a', epochSteps: 4, studies: true, hasPassages }, memoryStore());
    let step = 1;
    for (; stopping.announce({ steps: 1, loss: 0 }, true); step++)
      if (stopping.isValidationDue) stopping.noteLoss(...quizAt(step));
    return step;
  }
  assert.equal(
    stepsWith((step) => [1 / step, step >= 80 ? 1 : 0.5]),
    81,
  );
  assert.equal(
    stepsWith((step) => [1 / Math.min(step, 16), 0.5]),
    49,
  );
  assert.equal(
    stepsWith((step) => [1 / step, 0.5]),
    55 * 4 + 1,
  );
  assert.deepEqual(
    [false, true].map((hasPassages) => stepsWith(() => [0, 1], hasPassages)),
    [9, 17],
  );
});

test('EarlyStopping begins anew once, if the model forgot the study material between two starts', () => {
  const store = memoryStore();
  const start = () => stoppingOf({ data: 'a', epochSteps: 4, studies: true }, store);
  function study(stopping: EarlyStopping) {
    stopping.noteLoss(0.1, 1);
    assert.equal(stopping.announce({ steps: 1, loss: 0 }, true), false);
    return stopping;
  }
  assert.equal(study(start()).noteFinalRecall(0), false);
  const returned = start();
  assert.equal(returned.noteFinalRecall(0.9), false);
  assert.equal(returned.noteFinalRecall(0.75), true);
  assert.ok(start().isUnfinished, 'a crash does not end it');
  assert.equal(study(returned).noteFinalRecall(0), false);
});

test('EarlyStopping without memorizing ends after three epochs, later at a low rate, and sooner if it overfits', () => {
  const stepsAt = (rate, lossAt) =>
    stepsUntilStop(
      stoppingOf({ data: 'a', epochSteps: 40, exposureOf: (steps) => (rate * steps) / 40 }, memoryStore()),
      lossAt,
    );
  const falling = (step) => 100 / step;
  assert.deepEqual([stepsAt(0.6, falling), stepsAt(0.25, falling)], [120, 200]);
  assert.equal(
    stepsAt(0.6, (step) => 1 + Math.abs(step - 21)),
    62,
  );
});

test('EarlyStopping without memorizing exceeds three epochs of tiny data only while the validation loss falls', () => {
  const stepsWithBest = (best) =>
    stepsUntilStop(
      stoppingOf({ data: 'a', epochSteps: 3.5, exposureOf: (steps) => steps / 7 }, memoryStore()),
      (step) => 1 + 0.01 * Math.abs(step - best),
    );
  assert.deepEqual([3, 13, 50].map(stepsWithBest), [11, 16, 24]);
});

test('EarlyStopping follows the validation loss alone with stopping.epochsMax off', () => {
  const init = { data: 'a', epochSteps: 40, exposureOf: (steps) => steps / 40 };
  const stopsAt = (set) => stepsUntilStop(stoppingOf({ ...init, set }, memoryStore()), fallsUntil(400));
  assert.deepEqual([stopsAt({}), stopsAt({ 'stopping.epochsMax': 5 })], [120, 200]);
  const late = stopsAt({ 'stopping.epochsMax': 0 });
  assert.ok(late > 400 && late < 480, `${late}`);
});

test('EarlyStopping quizzes a small peer as often in a run with rare validations', () => {
  const firstQuizWith = (set) => {
    const stopping = stoppingOf({ data: 'a', epochSteps: 4, studies: true, set }, memoryStore());
    let step = 0;
    for (; !stopping.isValidationDue; step++) stopping.announce({ steps: 1, loss: 1 }, true);
    return step;
  };
  assert.deepEqual(
    [0, 128, 2].map((steps) => firstQuizWith({ 'stopping.validationStepsMax': steps })),
    [8, 8, 2],
  );
});

test('EarlyStopping keeps its patience for the joint rounds after steps without a quorum', () => {
  const stepsAfterMeeting = (deltaStepsMax) => {
    const stopping = stoppingOf({ data: 'a', epochSteps: 40, deltaStepsMax }, memoryStore());
    stopping.noteLoss(1);
    stopping.announce({ steps: 100, loss: 0.5 }, true);
    stopping.noteLoss(1.2);
    return stepsUntilStop(stopping, () => 1.2);
  };
  assert.equal(stepsAfterMeeting(undefined), 1);
  assert.ok(stepsAfterMeeting(8) >= 40);
});
