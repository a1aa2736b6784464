import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { effectOf } from '../../src/parameters/delta-reader.ts';

test('effectOf is 1 for signs by chance, whatever their size, and far more for those of the gradient', () => {
  const random = createRandom('effect');
  const length = 400;
  const gradient = Float32Array.from({ length }, () => random.unit() - 0.5);
  const indices = Uint32Array.from({ length }, (_, index) => index);
  const squares = Array.from({ length: 400 }, () => {
    const values = Float32Array.from({ length }, () => (random.unit() < 0.5 ? -7 : 7));
    return effectOf([{ length, indices, values }], gradient) ** 2;
  });
  const mean = squares.reduce((sum, square) => sum + square, 0) / squares.length;
  assert.ok(Math.abs(mean - 1) < 0.2, `${mean}`);
  assert.ok(effectOf([{ length, indices, values: gradient.map(Math.sign) }], gradient) > 15);
  assert.equal(effectOf([{ length, indices, values: new Float32Array(length) }], gradient), 0);
});
