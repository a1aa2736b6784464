import assert from 'node:assert/strict';
import { test } from 'node:test';
import { balancedAt } from '../../src/replay/balanced-order.ts';

test('balancedAt replays every conversation, and an answer by the root of its count', () => {
  const bodies = Array.from({ length: 17 }, (_, prompt) => Uint32Array.of(prompt, 99, prompt === 5 ? 1 : 2));
  const taken = Array.from({ length: 55 }, (_, turn) => balancedAt(bodies, { separator: [99] }, turn));
  assert.equal(new Set(taken).size, 17);
  assert.ok(Math.abs(taken.filter((body) => body === bodies[5]).length - 55 / 5) <= 1);
});

test('balancedAt skips an answer that lacks a cue which others have', () => {
  const [right, wrong, uncued] = [
    Uint32Array.of(1, 99, 1),
    Uint32Array.of(1, 99, 2),
    Uint32Array.of(7, 99, 3),
  ];
  const taken = Array.from({ length: 9 }, (_, turn) =>
    balancedAt([right, wrong, uncued], { separator: [99] }, turn),
  );
  assert.deepEqual(new Set(taken), new Set([right, uncued]));
});
