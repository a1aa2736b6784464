import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { type Cid, createRandom, type FactError, nameBlob } from '@murmuration/base';
import type { ExecutionInput } from '@murmuration/delta';
import { childOptions } from '@murmuration/training';
import { block, createSetting, genesis, peer } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { isThorough } from '../../../test/thorough.ts';
import { until } from '../../../test/until.ts';
import { readCheckpoint } from '../src/disk/checkpoint.ts';
import type { Engine } from '../src/engine.ts';
import { executionOf, isAlive, startEngine, startEngineHere } from './setting.ts';

const setting = createSetting();
const base = { base: genesis, baseHeight: 0 };

test('Engine whose child is killed rejects what is pending with engine-died and calls onExit', async (t) => {
  const exits: FactError<string>[] = [];
  const engine = await startEngine(t, setting, { onExit: (error) => exits.push(error) });
  await engine.open(genesis);
  const training = engine.train({ steps: 1_000_000, round: 0 });
  const evaluation = engine.evaluate();
  await engine.memory();
  process.kill(engine.pid, 'SIGKILL');
  await assert.rejects(training, { code: 'engine-died', name: 'EngineError' });
  await assert.rejects(evaluation, { code: 'engine-died' });
  await assert.rejects(engine.memory(), { code: 'engine-died' });
  assert.deepEqual(
    exits.map(({ code, facts }) => [code, facts.reason]),
    [['engine-died', 'SIGKILL']],
  );
  await engine.close();
});

test('Engine close ends the child, keeps what was done, and refuses later calls', async (t) => {
  const directory = temporaryFolder(t);
  let exits = 0;
  const engine = await startEngine(t, setting, { directory, onExit: () => exits++ });
  await engine.open(genesis);
  const training = engine.train({ steps: 1_000_000, round: 0 });
  await engine.memory();
  await Promise.all([engine.close(), engine.close()]);
  const { step } = await training;
  assert.equal(exits, 0);
  assert.ok(!isAlive(engine.pid));
  await assert.rejects(engine.memory(), { code: 'closed' });
  const again = await startEngineHere(t, setting, { directory });
  assert.equal((await again.open(genesis)).step, step);
});

test('Engine child stays when the terminal closes or is interrupted, until its parent ends it', async (t) => {
  const engine = await startEngine(t, setting);
  await engine.open(genesis);
  for (const signal of ['SIGHUP', 'SIGINT'] as const) process.kill(engine.pid, signal);
  // The child has handled the signals by the time that it answers.
  await engine.memory();
  assert.equal((await engine.evaluate()).bytes > 0, true);
  await engine.close();
});

test('Engine child ends in the middle of its training when its parent is killed', async (t) => {
  const source = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);
  const script = `
    const { createSetting, genesis, peer } = await import(${source('../../../test/run-setting.ts')});
    const { french } = await import(${source('./setting.ts')});
    const { createEngine } = await import(${source('../src/index.ts')});
    const directory = ${JSON.stringify(temporaryFolder(t))};
    const init = { ...createSetting(), self: peer(1), directory, data: [french], threads: 1, niceness: 5 };
    const engine = await createEngine(init);
    await engine.open(genesis);
    engine.train({ steps: 1_000_000, round: 0 });
    console.log(engine.pid);`;
  const parent = spawn(
    process.execPath,
    ['--conditions=murmuration-source', '--input-type=module', '-e', script],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  t.after(() => parent.kill('SIGKILL'));
  const [line] = await once(createInterface({ input: parent.stdout }), 'line', {
    signal: AbortSignal.timeout(120_000),
  });
  const pid = Number(line);
  assert.ok(isAlive(pid));
  const niceness = Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ')[16]);
  assert.ok(niceness >= 5);
  parent.kill('SIGKILL');
  await until('the child has ended', () => !isAlive(pid));
});

test('childOptions passes on what modules need, and no script, test or debugger', () => {
  const given = [
    '--conditions=a',
    '--test',
    '--inspect-port=0',
    '--input-type=module',
    '-e',
    'code',
    '--no-warnings',
  ];
  const [young, ...own] = childOptions(given);
  assert.match(young ?? '', /^--max-semi-space-size=\d+$/);
  assert.deepEqual(own, ['--conditions=a', '--no-warnings']);
});

test('Engine refuses the checkpoint of another run', async (t) => {
  const directory = temporaryFolder(t);
  const engine = await startEngineHere(t, setting, { directory });
  await engine.open(genesis);
  await engine.close();
  const other = await startEngineHere(t, createSetting({ run: { nonce: '1'.repeat(32) } }), { directory });
  await assert.rejects(other.open(genesis), { code: 'foreign-checkpoint' });
});

