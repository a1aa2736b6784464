import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, EngineError, exampleRun, parseRunConfig } from '@murmuration/base';
import { deltaBytesMax } from '@murmuration/delta';
import type { Engine } from '@murmuration/engine';
import type { ReplicaView } from '@murmuration/protocol';
import { type Clock, stopClockAndTimers } from '../../../test/clock.ts';
import { until } from '../../../test/until.ts';
import { newcomerWarmupRounds, stuckRestMs, trainCallsMax } from '../src/defaults.ts';
import { EngineLane } from '../src/engine-lane.ts';
import { wait } from '../src/task.ts';
import { TrainingPace } from '../src/training-pace.ts';
import { createParts, taskOf } from './parts.ts';

const time = { wallSeconds: 1, trainingSeconds: 1, evaluationSeconds: 0, callsSeconds: 0 };
const block = cidOf(new Uint8Array());
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(() => setImmediate(resolve)));

function withLane(onFailure?: (error: unknown) => void) {
  const parts = createParts(onFailure);
  return { ...parts, lane: new EngineLane(parts.runner) };
}

test('TrainingPace asks for fewer values when the line is slow, and for more when it is fast again', async () => {
  const parameters = 1_000_000;
  const run = parseRunConfig({ ...exampleRun, initial: { ...exampleRun.initial, parameters } });
  const bytesOf = (k: number): number => deltaBytesMax(parameters, { k, bits: 1 });
  const tokensPerRound = 5 * 8 * 32;
  const chosen: number[] = [];
  const enough = Promise.withResolvers<void>();
  let step = 0;
  let encodedSteps = 0;
  let servedBytes = 0;
  const pace = new TrainingPace(
    { run, step: 0 },
    {
      trainer: {
        async train({ steps }) {
          step += steps;
          const stepsSinceEncode = step - encodedSteps;
          return { step, stepsSinceEncode, loss: 1, tokensPerSecond: tokensPerRound / 2, time };
        },
        async pause() {},
        async encode({ k = run.delta.k, base, baseHeight }) {
          chosen.push(k);
          const steps = step - encodedSteps;
          encodedSteps = step;
          servedBytes += 2 * bytesOf(k);
          if (chosen.length === 3) enough.resolve();
          return {
            blob: base,
            bytes: new Uint8Array(bytesOf(k)),
            base,
            baseHeight,
            norm: 1,
            tokens: (steps * tokensPerRound) / run.round.steps,
            steps,
            loss: 1,
          };
        },
      },
      ...withLane(enough.reject),
      line: () => ({
        uplink: { bytesPerSecond: 2 * bytesOf(chosen.length < 2 ? 30 : 64), servedBytes },
        peers: 4,
      }),
      view: () =>
        ({
          phase: 'running',
          waiting: [],
          head: { block, height: 0 },
          mayContribute: true,
          members: [],
        }) as unknown as ReplicaView,
      laneFollowsView: () => true,
      isApplied: () => true,
      *onDelta() {},
      onProgress: () => {},
    },
  );
  pace.start();
  await enough.promise;
  pace.stop();
  assert.deepEqual(chosen.slice(0, 3), [16, 30, 64]);
});

/**
 * The pace at an engine that does a step when it is told to, in the order of the calls, as the child does: an encode
 * comes before the rest of an order.
 */
