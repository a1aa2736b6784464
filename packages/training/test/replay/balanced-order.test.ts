import assert from 'node:assert/strict';
import { test } from 'node:test';
import { balancedAt } from '../../src/replay/balanced-order.ts';

function turnsByAnswer(counts: number[], turns: number) {
  const bodies = counts.flatMap((length, answer) =>
    Array.from({ length }, () => Uint32Array.of(50, 99, answer)),
  );
  const taken = Array.from({ length: turns }, (_, turn) => balancedAt(bodies, { separator: [99] }, turn));
  assert.equal(new Set(taken).size, bodies.length);
  return counts.map((_, answer) => taken.filter((body) => body[2] === answer).length);
}

test('balancedAt replays every conversation, and an answer by the root of its count', () => {
  assert.ok(Math.abs(turnsByAnswer([16, 4], 54)[1] - 18) <= 1);
});

test('balancedAt distrusts a single answer only among repeated ones', () => {
  assert.ok(Math.abs(turnsByAnswer([9, 1], 93)[1] - 3) <= 1);
  assert.ok(Math.abs(turnsByAnswer([1, 1], 54)[1] - 27) <= 1);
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
