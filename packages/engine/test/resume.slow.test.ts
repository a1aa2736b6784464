/** An engine that stops and goes on, gracefully or not, ends with the bits of one that did not stop. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { exampleRun, type RunConfigInput } from '@murmuration/base';
import { gpt, parametersOf } from '@murmuration/graph';
import { momentCount } from '@murmuration/training';
import { fc } from '../../../test/properties.ts';
import { block, createSetting, genesis, peer, type Setting, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { isThorough } from '../../../test/thorough.ts';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import { openCheckpoints } from '../src/disk/checkpoint.ts';
import type { CheckpointFile } from '../src/disk/checkpoint-file.ts';
import type { EngineCalls } from '../src/process/messages.ts';
import { executionOf, french, startEngine, startEngineHere } from './setting.ts';

const momentum = { momentum: 0.9, nesterov: true };
const moments = { beta1: 0.9, beta2: 0.95, epsilon: 1e-8 };
const optimizers: readonly RunConfigInput['inner']['optimizer'][] = [
  { kind: 'adamw', ...moments },
  { kind: 'sgd', ...momentum },
  { kind: 'muon', ...momentum, ...moments, iterations: 5, rateOfVectors: 0.3 },
];
const base = { base: genesis, baseHeight: 0 };

const openHere = async (...init: Parameters<typeof startEngineHere>): Promise<EngineCalls> => {
  const engine = await startEngineHere(...init);
  await engine.open(genesis);
  return engine;
};

interface SavedCheckpoint extends Pick<CheckpointFile, 'state'> {
  readonly arrays: readonly ArrayBuffer[];
}

const saved = (setting: Setting, directory: string): SavedCheckpoint => {
  const loaded = openCheckpoints(directory, setting.runId).load();
  assert.ok(loaded);
  return { state: loaded.state, arrays: loaded.lengths.map(() => loaded.arrays.take()) };
};

function assertEqualStates(left: SavedCheckpoint, right: SavedCheckpoint): void {
  assert.deepEqual(left.state, right.state);
  assert.equal(left.arrays.length, right.arrays.length);
  left.arrays.forEach((array, index) => {
    const equal = Buffer.from(array).equals(Buffer.from(right.arrays[index] as ArrayBuffer));
    assert.ok(equal, `array ${index} differs`);
  });
}

const inner = (optimizer: RunConfigInput['inner']['optimizer'], accumulate: number) => ({
  ...exampleRun.inner,
  optimizer,
  accumulate,
});

for (const optimizer of optimizers)
  test(`Engine with ${optimizer.kind}, dropout and accumulation that is closed at any step goes on to the bit`, async (t) => {
    const folder = temporaryFolder(t);
    const data = [writeSamples(join(folder, 'samples'), 100)];
    const setting = settingOf(classifier({ dropout: 0.3, normalized: true }), {
      data: { kind: 'arrays' },
      batch: 4,
      inner: inner(optimizer, 3),
    });
    const steps = 12;
    const whole = await openHere(t, setting, { directory: join(folder, 'whole'), data });
    await whole.train({ steps, round: 0 });
    await whole.close();
    const expected = saved(setting, join(folder, 'whole'));
    let count = 0;
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: 0, max: steps - 1 }), { maxLength: 3 }), async (stops) => {
        const directory = join(folder, `${count++}`);
        let done = 0;
        for (const stop of [...stops.toSorted((left, right) => left - right), steps]) {
          const engine = await openHere(t, setting, { directory, data });
          await engine.train({ steps: stop - done, round: 0 });
          await engine.close();
          done = stop;
        }
        assertEqualStates(saved(setting, directory), expected);
      }),
      { numRuns: isThorough ? 8 : 3 },
    );
  });

test('Engine that is closed in the middle of an accumulated step goes on to the bit', async (t) => {
  const folder = temporaryFolder(t);
  const setting = createSetting({ run: { inner: inner({ kind: 'adamw', ...moments }, 10) } });
  const stopped = await openHere(t, setting, { directory: join(folder, 'stopped') });
  const training = stopped.train({ steps: 1_000, round: 0 });
  // One call is served after each batch.
  for (let batch = 0; batch < 15; batch++) await stopped.memory();
  await stopped.close();
  const { step } = await training;
  const { state } = saved(setting, join(folder, 'stopped'));
  const { collected } = (state as { optimizer: { collected: number } }).optimizer;
  assert.ok(step > 0 && collected > 0 && collected < 10, `${step}, ${collected}`);
  const resumed = await openHere(t, setting, { directory: join(folder, 'stopped') });
  await resumed.train({ steps: 2, round: 0 });
  await resumed.close();
  const whole = await openHere(t, setting, { directory: join(folder, 'whole') });
  await whole.train({ steps: step + 2, round: 0 });
  await whole.close();
  assertEqualStates(saved(setting, join(folder, 'stopped')), saved(setting, join(folder, 'whole')));
});

test('Engine discards its unsent steps and its residual once for each request', async (t) => {
  const directory = temporaryFolder(t);
  const setting = createSetting();
  const trained = async (discards: number, encodes = false) => {
    const engine = await openHere(t, setting, { directory, discards });
    await engine.train({ steps: 3, round: 0 });
    if (encodes) await engine.encode(base);
    await engine.close();
    const { state, arrays } = saved(setting, directory);
    const [_first, _second, _parameters, _local, residual] = arrays;
    return { steps: state.counters.stepsSinceEncode, hasResidual: new Float32Array(residual).some(Boolean) };
  };
  await trained(0, true);
  await trained(0);
  assert.deepEqual(await trained(0), { steps: 6, hasResidual: true });
  assert.deepEqual(await trained(1), { steps: 3, hasResidual: false });
  assert.deepEqual(await trained(1), { steps: 6, hasResidual: false });
});

test('Engine that only followed in between goes on with the samples and the optimizer where they were', async (t) => {
  const directory = temporaryFolder(t);
  const setting = createSetting();
  const trained = await openHere(t, setting, { directory });
  await trained.train({ steps: 3, round: 0 });
  await trained.close();
  const expected = saved(setting, directory);
  const following = await openHere(t, setting, { directory, data: [] });
  await following.close();
  assertEqualStates(saved(setting, directory), expected);
});

/** Ends an engine in the middle of its training; one in this process is left alone, so that it saves nothing either. */
async function kill(engine: EngineCalls & { readonly pid?: number }): Promise<void> {
  const training = engine.train({ steps: 1_000_000, round: 0 });
  if (engine.pid === undefined) return engine.pause();
  const died = assert.rejects(training, { code: 'engine-died' });
  process.kill(engine.pid, 'SIGKILL');
  await died;
}