function stage({
  isFrugal = false,
  stepsPerOrder,
  ...round
}: {
  readonly steps: number;
  readonly overlapSteps: number;
  readonly isFrugal?: boolean;
  readonly stepsPerOrder?: number;
}) {
  const run = parseRunConfig({ ...exampleRun, round: { ...exampleRun.round, ...round } });
  const orders: { left: number; resolve(): void }[] = [];
  const encoded: number[] = [];
  const view = {
    phase: 'running',
    head: { block, height: 0 },
    mayContribute: true,
    waiting: [],
    members: [],
  };
  const lane = { followsView: true, isApplied: true, isFileHeld: false };
  let [step, encodedSteps] = [0, 0];
  const parts = withLane();
  const pace = new TrainingPace(
    { run, step: 0, isFrugal, stepsPerOrder },
    {
      trainer: {
        async train({ steps }) {
          await new Promise<void>((resolve) => orders.push({ left: steps, resolve }));
          return { step, stepsSinceEncode: step - encodedSteps, loss: 1, tokensPerSecond: 1, time };
        },
        async pause() {},
        async encode({ base, baseHeight }) {
          if (lane.isFileHeld) throw new EngineError('held', { code: 'disk', heldFile: 'last-delta-0' });
          const steps = step - encodedSteps;
          encodedSteps = step;
          encoded.push(steps);
          const delta = { blob: base, bytes: new Uint8Array(9), base, baseHeight };
          return { ...delta, norm: 1, tokens: 1, steps, loss: 1 };
        },
      },
      ...parts,
      line: () => ({ uplink: { bytesPerSecond: undefined, servedBytes: 0 }, peers: 3 }),
      view: () => view as unknown as ReplicaView,
      laneFollowsView: () => lane.followsView,
      isApplied: () => lane.isApplied,
      onDelta: () =>
        taskOf(() =>
          Object.assign(view, { mayContribute: false, waiting: [{ baseHeight: view.head.height }] }),
        ),
      onProgress() {},
    },
  );
  return {
    pace,
    runner: parts.runner,
    engineLane: parts.lane,
    view,
    lane,
    orders,
    encoded,
    /** The engine does as many steps of what it was told as it can; gives how many that were. */
    async work(steps: number): Promise<number> {
      let done = 0;
      for (; done < steps && orders[0]; done++) {
        step += 1;
        orders[0].left -= 1;
        if (orders[0].left === 0) orders.shift()?.resolve();
        await settled();
      }
      return done;
    },
    /** A block takes the pending delta. */
    async certify(): Promise<void> {
      Object.assign(view, { mayContribute: true, waiting: [] });
      pace.viewChanged();
      await settled();
    },
  };
}

test('TrainingPace has the next order in the engine before it has heard of the last, up to the overlap', async () => {
  const { pace, orders, encoded, work, certify } = stage({ steps: 3, overlapSteps: 7 });
  pace.start();
  await settled();
  assert.deepEqual(
    orders.map(({ left }) => left),
    [3],
  );
  assert.equal(await work(3), 3);
  assert.deepEqual([encoded, orders.length], [[3], 2]);
  for (let done = 1; done <= 5; done++) {
    assert.equal(await work(1), 1);
    assert.ok(orders.length > 0, `nothing to do after ${done} steps`);
  }
  assert.equal(await work(100), 2);
  await certify();
  assert.deepEqual(encoded, [3, 7]);
  assert.ok(orders.length > 0);
  pace.stop();
  await work(100);
});

test('TrainingPace leaves the lane free while a file is held, and sends the same steps afterwards', async () => {
  const { pace, lane, engineLane, encoded, work } = stage({ steps: 3, overlapSteps: 0 });
  lane.isFileHeld = true;
  pace.start();
  await settled();
  await work(3);
  await until('the lane is free', () => engineLane.isEmpty);
  assert.equal(encoded.length, 0);
  lane.isFileHeld = false;
  await until('it has sent', () => encoded.length > 0);
  pace.stop();
  assert.deepEqual(encoded, [3]);
});

test('TrainingPace gives longer orders where each one costs an exchange of the parameters', async () => {
  const { pace, orders, work } = stage({ steps: 6, overlapSteps: 8, stepsPerOrder: 3 });
  pace.start();
  await settled();
  await work(6);
  assert.deepEqual(
    orders.map(({ left }) => left),
    [3, 3],
  );
  pace.stop();
  await work(100);
});

test('TrainingPace encodes as soon as it may, also in the middle of an order, and knows what is left then', async () => {
  const { pace, encoded, work, certify } = stage({ steps: 3, overlapSteps: 20 });
  pace.start();
  await settled();
  await work(3);
  await work(7);
  await certify();
  assert.deepEqual(encoded, [3, 7]);
  await work(2);
  await certify();
  assert.deepEqual(encoded, [3, 7], 'two steps are fewer than a round has');
  await work(3);
  assert.equal(encoded.length, 3);
  assert.ok((encoded[2] as number) >= 3 && (encoded[2] as number) <= 5, `${encoded}`);
  pace.stop();
  await work(100);
});

