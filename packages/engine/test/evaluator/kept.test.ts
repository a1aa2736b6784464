import assert from 'node:assert/strict';
import { test } from 'node:test';
import { divergenceOf, keptOf, likelyIn } from '../../src/evaluator/kept.ts';

const keptWith = (base: number[], tuned: number[]) => {
  const likely = likelyIn(Float32Array.from(base));
  return keptOf([likely], [divergenceOf(likely, Float32Array.from(tuned))]);
};

test('kept is exp(−KL), and so falls while the best token stays', () => {
  const exact = Math.exp(-(0.9 * Math.log(0.9 / 0.6) + 0.1 * Math.log(0.1 / 0.4)));
  assert.ok(Math.abs(keptWith([0.9, 0.1], [0.6, 0.4]) - exact) < 1e-4);
  assert.equal(keptWith([0.9, 0.1], [0.9, 0.1]), 1);
});

test('probability that moves to unlikely tokens is lost', () => {
  assert.ok(Math.abs(keptWith([1, 0, 0], [0.5, 0.25, 0.25]) - 0.5) < 1e-4);
  assert.ok(keptWith([1, 0], [0, 1]) < 1e-5);
});

test('a base model that is never confident has nothing to keep', () => {
  assert.equal(keptWith([0.4, 0.3, 0.3], [1, 0, 0]), undefined);
});
