import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, type PeerId } from '@murmuration/base';
import { sourcesOf } from '../../src/exchange/pulls.ts';

const [author, holder, other, far] = ['author', 'holder', 'other', 'far'] as PeerId[] as [
  PeerId,
  PeerId,
  PeerId,
  PeerId,
];

test('sourcesOf puts an author that must be dialled behind everybody who is connected', () => {
  const order = sourcesOf([author, holder, far], [other, holder], createRandom('sources'));
  assert.deepEqual(order, [holder, other, author, far]);
});
