import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataScanShare, dataSettleMaxMs, dataSettleMs } from '../../src/defaults.ts';
import { DataWatch } from '../../src/session/data-watch.ts';

/** Looks once a second in virtual time; returns when it asked for reloads, and how long it scanned. */
async function watch(seconds: number, revisionAt: (ms: number) => string, { scanMs = 0, loadMs = 0 } = {}) {
  let [ms, scannedMs] = [0, 0];
  const scan = async (): Promise<string> => {
    ms += scanMs;
    scannedMs += scanMs;
    return revisionAt(ms);
  };
  const data = new DataWatch({ scan, now: () => ms });
  await data.accept();
  const reloads: number[] = [];
  for (; ms < 1_000 * seconds; ms += 1_000)
    if (await data.look()) {
      reloads.push(ms);
      data.noteLoad(loadMs);
    }
  return { reloads, scannedMs };
}

test('DataWatch asks for one reload, after a copy has ended', async () => {
  const { reloads } = await watch(200, (ms) => (ms < 10_000 ? 'old' : `${Math.min(ms, 60_000)}`));
  assert.equal(reloads.length, 1);
  assert.ok(reloads.every((ms) => ms >= 60_000 + dataSettleMs && ms <= 60_000 + 2 * dataSettleMs));
});

test('DataWatch ignores a change that is taken back at once', async () => {
  assert.deepEqual((await watch(60, (ms) => (ms >= 10_000 && ms < 12_500 ? 'new' : 'old'))).reloads, []);
});

test('DataWatch does not wait for ever for a file that keeps growing', async () => {
  const { reloads } = await watch((2.5 * dataSettleMaxMs) / 1_000, String);
  assert.equal(reloads.length, 2);
});

test('DataWatch leaves time to train between slow reloads', async () => {
  const { reloads } = await watch(250, (ms) => `${Math.floor(ms / 10_000)}`, { loadMs: 20_000 });
  assert.equal(reloads.length, 3);
});

test('DataWatch has a change pending from the scan that finds it to the one that confirms it', async () => {
  let [ms, revision] = [0, 'old'];
  const data = new DataWatch({ scan: async () => revision, now: () => ms });
  await data.accept();
  revision = 'new';
  for (const isDue of [false, true]) {
    ms += dataSettleMs;
    assert.deepEqual([await data.look(), data.isPending], [isDue, !isDue]);
  }
});

test('DataWatch scans many files less often', async () => {
  const { scannedMs } = await watch(36_000, () => 'same', { scanMs: 10_000 });
  assert.ok(scannedMs > 10_000 && scannedMs <= dataScanShare * 36_000_000, `${scannedMs}`);
});