/** Trains, saves, and trains on; is killed in between if asked to. */
async function trainAndSave(
  t: TestContext,
  setting: Setting,
  init: { readonly directory: string; readonly data: readonly string[]; readonly threads: number },
  killed: 'process' | 'here' | undefined,
): Promise<void> {
  const first = await (killed === 'process' ? startEngine : startEngineHere)(t, setting, init);
  await first.open(genesis);
  await first.train({ steps: 4, round: 0 });
  await first.encode(base);
  let engine: EngineCalls = first;
  if (killed) {
    await first.train({ steps: 3, round: 0 });
    await kill(first);
    engine = await startEngineHere(t, setting, init);
    const { step } = await engine.open(genesis);
    assert.equal(step, 4);
  }
  await engine.train({ steps: 6, round: 0 });
  await engine.close();
}

for (const optimizer of optimizers)
  test(`Engine with ${optimizer.kind} that is killed after a checkpoint goes on from it to the bit`, async (t) => {
    const folder = temporaryFolder(t);
    const arrays = settingOf(classifier({ dropout: 0.3, normalized: true }), {
      data: { kind: 'arrays' },
      inner: inner(optimizer, 2),
    });
    const samples = [writeSamples(join(folder, 'samples'), 100)];
    const text = createSetting({ run: { inner: inner(optimizer, 2) } });
    const isKilled = isThorough || optimizer.kind === 'adamw';
    const settings = [
      ['text', text, [french], 2],
      ['arrays', arrays, samples, 1],
    ] as const;
    for (const [name, setting, data, threads] of isThorough ? settings : [settings[isKilled ? 0 : 1]]) {
      const [killed, whole] = [join(folder, name, 'killed'), join(folder, name, 'whole')];
      await trainAndSave(t, setting, { directory: killed, data, threads }, isKilled ? 'process' : 'here');
      await trainAndSave(t, setting, { directory: whole, data, threads }, undefined);
      assertEqualStates(saved(setting, killed), saved(setting, whole));
    }
  });

