/** A run's only peer that never writes a checkpoint, and has room for only a few deltas. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPeer, openOffline } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import { openCommonModel } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { collectEvents, createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { enginePid } from './engine-pid.ts';
import { until } from './until.ts';

const rounds = 50;
const skip = process.platform !== 'linux' && 'finds the engine in /proc';

for (const [from, snapshotEvery] of [
  ['its snapshot and the deltas since', 16],
  ['the deltas alone', 64],
] as const)
  test(`readers, and a peer whose engine is killed, rebuild the newest round from ${from}`, {
    skip,
  }, async (t) => {
    const tiny = await createTinyRun({ rounds, steps: 1, snapshotEvery });
    const directory = tiny.store(0);
    const { events, onEvent } = collectEvents();
    const config = { directory, data: [tiny.text], dailyWrites: 1, blobBytesMax: 4_000, ...loopback };
    const peer = await createPeer({ config, serves: true }, { onEvent });
    t.after(() => peer.stop().finally(tiny.remove));
    const store = openStore({ directory, readOnly: true });
    t.after(() => store.close());
    const common = await openCommonModel(directory);
    t.after(() => common.close());
    const assertReadsNewest = (): void => {
      const certified = store.lastHeight() ?? 0;
      assert.ok(common.newest().height >= certified);
    };

    await until('round 20 is certified', () => (store.lastHeight() ?? 0) >= 20);
    assertReadsNewest();
    const killed = Promise.withResolvers<string[]>();
    const stopListening = peer.on((event) => {
      if (event.kind !== 'certified' || event.round < 40) return;
      stopListening();
      process.kill(enginePid(), 'SIGKILL');
      killed.resolve(readdirSync(join(directory, 'engine')));
    });
    assert.ok(!(await killed.promise).some((name) => name.startsWith('checkpoint')));
    assertReadsNewest();
    const certified = store.lastHeight() ?? 0;
    const offline = await openOffline({ directory });
    await offline.close();
    assert.ok(offline.round >= certified);

    await until('the run has ended', () => events.some(({ kind }) => kind === 'ended'));
    assertReadsNewest();
    const work = [...store.everyEntry(1)].flatMap(
      ({ bytes }) => readLedgerEntry(bytes, tiny.runId).contributions,
    );
    assert.equal(new Set(work.map(({ base }) => base)).size, work.length);
    assert.equal(work.at(-1)?.sequence, work.length, 'every announced delta is certified');
    const count = (kind: string): number => events.filter((event) => event.kind === kind).length;
    assert.deepEqual([count('engine-restarted'), count('diverged')], [1, 0]);
    assert.equal(count('installed'), snapshotEvery === 16 ? 1 : 0);
    assert.ok(count('certified') <= rounds + 1, 'replayed rounds are not reported again');
  });
