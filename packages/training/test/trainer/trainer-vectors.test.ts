import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { makeZeros, readArray, writeArrays } from '@murmuration/trainer';
import { fileRunner } from '../../../../test/file-runner.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { type Changes, TrainerVectors } from '../../src/trainer/trainer-vectors.ts';

const nothing: Changes = { changed: false, fresh: false, moments: false };

function create(t: TestContext) {
  const folder = temporaryFolder(t);
  const files = { parameters: join(folder, 'parameters'), trained: join(folder, 'trained') };
  for (const file of Object.values(files)) makeZeros(file, 12);
  const parameters = Float32Array.of(1, 2, 3);
  const memory = { parameters, states: {}, sum: undefined, step: 0, collected: 0 };
  const vectors = new TrainerVectors({
    files,
    memory,
    moments: undefined,
    runner: fileRunner,
  });
  const begin = (): Changes => vectors.begin((changes) => changes);
  const answer = (...values: number[]): unknown => writeArrays(files.trained, [Float32Array.from(values)]);
  const start = (): number[] => {
    const values = new Float32Array(3);
    readArray(files.parameters, values);
    return [...values];
  };
  return { vectors, parameters, begin, answer, start };
}

test('TrainerVectors adds what was trained to what changed meanwhile, and is exact elsewhere', (t) => {
  const { vectors, parameters, begin, answer, start } = create(t);
  assert.deepEqual(begin(), { ...nothing, changed: true });
  answer(1.5, 0.1, 3);
  assert.equal(vectors.takeIn(1), 'taken');
  assert.deepEqual([...parameters], [1.5, Math.fround(0.1), 3]);
  assert.deepEqual(begin(), nothing, 'the trainer has these');
  assert.deepEqual(start(), [...parameters], 'so that the next difference is known');
  parameters[0] = 10;
  vectors.push('parameters');
  answer(2, 0.3, 4);
  assert.equal(vectors.takeIn(1), 'taken');
  assert.deepEqual([...parameters], [10.5, Math.fround(0.3), 4]);
  assert.deepEqual(begin(), { ...nothing, changed: true });
});

test('TrainerVectors takes nothing that is not finite, or leads on from what was given up', (t) => {
  const { vectors, parameters, begin, answer } = create(t);
  for (const bad of [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]) {
    begin();
    answer(5, 5, bad);
    assert.equal(vectors.takeIn(1), 'not-finite');
  }
  begin();
  vectors.discard();
  vectors.push('all');
  answer(5, 5, 5);
  assert.equal(vectors.takeIn(1), 'given-up');
  assert.deepEqual([...parameters], [1, 2, 3]);
  assert.deepEqual(begin(), { changed: true, fresh: true, moments: false });
});
