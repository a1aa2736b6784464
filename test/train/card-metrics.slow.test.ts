import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { noteProtected } from '@murmuration/budget';
import { openOffline } from '@murmuration/peer';
import { train } from '@murmuration/run';
import { privacyLedger } from '../../packages/peer/src/privacy/ledger-folder.ts';
import { cardMetrics } from '../../packages/run/src/use/export/card-metrics.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

test('cardMetrics does not measure files that have become protected', { timeout: 240_000 }, async (t) => {
  enterFolder(t);
  const rows = Array.from({ length: 300 }, (_, row) => `${20 + row / 7},${row % 2}\n`);
  writeFileSync('a.csv', `age,sick\n${rows.join('')}`);
  const ended = new AbortController();
  const onEvent = ({ kind }) => kind === 'ended' && ended.abort();
  const request = { data: ['a.csv'], label: 'sick', rounds: 2, signal: ended.signal, onEvent };
  await (await train({ ...peerOptions, ...request })).peer.finished;
  const offline = await openOffline({ directory: 'peer' });
  try {
    const unmeasured = { ...offline, round: 3 };
    assert.ok((await cardMetrics(unmeasured)).heldOut);
    noteProtected(privacyLedger(), ['a.csv'], { epsilon: 8, delta: 1e-6, unit: 'row' });
    assert.deepEqual(await cardMetrics(unmeasured), {});
  } finally {
    await offline.close();
  }
});
