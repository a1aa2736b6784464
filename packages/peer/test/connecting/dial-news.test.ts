import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DialReport } from '@murmuration/network';
import { DialNews } from '../../src/connecting/dial-news.ts';

test('DialNews tells each failure of an address once until it answers', () => {
  const told: string[] = [];
  const news = new DialNews((event) => {
    if (event.kind === 'dialled') told.push(event.outcome);
  });
  const address = '/ip4/127.0.0.1/tcp/1';
  const dials: readonly DialReport['outcome'][] = [
    ...(['silent', 'no-route', 'silent', 'no-route', 'connected', 'connected'] as const),
    ...(['refused', 'refused', 'connected', 'refused'] as const),
  ];
  for (const outcome of dials) news.note({ address, outcome });
  assert.deepEqual(told, ['silent', 'no-route', 'connected', 'refused', 'connected', 'refused']);
});

test('DialNews reports no peer that has left a finished run, until the run resumes', () => {
  const told: string[] = [];
  const news = new DialNews((event) => event.kind === 'dialled' && told.push(event.outcome));
  const address = '/ip4/127.0.0.1/tcp/1';
  for (const outcome of ['silent', 'connected', 'no-handshake', 'refused'] as const)
    news.note({ address, outcome }, true);
  assert.deepEqual(told, ['connected']);
  news.note({ address, outcome: 'refused' }, false);
  assert.deepEqual(told, ['connected', 'refused']);
});
