import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { stopClockAndTimers } from '../../../test/clock.ts';
import { until } from '../../../test/until.ts';
import { socketPathOf } from '../src/exchange-folder.ts';
import {
  makeZeros,
  type RunMessage,
  startTrainer,
  type Trainer,
  type TrainerInit,
  type TrainOrder,
  trainerCommand,
  type Waiting,
  writeArrays,
} from '../src/index.ts';
import { tellWaiting } from '../src/silence.ts';

const program = fileURLToPath(new URL('./classifier-trainer.ts', import.meta.url));
const [rows, features, width, classes] = [16, 4, 8, 3];

/** A classifier of 4 features, 80 steps of samples whose label is the largest of the first three, and a folder. */
function setting(t: TestContext): { directory: string; run: RunMessage; order: TrainOrder } {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-trainer-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const shapes = { wide: [features, width], bias: [width], tall: [width, classes] };
  let length = 0;
  const tensors = Object.entries(shapes).map(([name, shape]) => {
    const place = { name, shape, offset: length, decays: shape.length > 1 };
    length += shape.reduce((product, size) => product * size, 1);
    return place;
  });
  const [parameters, trained, samples] = ['parameters', 'trained', 'samples'].map((name) =>
    join(directory, name),
  );
  if (!parameters || !trained || !samples) throw new Error('expected three paths');
  makeZeros(trained, 4 * length);
  writeArrays(parameters, [Float32Array.from({ length }, (_, index) => Math.sin(index) / 2)], 'w');
  const count = 80 * rows;
  const pixels = Float32Array.from({ length: count * features }, (_, index) => Math.sin(7 * index * index));
  const labels = BigInt64Array.from({ length: count }, (_, row) => {
    const first = [...pixels.subarray(row * features, row * features + classes)];
    return BigInt(first.indexOf(Math.max(...first)));
  });
  writeArrays(samples, [pixels, labels], 'w');
  const inner = { optimizer: { momentum: 0.9 }, weightDecay: 0, clipNorm: 1 };
  return {
    directory,
    run: {
      graph: '',
      run: { inner },
      seed: 'seed',
      parameters: { file: parameters, length, tensors },
      trained,
      inputs: [],
    },
    order: {
      steps: 80,
      learningRate: 0.1,
      changed: true,
      fresh: false,
      seconds: 60,
      samples: {
        file: samples,
        inputs: [
          { name: 'pixels', type: 'float32', shape: [80, 1, rows, features], offset: 0 },
          { name: 'label', type: 'int64', shape: [80, 1, rows], offset: pixels.byteLength },
        ],
      },
    },
  };
}

async function start(
  t: TestContext,
  init: Omit<TrainerInit, 'command'>,
  ...words: string[]
): Promise<Trainer> {
  const trainer = await startTrainer({ command: [process.execPath, program, ...words], ...init });
  t.after(() => trainer.close());
  return trainer;
}

const pidIn = (directory: string): number => Number(readFileSync(join(directory, 'pid'), 'utf8'));

/** A process that has ended may stay in the list until somebody asks how. */
function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