test('Engine restored from its checkpoint can undo, and include the delta that was on its way', async (t) => {
  const directory = temporaryFolder(t);
  const first = await startEngineHere(t, setting, { directory });
  const { tensors } = await first.open(genesis);
  await first.train({ steps: 4, round: 0 });
  const one = await first.encode(base);
  const block1 = executionOf(genesis, 1, [{ author: peer(1), delta: one }]);
  await first.apply(block('1'), block1.execution, block1.blobs, [one.blob]);
  await first.train({ steps: 4, round: 1 });
  const two = await first.encode({ base: block('1'), baseHeight: 1 });
  await first.close();
  const second = await startEngineHere(t, setting, { directory });
  const state = await second.open(genesis);
  assert.deepEqual(
    state.sent.map((delta) => ({ ...delta, bytes: Buffer.from(delta.bytes) })),
    [{ ...two, bytes: Buffer.from(two.bytes) }],
  );
  assert.deepEqual(state.undoable, [{ block: block('1'), height: 1 }]);
  const block2 = executionOf(block('1'), 2, [{ author: peer(1), delta: two }]);
  await second.apply(block('2'), block2.execution, block2.blobs, [two.blob]);
  await second.undo(block('2'));
  await second.undo(block('1'));
  assert.equal((await second.snapshot()).tensors, tensors);
});

interface Ledger {
  readonly blocks: { name: Cid; execution: ExecutionInput; blobs: Map<Cid, Uint8Array>; tensors: Cid }[];
}

/** Trains, contributes and applies its own blocks until the engine dies. */
async function live(engine: Engine, ledger: Ledger): Promise<void> {
  for (;;) {
    const parent = ledger.blocks.at(-1)?.name ?? genesis;
    const height = ledger.blocks.length + 1;
    await engine.train({ steps: 2, round: height });
    const delta = await engine.encode({ base: parent, baseHeight: height - 1 });
    const { execution, blobs } = executionOf(parent, height, [{ author: peer(1), delta }]);
    const tensors = await engine.execute(execution, blobs);
    ledger.blocks.push({ name: block(`${height}`), execution, blobs, tensors });
    await engine.apply(block(`${height}`), execution, blobs, [delta.blob]);
    if (height % 2 === 0) await engine.settle(block(`${height}`));
  }
}

test('Engine killed at any moment reopens in a state of its ledger and catches up', {
  timeout: 240_000,
}, async (t) => {
  const directory = temporaryFolder(t);
  const random = createRandom('kill');
  const ledger: Ledger = { blocks: [] };
  const [lives, blocks] = isThorough ? [8, 8] : [3, 2];
  for (let life = 0; life < lives || ledger.blocks.length <= blocks; life++) {
    const engine = await startEngine(t, setting, { directory });
    const { head, tensors, sent, step } = await engine.open(genesis);
    const checkpoint = readCheckpoint(directory, setting.runId);
    checkpoint?.close();
    // R366: a delta that is newer than the checkpoint makes the engine disown all its deltas.
    const isOutdated = step > (checkpoint?.state.counters.step ?? 0);
    const [waiting] = sent;
    const expected =
      head.height === 0 ? setting.run.initial.tensors : ledger.blocks[head.height - 1]?.tensors;
    assert.equal(tensors, expected, `life ${life}, height ${head.height}`);
    assert.ok(step >= 2 * ledger.blocks.length, 'every delta that left is remembered');
    assert.ok(isOutdated || head.height >= ledger.blocks.length - 1);
    assert.ok(sent.length <= (isOutdated ? 0 : 1));
    if (waiting) assert.equal(nameBlob(waiting.bytes).cid, waiting.blob);
    for (const { name, execution, blobs } of ledger.blocks.slice(head.height)) {
      if (!isOutdated) assert.equal(execution.inputs[0]?.blob, waiting?.blob);
      await engine.apply(name, execution, blobs, [...blobs.keys()]);
    }
    if (waiting && ledger.blocks.every(({ blobs }) => !blobs.has(waiting.blob)))
      await engine.expire(waiting.blob);
    assert.equal(
      (await engine.snapshot()).tensors,
      ledger.blocks.at(-1)?.tensors ?? setting.run.initial.tensors,
    );
    const lived = assert.rejects(live(engine, ledger), { code: 'engine-died' });
    const blocksThen = ledger.blocks.length + random.below(3);
    while (ledger.blocks.length < blocksThen) await setTimeout(1);
    // biome-ignore lint/plugin: the moment of the kill is the input, and every moment must pass
    await setTimeout(random.below(100));
    process.kill(engine.pid, 'SIGKILL');
    await lived;
  }
});

test('createEngine ends when it is told to before it is ready, and leaves a folder that works', async (t) => {
  const directory = temporaryFolder(t);
  const stop = new AbortController();
  const onSpawn = (): void => void setImmediate(() => stop.abort());
  subscribe('child_process', onSpawn);
  t.after(() => unsubscribe('child_process', onSpawn));
  const started = startEngine(t, setting, { directory, signal: stop.signal });
  await assert.rejects(started, { code: 'closed' });
  await assert.rejects(startEngine(t, setting, { directory, signal: stop.signal }), { code: 'closed' });
  const engine = await startEngine(t, setting, { directory });
  assert.equal((await engine.open(genesis)).step, 0);
});
