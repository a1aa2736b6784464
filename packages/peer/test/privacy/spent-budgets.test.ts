import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCbor, encodeCbor } from '@murmuration/base';
import { quietRunMs } from '../../src/defaults.ts';
import { attachBudgets } from '../../src/privacy/spent-budgets.ts';

test('attachBudgets forgets the notices of volunteers and visitors, which never disconnect', () => {
  let nowMs = 0;
  const { notices, handle } = attachBudgets({
    store: { identity: { peer: 'self' } },
    clock: { now: () => nowMs },
    view: () => ({ members: ['self', 'exited member'] }),
  }).onRun({
    run: {},
    runId: 'run',
    network: { connected: () => ['neighbor'], exchangeNotices: async () => undefined },
  });
  for (const peer of ['exited member', 'neighbor', 'volunteer'])
    notices.take(peer, [encodeCbor({ budgets: 'run', spent: [peer], observers: [] })]);
  handle({ kind: 'disconnected', peer: 'exited member' });
  nowMs += quietRunMs;
  handle({ kind: 'status', status: { phase: 'running', round: 1, head: 1, trains: true } });
  assert.deepEqual(decodeCbor(notices.list()[0]).spent, ['exited member', 'neighbor']);
});