test('startTrainer trains a model by a program of its own, whose loss falls', async (t) => {
  const { order, ...init } = setting(t);
  const trainer = await start(t, init);
  assert.deepEqual([trainer.name, trainer.samples, trainer.gradients], ['plain loops', 'given', true]);
  const seen: number[] = [];
  const first = await trainer.train({ ...order, steps: 10 }, ({ steps }) => seen.push(steps));
  assert.deepEqual(seen, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  assert.deepEqual([first.steps, first.tokens, first.skipped], [10, 10 * rows, 0]);
  const second = await trainer.train({ ...order, changed: false });
  assert.ok(second.loss < 0.9 * first.loss, `${first.loss} → ${second.loss}`);
  const { samples } = order;
  assert.ok(samples);
  const loss = await trainer.gradient({ changed: true, samples });
  assert.ok(Math.abs(loss - first.loss) < 0.3);
});

test('only the owner can reach a trainer, and nothing of it is left when it is closed', async (t) => {
  const { order, ...init } = setting(t);
  const trainer = await start(t, init);
  const socket = socketPathOf(init.directory);
  assert.equal(statSync(dirname(socket)).mode & 0o777, 0o700);
  const pid = pidIn(init.directory);
  await trainer.close();
  assert.ok(!isAlive(pid) && !existsSync(dirname(socket)));
  assert.equal(readFileSync(join(init.directory, 'kept'), 'utf8'), '0', 'it could keep what it needs');
  await assert.rejects(trainer.train(order), { code: 'closed' });
});

test('a trainer ends an order when it is told to stop, and when its time is over', async (t) => {
  const { order, ...init } = setting(t);
  const trainer = await start(t, init, '--holds-at', '3');
  const stopped = await trainer.train(order, ({ steps }) => steps === 3 && trainer.stop());
  assert.equal(stopped.steps, 3);
  const late = await trainer.train({ ...order, seconds: 0 });
  assert.equal(late.steps, 0);
});

test('a trainer that is killed, hangs or speaks nonsense says so, and its process is gone', async (t) => {
  const { order, ...init } = setting(t);
  const { directory } = init;
  const killed = await start(t, init, '--holds-at', '2');
  const dying = killed.train(order, ({ steps }) => steps === 2 && process.kill(pidIn(directory), 'SIGKILL'));
  await assert.rejects(dying, { code: 'ended', message: /exited \(SIGKILL\)/ });
  await assert.rejects(killed.train(order), { code: 'ended' });
  const limits = { lateMs: 100 };
  const hanging = await start(t, { ...init, limits }, '--hangs-at', '2');
  await assert.rejects(hanging.train({ ...order, seconds: 0.2 }), { code: 'silent' });
  await hanging.close();
  assert.ok(!isAlive(pidIn(directory)));
  const trained = { kind: 'trained', id: 1, steps: 5, loss: 1, tokens: 5 };
  const nonsense = [
    'Epoch 1 of 3',
    '[]',
    JSON.stringify({ ...trained, id: 9 }),
    JSON.stringify({ ...trained, steps: 81 }),
    JSON.stringify({ ...trained, tokens: -1 }),
    JSON.stringify({ ...trained, loss: null }),
    JSON.stringify({ ...trained, kind: 'ready' }),
    JSON.stringify(trained).replace('"loss":1', '"loss":NaN'),
    'x'.repeat(70_000),
  ];
  for (const says of nonsense) {
    rmSync(join(directory, 'said'), { force: true });
    const trainer = await start(t, init, '--says', says);
    await assert.rejects(trainer.train(order), { code: 'nonsense', name: 'TrainerError' }, says.slice(0, 80));
  }
});

test('a trainer that falls silent is told of long before its time is over, and does not hold up a stop', async (t) => {
  const { order, ...init } = setting(t);
  const told = Promise.withResolvers<Waiting>();
  const onWaiting = (waiting: Waiting): void => void (waiting.isAtWork && told.resolve(waiting));
  const limits = { patientMs: 200, closeMs: 200 };
  const trainer = await start(t, { ...init, limits, onWaiting }, '--hangs-at', '90');
  await trainer.train(order);
  const answer = trainer.train({ ...order, changed: false, seconds: 3_600 });
  assert.match((await told.promise).output, /output\.log$/);
  trainer.stop();
  await assert.rejects(answer, { code: 'silent', message: /did not stop within \d\d? s: .* may be hung/ });
});

test('a trainer of a large model has more time to answer, also after a stop', async (t) => {
  const { order, run, directory } = setting(t);
  const large = { ...run, parameters: { ...run.parameters, length: 8e9 } };
  const trainer = await start(t, { directory, run: large, limits: { lateMs: 50 } }, '--hangs-at', '1');
  const answer = trainer.train({ ...order, seconds: 0.1 }).catch(({ code }) => code);
  assert.equal(await Promise.race([answer, sleep(400, 'awaited')]), 'awaited');
  trainer.stop();
  assert.equal(await Promise.race([answer, sleep(400, 'awaited')]), 'awaited');
});

test('the PyTorch trainer is not told of a Slurm step that runs the peer', async (t) => {
  const { order: _, ...init } = setting(t);
  process.env.SLURM_STEP_NUM_TASKS = '2';
  t.after(() => delete process.env.SLURM_STEP_NUM_TASKS);
  const starting = (...launch: string[]): Promise<Trainer> =>
    startTrainer({ ...init, ...trainerCommand({ program: ['torch'], launch }) });
  await assert.rejects(starting('sh', '-c', 'echo "tasks: [$SLURM_STEP_NUM_TASKS]"; exit 1'), {
    message: /tasks: \[\]$/,
  });
  await assert.rejects(starting('no-such-launcher'), {
    code: 'not-started',
    message: /no-such-launcher.*Install/,
  });
});

test('startTrainer says why a program does not start', async (t) => {
  const { order: _, ...init } = setting(t);
  const starting = (...command: string[]): Promise<Trainer> => startTrainer({ ...init, command });
  await assert.rejects(starting('no-such-program'), {
    code: 'not-started',
    message: /no-such-program.*Install/,
  });
  await assert.rejects(starting(), { code: 'not-started' });
  await assert.rejects(starting(process.execPath, program, '--refuses'), {
    code: 'refused',
    message: /none of a classifier/,
  });
  const failing = starting(
    process.execPath,
    '-e',
    'console.error("\\u001b[31mno torch\\u001b[0m"); process.exit(3)',
  );
  await assert.rejects(failing, { code: 'ended', message: 'The trainer exited (exit code 3): no torch' });
  assert.match(readFileSync(join(init.directory, 'output.log'), 'utf8'), /no torch/);
  const silent = startTrainer({ ...init, command: ['sleep', '60'], limits: { startMs: 200 } });
  await assert.rejects(silent, { code: 'silent' });
  await assert.rejects(starting('true'), {
    code: 'ended',
    message: /MURMURATION_TRAINER \(see .*PROTOCOL\.md/,
  });
  const aborted = startTrainer({ ...init, command: ['sleep', '60'], signal: AbortSignal.timeout(100) });
  await assert.rejects(aborted, { code: 'closed' });
  await assert.rejects(startTrainer({ ...init, command: ['true'], platform: 'win32' }), {
    code: 'wrong-system',
    message: /WSL/,
  });
});

test('startTrainer tells now and then that a program is not ready', async (t) => {
  const { order: _, ...init } = setting(t);
  const waits: Waiting[] = [];
  const stop = new AbortController();
  const silent = startTrainer({
    ...init,
    command: ['sleep', '60'],
    limits: { patientMs: 50 },
    onWaiting: (waiting) => void (waits.push(waiting) === 2 && stop.abort()),
    signal: stop.signal,
  });
  await assert.rejects(silent, { code: 'closed' });
  assert.ok(waits.length >= 2);
  assert.ok(waits.every(({ isConnected, output }) => !isConnected && output.endsWith('output.log')));
});

test('tellWaiting reports whenever the time has doubled, until it is stopped', (t) => {
  const clock = stopClockAndTimers(t);
  const told: number[] = [];
  const waiting = tellWaiting(1_000, (seconds) => told.push(seconds));
  for (let second = 1; second <= 40; second++) {
    clock.advance(1_000);
    if (second === 10) waiting.stop();
  }
  assert.deepEqual(told, [1, 2, 4, 8]);
});

test('a trainer ends with all that it has started, also in sessions of their own', {
  skip: process.platform !== 'linux',
}, async (t) => {
  const { order: _, ...init } = setting(t);
  const script = join(init.directory, 'launch.sh');
  // As torchrun does with its ranks.
  writeFileSync(script, 'setsid sleep 300 &\necho $! > "$1/rank"\nshift\nexec "$@"\n');
  const command = ['sh', script, init.directory, process.execPath, program];
  const trainer = await startTrainer({ ...init, command });
  const rank = Number(readFileSync(join(init.directory, 'rank'), 'utf8'));
  assert.ok(isAlive(rank));
  await trainer.close();
  await until('the rank has ended', () => !isAlive(rank));
});
