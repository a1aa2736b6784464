import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readArray, writeArrays } from '@murmuration/trainer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { factorMoments, multiplyFactors } from '../../src/optimizers/factored-moments.ts';
import { TrainerMoments } from '../../src/trainer/trainer-moments.ts';

/** A matrix, a tensor without moments, and a vector. */
const slots = [
  { name: 'matrix', shape: [2, 3], offset: 0, length: 6 },
  { name: 'vector', shape: [2], offset: 7, length: 2 },
];
const tensors = [
  { at: 0, rows: 2, columns: 3 },
  { at: 6, rows: 2, columns: 1 },
];

test('TrainerMoments factors and replaces the file tensor by tensor, and never says outdated moments', (t) => {
  const file = join(temporaryFolder(t), 'moments');
  const inFile = Float32Array.of(1, 2, 3, 4, 5, 6, -1, 7, 8);
  writeArrays(file, [inFile], 'w');
  const moments = new TrainerMoments({ file, slots, tensors });
  moments.answered(false);
  assert.deepEqual([moments.areKnown, moments.factor()], [false, undefined]);
  moments.answered(true);
  const factors = factorMoments(
    inFile.filter((value) => value > 0),
    tensors,
    1,
  );
  assert.deepEqual(moments.factor(), factors);

  moments.replace(factors, 2);
  moments.write();
  const expected = new Float32Array(8);
  multiplyFactors(factors, tensors, 1 / 2, expected);
  readArray(file, inFile);
  assert.deepEqual([...inFile], [...expected.subarray(0, 6), -1, ...expected.subarray(6)]);
  moments.answered(false);
  assert.deepEqual([moments.areKnown, moments.factor()], [true, undefined]);
});
