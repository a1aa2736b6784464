import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { exampleRun } from '@murmuration/base';
import { parseGuarantee } from '@murmuration/privacy';
import type { TrainingTrouble } from '@murmuration/training';
import { stopClock } from '../../../test/clock.ts';
import { block, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import { until } from '../../../test/until.ts';
import type { EngineInit } from '../src/engine.ts';
import type { EngineCalls } from '../src/process/messages.ts';
import { executionOf, isAlive, startEngine, startEngineHere } from './setting.ts';

const program = fileURLToPath(new URL('../../trainer/test/classifier-trainer.ts', import.meta.url));
const trainerWith = (...words: string[]): Required<Pick<EngineInit, 'trainer'>> => ({
  trainer: { command: [process.execPath, program, ...words] },
});

const sgd = { kind: 'sgd', momentum: 0.9, nesterov: false } as const;
const setting = settingOf(classifier(), {
  data: { kind: 'arrays' },
  inner: { ...exampleRun.inner, optimizer: sgd, learningRate: 0.05, accumulate: 2 },
});
const from = { base: genesis, baseHeight: 0 };

function foldersIn(t: TestContext): { data: string[]; directory: string } {
  const folder = temporaryFolder(t);
  return { data: [writeSamples(join(folder, 'data'), 400)], directory: join(folder, 'peer') };
}

/** For a trainer with `--holds-at` or `--hangs-at`. */
const untilHeld = (directory: string): Promise<void> =>
  until('the trainer is in the middle of its order', () => existsSync(join(directory, 'trainer', 'held')));
const resume = (directory: string): void => writeFileSync(join(directory, 'trainer', 'resume'), '');

const localLoss = async (engine: EngineCalls): Promise<number> =>
  (await engine.evaluate({ parameters: 'local' })).loss;

/** An engine whose program ends with the test. */
async function startHere(
  t: TestContext,
  init: Pick<EngineInit, 'data' | 'directory' | 'trainer'>,
  tell?: (trouble: TrainingTrouble) => void,
): Promise<EngineCalls> {
  const engine = await startEngineHere(t, setting, init, tell);
  t.after(() => engine.close().catch(() => undefined));
  return engine;
}

test('Engine with a trainer makes the same steps as its own, and the same delta', async (t) => {
  const folders = foldersIn(t);
  const own = await startEngineHere(t, setting, { ...folders, directory: temporaryFolder(t) });
  const other = await startHere(t, { ...folders, ...trainerWith() });
  const states = [await own.open(genesis), await other.open(genesis)];
  assert.deepEqual(
    states.map(({ trainer }) => trainer),
    [undefined, 'plain loops'],
  );
  const before = await localLoss(other);
  for (const steps of [3, 17]) {
    const [expected, got] = [await own.train({ steps, round: 0 }), await other.train({ steps, round: 0 })];
    assert.deepEqual([got.step, got.stepsSinceEncode], [expected.step, expected.stepsSinceEncode]);
    assert.ok(Math.abs(got.loss - expected.loss) < 1e-5, `${got.loss} and ${expected.loss}`);
    assert.ok(got.tokensPerSecond > 0 && got.time.trainingSeconds > 0);
  }
  const losses = [await localLoss(own), await localLoss(other)] as const;
  assert.ok(losses[1] < before && Math.abs(losses[0] - losses[1]) < 1e-5, `${losses}`);
  const [expected, got] = [await own.encode(from), await other.encode(from)];
  assert.deepEqual([got.steps, got.tokens], [expected.steps, expected.tokens]);
  assert.ok(Math.abs(got.norm - expected.norm) < 1e-5 * expected.norm);
});

test('Engine encodes, applies, undoes and evaluates while a trainer works, and loses nothing of its steps', async (t) => {
  const folders = foldersIn(t);
  const clock = stopClock(t);
  const engine = await startHere(t, { ...folders, ...trainerWith('--holds-at', '15') });
  await engine.open(genesis);
  await engine.train({ steps: 12, round: 0 });
  const trained = await localLoss(engine);
  const training = engine.train({ steps: 60, round: 0 });
  await untilHeld(folders.directory);
  const delta = await engine.encode(from);
  assert.equal(delta.steps, 12, 'what is under way is in the next delta');
  const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
  const tensors = await engine.execute(execution, blobs);
  await engine.apply(block('1'), execution, blobs, [delta.blob]);
  assert.equal((await engine.snapshot()).tensors, tensors);
  await engine.undo(block('1'));
  await engine.apply(block('1'), execution, blobs, [delta.blob]);
  await engine.evaluate();
  clock.advance(2_000);
  resume(folders.directory);
  const { step, stepsSinceEncode, time } = await training;
  assert.deepEqual([step, stepsSinceEncode], [72, 60]);
  assert.deepEqual([time.trainingSeconds, time.wallSeconds], [2, 2]);
  assert.ok((await localLoss(engine)) < trained);
  const next = await engine.encode({ base: block('1'), baseHeight: 1 });
  assert.equal(next.steps, 60);
  assert.ok(next.loss < delta.loss && next.tokens === 60 * 16);
});

test('Engine applies blocks during an order without a copy of θ_local, and to the same result', async (t) => {
  const localAfter = async (isCopied: boolean): Promise<Uint8Array> => {
    const folders = foldersIn(t);
    const engine = await startHere(t, { ...folders, ...trainerWith('--holds-at', '15') });
    await engine.open(genesis);
    await engine.train({ steps: 12, round: 0 });
    const delta = await engine.encode(from);
    const training = engine.train({ steps: 10, round: 0 });
    await untilHeld(folders.directory);
    const file = readFileSync(join(folders.directory, 'trainer', 'parameters-file'), 'utf8');
    const start = readFileSync(file);
    const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
    const apply = () => engine.apply(block('1'), { ...execution, outerStep: 0.5 }, blobs, [delta.blob]);
    await apply();
    // An undo moves θ_local to a copy, which then takes the block at once.
    if (isCopied) await engine.undo(block('1')).then(apply);
    assert.deepEqual(readFileSync(file), start);
    resume(folders.directory);
    await training;
    await engine.train({ steps: 1, round: 1 });
    const values = readFileSync(file);
    await engine.close();
    return values;
  };
  const floats = (bytes: Uint8Array): Float32Array => new Float32Array(Uint8Array.from(bytes).buffer);
  const [postponed, copied] = [floats(await localAfter(false)), floats(await localAfter(true))];
  assert.ok(postponed.every((value, index) => Math.abs(value - (copied[index] as number)) < 1e-6));
});

test('Engine pause ends an order within a step; what it trained stays', async (t) => {
  const folders = foldersIn(t);
  const engine = await startHere(t, { ...folders, ...trainerWith('--holds-at', '7') });
  await engine.open(genesis);
  const orders = [engine.train({ steps: 1_000, round: 0 }), engine.train({ steps: 1_000, round: 0 })];
  await untilHeld(folders.directory);
  await engine.pause();
  const [first, second] = await Promise.all(orders);
  assert.deepEqual([first?.step, second?.step], [7, 7]);
  assert.equal((await engine.encode(from)).steps, 7);
});

const pidIn = (directory: string): number => Number(readFileSync(join(directory, 'trainer', 'pid'), 'utf8'));

test('Engine starts a trainer again that was killed, hung or spoke nonsense, and does all steps', async (t) => {
  const cases = [
    { words: ['--holds-at', '5'], reason: /SIGKILL/ },
    { words: ['--says', 'Epoch 1 of 3'], reason: /Epoch 1 of 3/ },
  ];
  for (const { words, reason } of cases) {
    const folders = foldersIn(t);
    const troubles: TrainingTrouble[] = [];
    const engine = await startHere(t, { ...folders, ...trainerWith(...words) }, (trouble) =>
      troubles.push(trouble),
    );
    await engine.open(genesis);
    const training = engine.train({ steps: 20, round: 0 });
    if (words.includes('--holds-at')) {
      await untilHeld(folders.directory);
      process.kill(pidIn(folders.directory), 'SIGKILL');
    }
    await until('the trainer has stopped', () => troubles.length > 0);
    resume(folders.directory);
    assert.ok((await engine.evaluate()).loss > 0, 'all else goes on');
    const { step, loss } = await training;
    assert.equal(step, 20);
    assert.ok(loss > 0 && loss < 2);
    const [trouble] = troubles;
    assert.ok(trouble?.kind === 'trainer-stopped');
    assert.deepEqual(troubles.slice(1), [{ kind: 'trainer-restarted', count: 1 }]);
    assert.match(trouble.reason, reason);
    assert.deepEqual([trouble.count, trouble.secondsToStart], [1, 1]);
  }
});

test('Engine makes the files anew that it exchanges with a trainer, when somebody has removed them', async (t) => {
  const folders = foldersIn(t);
  const troubles: TrainingTrouble[] = [];
  const engine = await startHere(t, { ...folders, ...trainerWith() }, (trouble) => troubles.push(trouble));
  await engine.open(genesis);
  await engine.train({ steps: 3, round: 0 });
  const file = readFileSync(join(folders.directory, 'trainer', 'parameters-file'), 'utf8');
  rmSync(dirname(file), { recursive: true });
  assert.equal((await engine.train({ steps: 3, round: 0 })).step, 6);
  assert.deepEqual(
    troubles.map(({ kind }) => kind),
    ['trainer-stopped', 'trainer-restarted'],
  );
});

test('Engine pauses and closes while a trainer that always stops waits for its next start', async (t) => {
  const folders = foldersIn(t);
  const troubles: TrainingTrouble[] = [];
  const command = [process.execPath, program, '--hangs-at', '1'];
  const init = { ...folders, trainer: { command, limits: { lateMs: 500 } } };
  const engine = await startHere(t, init, (trouble) => troubles.push(trouble));
  await engine.open(genesis);
  const training = engine.train({ steps: 5, round: 0 });
  await untilHeld(folders.directory);
  await engine.pause();
  assert.equal((await training).step, 0);
  const [trouble, ...others] = troubles;
  assert.ok(trouble?.kind === 'trainer-stopped' && others.length === 0);
  assert.match(trouble.reason, /did not stop/);
  await engine.close();
});

test('Engine goes on where it was after a restart, with the trainer or without it', async (t) => {
  const folders = foldersIn(t);
  let last: { readonly step: number; readonly loss: number } | undefined;
  for (const trainer of [trainerWith(), {}, trainerWith(), trainerWith()]) {
    const engine = await startHere(t, { ...folders, ...trainer });
    const { step } = await engine.open(genesis);
    if (last) assert.deepEqual({ step, loss: await localLoss(engine) }, last);
    const progress = await engine.train({ steps: 15, round: 0 });
    last = { step: progress.step, loss: await localLoss(engine) };
    await engine.close();
  }
  assert.ok(last?.step === 60 && last.loss < 0.7, `${last?.loss}`);
});

test('Engine rewinds while a trainer works, and keeps what it trains', async (t) => {
  const folders = foldersIn(t);
  const engine = await startHere(t, { ...folders, ...trainerWith('--holds-at', '7') });
  await engine.open(genesis);
  await engine.train({ steps: 5, round: 0 });
  const before = await localLoss(engine);
  const training = engine.train({ steps: 20, round: 0 });
  await untilHeld(folders.directory);
  await engine.encode(from);
  await engine.fork(genesis);
  await engine.rewind({ block: genesis, height: 0, tensors: setting.run.initial.tensors, carry: false });
  resume(folders.directory);
  const { step } = await training;
  assert.equal(step, 25);
  assert.ok((await localLoss(engine)) < before);
});

test('Engine gives up what a trainer trains where that is not finite, as for its own steps', async (t) => {
  const troubles: TrainingTrouble[] = [];
  const init = { ...foldersIn(t), ...trainerWith('--diverges') };
  const engine = await startHere(t, init, (trouble) => troubles.push(trouble));
  await engine.open(genesis);
  const before = await localLoss(engine);
  const { step } = await engine.train({ steps: 5, round: 0 });
  assert.deepEqual([step, await localLoss(engine)], [0, before]);
  const told = { kind: 'training-reset', step: 0, lostSteps: 0, learningRateShare: 1 / 4 } as const;
  assert.deepEqual(troubles, [
    { ...told, count: 1, stuck: false },
    { ...told, count: 3, stuck: true },
  ]);
  await assert.rejects(engine.encode(from), { code: 'nothing-to-encode' });
});

test('Engine counts the skipped steps of a trainer across orders of one step', async (t) => {
  for (const [skips, expected] of [
    ['2', 'steps-skipped'],
    ['3', 'training-reset'],
  ] as const) {
    const troubles: string[] = [];
    const init = { ...foldersIn(t), ...trainerWith('--skips', skips) };
    const engine = await startHere(t, init, ({ kind }) => {
      assert.notEqual(kind, 'trainer-stopped');
      troubles.push(kind);
    });
    await engine.open(genesis);
    assert.equal((await engine.train({ steps: 1, round: 0 })).step, 1);
    assert.deepEqual(troubles, [expected]);
  }
});

test('Engine warns of a warm-up that a trainer does not read, and trains', async (t) => {
  const troubles: TrainingTrouble[] = [];
  const run = { ...setting.run, recipe: { 'schedule.warmupSteps': 3 } };
  const init = { ...foldersIn(t), ...trainerWith(), run };
  const engine = await startHere(t, init, (trouble) => troubles.push(trouble));
  await engine.open(genesis);
  assert.equal((await engine.train({ steps: 2, round: 0 })).step, 2);
  assert.deepEqual(troubles, [
    { kind: 'trainer-lacks-recipe', count: 1, trainer: 'plain loops', keys: ['schedule.warmupSteps'] },
  ]);
});

test('Engine scoreDeltas asks a trainer for gradients, between two orders', async (t) => {
  const folders = foldersIn(t);
  const [own, other] = [
    await startHere(t, { ...folders, directory: temporaryFolder(t) }),
    await startHere(t, { ...folders, ...trainerWith() }),
  ];
  const scores = [];
  for (const engine of [own, other]) {
    await engine.open(genesis);
    await engine.train({ steps: 20, round: 0 });
    const delta = await engine.encode(from);
    const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
    await engine.apply(block('1'), execution, blobs, [delta.blob]);
    const training = engine.train({ steps: 40, round: 0 });
    const [score] = (await engine.scoreDeltas([{ ...delta, author: peer(1), height: 1 }], blobs)) ?? [];
    scores.push(score ?? 0);
    const { step, loss } = await training;
    assert.equal(step, 60);
    assert.ok(loss < delta.loss, 'it went on with the local parameters');
  }
  const [expected = 0, got = 0] = scores;
  assert.ok(expected > 1 && Math.abs(got - expected) < 0.2 * expected, `${scores}`);
});

test('createEngine says why a trainer does not start, and refuses one that cannot clip for private steps', async (t) => {
  const folders = foldersIn(t);
  const starting = (changes: Partial<EngineInit>) => startEngine(t, setting, { ...folders, ...changes });
  await assert.rejects(starting({ trainer: { command: ['no-such-python', '-m', 'trainer'] } }), {
    name: 'EngineError',
    code: 'trainer-failed',
    message: /cannot start no-such-python: program not found\. Install it/,
  });
  await assert.rejects(starting(trainerWith('--refuses')), {
    code: 'trainer-failed',
    message: /cannot train this run: this run is none of a classifier/,
  });
  const privacy = { guarantee: parseGuarantee('epsilon=8,delta=1e-4'), ledger: temporaryFolder(t) };
  await assert.rejects(starting({ ...trainerWith(), privacy }), {
    code: 'bad-privacy',
    message: /cannot train with differential privacy: it does not clip .*\. Use --trainer torch/,
  });
  const follower = await starting({ trainer: { command: ['no-such-python'] }, data: [] });
  assert.equal((await follower.open(genesis)).trainer, undefined);
});

test('a trainer ends when the process of its engine is killed', async (t) => {
  const folders = foldersIn(t);
  const engine = await startEngine(t, setting, { ...folders, ...trainerWith('--holds-at', '3') });
  assert.equal((await engine.open(genesis)).trainer, 'plain loops');
  const training = assert.rejects(engine.train({ steps: 1_000, round: 0 }), { code: 'engine-died' });
  await untilHeld(folders.directory);
  const pid = pidIn(folders.directory);
  const arrays = dirname(readFileSync(join(folders.directory, 'trainer', 'parameters-file'), 'utf8'));
  assert.ok(existsSync(arrays));
  process.kill(engine.pid, 'SIGKILL');
  await training;
  await until('the trainer and its files are gone', () => !isAlive(pid) && !existsSync(arrays));
  const again = await startEngine(t, setting, { ...folders, ...trainerWith() });
  await again.open(genesis);
  assert.equal((await again.train({ steps: 3, round: 0 })).step, 3);
  await again.close();
});