test('TrainingPace without overlap waits for the block that takes its delta', async () => {
  const { pace, orders, encoded, work, certify } = stage({ steps: 3, overlapSteps: 0 });
  pace.start();
  await settled();
  assert.equal(await work(100), 3);
  assert.deepEqual([encoded, orders.length], [[3], 0]);
  await certify();
  assert.equal(await work(100), 3);
  assert.deepEqual(encoded, [3, 3]);
  pace.stop();
});

test('TrainingPace trains on while nothing is decided, unless steps use up a privacy budget: then as much as a round has', async (t) => {
  const clock = stopClockAndTimers(t);
  for (const isFrugal of [false, true]) {
    const { pace, view, work } = stage({ steps: 3, overlapSteps: 4, isFrugal });
    pace.start();
    await settled();
    assert.equal(await work(100), isFrugal ? 6 : 7);
    assert.equal(view.waiting.length, 1, 'the delta waits for a block');
    clock.advance(exampleRun.round.viewTimeoutMs);
    await settled();
    assert.equal((await work(1)) > 0, !isFrugal);
    pace.stop();
    await work(100);
  }
});

test('TrainingPace encodes only where the engine is, or will be once the lane is done', async () => {
  for (const reason of ['followsView', 'isApplied'] as const) {
    const { pace, lane, encoded, work, certify } = stage({ steps: 3, overlapSteps: 9 });
    lane[reason] = false;
    pace.start();
    await settled();
    await work(3);
    assert.deepEqual(encoded, [], reason);
    lane[reason] = true;
    await certify();
    assert.deepEqual(encoded, [3], reason);
    pace.stop();
    await work(100);
  }
});

test('TrainingPace makes no delta for a head that another one has been announced for in the meantime', async () => {
  const { pace, runner, view, lane, encoded, work, certify } = stage({ steps: 3, overlapSteps: 9 });
  lane.followsView = false;
  pace.start();
  await settled();
  await work(3);
  lane.followsView = true;
  runner.spawn(
    taskOf(() => {
      pace.viewChanged();
      view.mayContribute = false;
    }),
  );
  await settled();
  const before = [...encoded];
  await certify();
  pace.stop();
  await work(100);
  assert.deepEqual([before, encoded], [[], [3]]);
});

test('TrainingPace of a newcomer warms its optimizer up before the first delta', async () => {
  const { pace, view, encoded, work } = stage({ steps: 3, overlapSteps: 0 });
  view.head = { block, height: 9 };
  pace.start();
  await settled();
  const warmup = newcomerWarmupRounds * 3;
  await work(warmup - 1);
  assert.deepEqual(encoded, []);
  await work(1);
  assert.deepEqual(encoded, [warmup]);
  pace.stop();
});

/** The pace at an engine whose calls are these; `failed` resolves with what ends its session. */
function paceAt(engine: Pick<Engine, 'train' | 'encode'>, onBudgetSpent = (): void => assert.fail('spent')) {
  const failure = Promise.withResolvers<unknown>();
  const view = {
    phase: 'running',
    head: { block, height: 0 },
    mayContribute: true,
    waiting: [],
    members: [],
  };
  const pace = new TrainingPace(
    { run: parseRunConfig(exampleRun), step: 0 },
    {
      trainer: { ...engine, pause: async () => {} },
      ...withLane(failure.resolve),
      line: () => ({ uplink: { bytesPerSecond: undefined, servedBytes: 0 }, peers: 3 }),
      view: () => view as unknown as ReplicaView,
      laneFollowsView: () => true,
      isApplied: () => true,
      *onDelta() {},
      onProgress() {},
      onBudgetSpent,
    },
  );
  return { pace, failed: failure.promise };
}

test('TrainingPace trains on where there is no delta of what was trained', async () => {
  const encodes = Promise.withResolvers<string>();
  let [step, encoded] = [0, 0];
  const { pace, failed } = paceAt({
    async train({ steps }) {
      await settled();
      step += steps;
      return { step, stepsSinceEncode: steps, loss: 1, tokensPerSecond: 1, time };
    },
    async encode() {
      encoded++;
      if (encoded === 4) encodes.resolve('four times');
      const code = encoded % 2 === 0 ? 'not-finite' : 'nothing-to-encode';
      throw new EngineError('no delta', { code });
    },
  });
  pace.start();
  assert.equal(await Promise.race([encodes.promise, failed]), 'four times');
  pace.stop();
});

