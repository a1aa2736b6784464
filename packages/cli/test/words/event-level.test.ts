import assert from 'node:assert/strict';
import { test } from 'node:test';
import { levelOf } from '../../src/words/event-level.ts';

test('levelOf warns only when a peer trains on another device than the one that was named', () => {
  const levelFor = (wish) => levelOf({ kind: 'opened', device: { wish, name: 'cpu', reason: '' } });
  assert.deepEqual(['auto', 'cpu', 'cuda'].map(levelFor), ['info', 'info', 'warning']);
});