test('Engine that is killed goes on with the second moments that all have in common', async (t) => {
  const folder = temporaryFolder(t);
  const model = gpt({ vocabulary: 260, context: 32, width: 32, layers: 2, heads: 2 });
  const values = momentCount(parametersOf(model), 'adamw');
  const { delta } = exampleRun;
  const setting = settingOf(model, {
    delta: { ...delta, blobBytesMax: 65_536, moments: { values, every: 4 } },
  });
  const directoryOf = (isKilled: boolean): string => join(folder, isKilled ? 'killed' : 'whole');
  for (const isKilled of [false, true]) {
    const init = { directory: directoryOf(isKilled) };
    const start = isKilled && isThorough ? startEngine : startEngineHere;
    let engine = await start(t, setting, init);
    await engine.open(genesis);
    let parent = genesis;
    for (let height = 1; height <= 3; height++) {
      await engine.train({ steps: 2, round: height });
      const said = await engine.encode({ base: parent, baseHeight: height - 1 });
      if (isKilled) {
        await kill(engine);
        engine = await start(t, setting, init);
        await engine.open(genesis);
      }
      const { execution, blobs } = executionOf(parent, height, [{ author: peer(1), delta: said }]);
      parent = block(`${height}`);
      await engine.apply(parent, execution, blobs, [said.blob]);
    }
    await engine.close();
  }
  assertEqualStates(saved(setting, directoryOf(true)), saved(setting, directoryOf(false)));
});

for (const stepsBefore of [0, 3])
  test(`Engine without data keeps the optimizer state of ${stepsBefore} steps, and trains later to the bit`, async (t) => {
    const folder = temporaryFolder(t);
    const model = gpt({ vocabulary: 260, context: 32, width: 32, layers: 2, heads: 2 });
    const moments = { values: momentCount(parametersOf(model), 'adamw'), every: 4 };
    const setting = settingOf(model, { delta: { ...exampleRun.delta, blobBytesMax: 65_536, moments } });
    const other = await openHere(t, setting, { self: peer(2) });
    await other.train({ steps: 2, round: 0 });
    const { execution, blobs } = executionOf(genesis, 1, [
      { author: peer(2), delta: await other.encode(base) },
    ]);
    const [observed, whole] = [join(folder, 'observed'), join(folder, 'whole')];
    for (const directory of [observed, whole]) {
      const live = async (data: readonly string[], work: (engine: EngineCalls) => Promise<unknown>) => {
        const engine = await openHere(t, setting, { directory, data });
        await work(engine);
        await engine.close();
      };
      if (stepsBefore > 0) await live([french], (engine) => engine.train({ steps: stepsBefore, round: 0 }));
      await live(directory === whole ? [french] : [], (engine) =>
        engine.apply(block('1'), execution, blobs, []),
      );
      const { optimizer } = saved(setting, directory).state as { optimizer: { states: string[] } };
      assert.deepEqual(
        optimizer.states,
        directory === observed && stepsBefore === 0 ? [] : ['first', 'second'],
      );
      await live([french], (engine) => engine.train({ steps: 3, round: 1 }));
    }
    assertEqualStates(saved(setting, observed), saved(setting, whole));
  });