/** Lets so many view time-outs pass; after each, the pace and its engine do all that they can. */
async function pass(clock: Clock, timeouts: number): Promise<void> {
  for (let passed = 0; passed < timeouts; passed++) {
    clock.advance(exampleRun.round.viewTimeoutMs);
    await settled();
  }
}

const spentBudget = (): EngineError => new EngineError('nothing is left', { code: 'budget-spent' });

test('TrainingPace ends with the privacy budget, says so once, and sends what was trained before', async (t) => {
  const clock = stopClockAndTimers(t);
  const told: string[] = [];
  let [step, calls] = [0, 0];
  const { pace, failed } = paceAt(
    {
      async train({ steps }) {
        calls++;
        await settled();
        if (step > 0) throw spentBudget();
        step = steps - 2;
        return { step, stepsSinceEncode: step, loss: 1, tokensPerSecond: 1, time };
      },
      async encode({ base, baseHeight }) {
        told.push('encode');
        const delta = { blob: base, bytes: new Uint8Array(9), base, baseHeight };
        return { ...delta, norm: 1, tokens: 1, steps: step, loss: 0, spent: 8 };
      },
    },
    () => told.push('spent'),
  );
  void failed.then((error) => assert.ifError(error));
  pace.start();
  await pass(clock, 10);
  const ordered = calls;
  for (let change = 0; change < 5; change++) {
    pace.viewChanged();
    await pass(clock, 1);
  }
  assert.deepEqual(told, ['spent', 'encode']);
  assert.equal(calls, ordered, 'a spent engine is told to train again');
  pace.stop();
});

test('TrainingPace goes on without deltas where the budget is spent before one is encoded', async (t) => {
  const clock = stopClockAndTimers(t);
  let [encodes, trainings, spent] = [0, 0, 0];
  const { pace, failed } = paceAt(
    {
      async train({ steps }) {
        trainings++;
        await settled();
        return { step: trainings * steps, stepsSinceEncode: steps, loss: 1, tokensPerSecond: 1, time };
      },
      async encode() {
        encodes++;
        throw spentBudget();
      },
    },
    () => void spent++,
  );
  void failed.then((error) => assert.ifError(error));
  pace.start();
  await pass(clock, 10);
  const ordered = trainings;
  pace.viewChanged();
  await pass(clock, 5);
  assert.equal(spent, 1);
  assert.ok(encodes >= 1 && encodes <= 2, `${encodes} times`);
  assert.equal(trainings, ordered);
  pace.stop();
});

test('TrainingPace lets an engine rest that does not get on, and stops during the rest', async (t) => {
  const clock = stopClockAndTimers(t);
  let calls = 0;
  const { pace } = paceAt({
    async train() {
      calls++;
      return { step: 0, stepsSinceEncode: 0, loss: 0, tokensPerSecond: 0, time };
    },
    encode: () => assert.fail('there is nothing to encode'),
  });
  pace.start();
  await settled();
  const first = calls;
  assert.ok(first >= 1 && first <= trainCallsMax, `${first} calls`);
  clock.advance(stuckRestMs - 1);
  await settled();
  assert.equal(calls, first);
  clock.advance(1);
  await settled();
  assert.equal(calls, 2 * first);
  pace.stop();
});

test('TrainingPace without overlap orders no step until the engine has applied the newest block', async () => {
  const { pace, engineLane, orders, encoded, work, certify } = stage({ steps: 1, overlapSteps: 0 });
  pace.start();
  await settled();
  await work(1);
  assert.deepEqual([encoded, orders.length], [[1], 0]);
  const applied = Promise.withResolvers<void>();
  engineLane.enqueue(wait(applied.promise));
  await certify();
  assert.equal(orders.length, 0);
  applied.resolve();
  await settled();
  assert.equal(orders.length, 1);
  pace.stop();
  await work(1);
});

test('TrainingPace orders its first step only after the rounds that a crash left to apply', async () => {
  const { pace, engineLane, orders, work } = stage({ steps: 1, overlapSteps: 1 });
  const applied = Promise.withResolvers<void>();
  engineLane.enqueue(wait(applied.promise));
  pace.start();
  await settled();
  assert.equal(orders.length, 0);
  applied.resolve();
  await settled();
  assert.equal(orders.length, 1);
  pace.stop();
  await work(1);
});
