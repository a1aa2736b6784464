import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type PeerStatus, textModel } from '@murmuration/peer';
import { found, limitsOf } from '../../src/index.ts';
import { costsOf } from '../../src/operate/limit-costs.ts';

const membership = { votersMax: 64, earnedAfter: 256, silentAfter: 64, stallMs: 0 };
const pace = { seconds: 3, bytes: 400_000, deltaBytes: 100_000 };
const status = {
  members: 4,
  votes: true,
  blobs: { bytes: 0, bytesMax: 40_000_000 },
} as unknown as PeerStatus;

test('costsOf computes from the run what limits bring with them', () => {
  const limits = {
    hours: { from: 20, to: 8 },
    upBytesPerSecond: 50_000,
    downBytesPerSecond: 100_000,
    diskBytesMax: 1e9,
  };
  assert.deepEqual(costsOf(limits, { membership, rounds: 500 }, pace, status), [
    { limit: 'hours', sharePerDay: 0.5 },
    { limit: 'rest', rounds: 64, seconds: 192 },
    { limit: 'up', seconds: 2, roundSeconds: 3 },
    { limit: 'down', seconds: 4, roundSeconds: 3 },
    { limit: 'disk', rounds: 100, runRounds: 500 },
  ]);
  assert.deepEqual(
    costsOf({ whenIdle: true }, { membership, rounds: 500 }, pace, { ...status, members: 1 }),
    [{ limit: 'alone' }],
  );
  assert.deepEqual(costsOf({}, { membership, rounds: 500 }, pace, { ...status, votes: false }, true), [
    { limit: 'rest', rounds: 64, seconds: 192 },
  ]);
  assert.deepEqual(costsOf({}, { membership, rounds: 500 }, pace, status), []);
});

test('limitsOf changes what the folder of a stopped peer remembers, and nothing else', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-limits-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  await assert.rejects(limitsOf(join(directory, 'none')), { name: 'StoreError', code: 'missing' });
  const store = join(directory, 'peer');
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  await found({ directory: store, name: 'ours', model, rounds: 200 });
  await limitsOf(store, { upBytesPerSecond: 1e6, whenIdle: true });
  const paused = await limitsOf(store, { whenIdle: null, diskBytesMax: 1e9 }, true);
  assert.deepEqual(paused, {
    limits: { upBytesPerSecond: 1e6, diskBytesMax: 1e9 },
    paused: true,
    isRunning: false,
    rests: null,
    costs: [
      { limit: 'rest', rounds: 64, seconds: undefined },
      { limit: 'disk', rounds: undefined, runRounds: 200 },
    ],
  });
  assert.deepEqual(await limitsOf(store), paused);
  await assert.rejects(limitsOf(store, { memoryBytesMax: -5 }), { code: 'bad-settings' });
});
