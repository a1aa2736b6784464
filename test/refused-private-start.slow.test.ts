import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPeer, whyBudgetProtects } from '@murmuration/peer';
import { collectEvents, createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { inWorld } from './world/world.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };

async function prepare(settings = {}) {
  const run = await createTinyRun({ rounds: 1_000, ...settings });
  const [data, copy] = ['notes.jsonl', 'copy.jsonl'].map((name) => join(run.directory, name));
  const rows = Array.from(
    { length: 200 },
    (_, row) => `{"text":"Patient ${row} was seen on day ${row % 31}."}`,
  );
  writeFileSync(data, rows.join('\n'));
  copyFileSync(data, copy);
  const begin = (config: object, onEvent?) =>
    createPeer(
      { runId: run.runId, config: { directory: run.store(0), data: [data], ...loopback, ...config } },
      { onEvent },
    );
  async function open(config: object): Promise<void> {
    const { onEvent, until } = collectEvents();
    const peer = await begin(config, onEvent);
    await Promise.race([until('contributed'), peer.finished]).finally(() => peer.stop());
  }
  return { run, data, copy, begin, open };
}

/** Before the peer listens, when it enters the run, and when its engine reads the data. */
const refusals = [
  [{ privacy, allow: 'no-such-file' }, /no-such-file/],
  [{ privacy, patience: 3 }, /patience/],
  [{ privacy: { ...privacy, unit: 'nobody' } }, /nobody/],
] as const;

test('a refused start with privacy neither protects its data on the machine nor unprotects them', () =>
  inWorld(async () => {
    const { run, data, open } = await prepare();
    for (const [config, reason] of refusals) {
      await assert.rejects(open(config), reason);
      assert.equal(whyBudgetProtects([data]), undefined, `${reason}`);
    }
    await assert.rejects(open({}), { code: 'data-protected' });
    await open({ privacy: null });
    await open({ privacy });
    for (const [config, reason] of refusals) await assert.rejects(open(config), reason);
    await assert.rejects(open({ directory: run.store(1) }), { code: 'data-protected' });
  }));

test('a peer can join without privacy after the run has ruled it out', () =>
  inWorld(async () => {
    const { data, open } = await prepare({ trusted: { earlyStopping: true } });
    await assert.rejects(open({ privacy }), /early stopping/);
    assert.equal(whyBudgetProtects([data]), undefined);
    await open({});
  }));

test('the data of a peer that waits, or was killed while it waited, are protected', () =>
  inWorld(async (world) => {
    const machine = world.machine('laptop');
    const { run, data, copy, begin, open } = await machine.command(() => prepare());
    const directory = run.store(1);
    const isRefused = (config: object) =>
      assert.rejects(
        machine.command(() => open(config)),
        { code: 'data-protected' },
      );
    await machine.spawn().run(() => begin({ directory, privacy }));
    await isRefused({ data: [copy] });
    machine.crash();
    await assert.rejects(
      machine.command(() => open({ ...refusals[0][0], directory })),
      refusals[0][1],
    );
    await isRefused({ directory });
    await isRefused({});
    assert.ok(await machine.command(() => whyBudgetProtects([data])));
  }));
