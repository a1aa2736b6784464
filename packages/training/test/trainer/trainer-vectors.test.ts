import assert from 'node:assert/strict';
import { rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { copyVector, valuesAt } from '@murmuration/delta';
import { makeZeros, openSpareFile, readArray, writeArrays } from '@murmuration/trainer';
import { fileRunner } from '../../../../test/file-runner.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { LocalFile } from '../../src/trainer/local-file.ts';
import { type Changes, TrainerVectors } from '../../src/trainer/trainer-vectors.ts';

const nothing: Changes = { changed: false, fresh: false, moments: false };

function create(t: TestContext) {
  const folder = temporaryFolder(t);
  const files = { parameters: join(folder, 'parameters'), trained: join(folder, 'trained') };
  for (const file of Object.values(files)) makeZeros(file, 12);
  let copies = 0;
  const openSpare = () => {
    copies++;
    return openSpareFile(folder, folder, 12);
  };
  const local = new LocalFile({ files, length: 3, runner: fileRunner, openSpare });
  t.after(() => local.close());
  const set = (...values: number[]): unknown =>
    copyVector(fileRunner, Float32Array.from(values), local.vector);
  set(1, 2, 3);
  const vectors = new TrainerVectors({ local, memory: { step: 0 }, moments: undefined });
  const answer = (...values: number[]): unknown => writeArrays(files.trained, [Float32Array.from(values)]);
  const start = (): number[] => {
    const values = new Float32Array(3);
    readArray(files.parameters, values);
    return [...values];
  };
  const values = (): number[] => [...valuesAt(fileRunner, local.vector, Uint32Array.of(0, 1, 2))];
  return { vectors, local, files, set, values, answer, start, copies: () => copies };
}

const addToFirst = (factor: number) => [
  { values: [{ indices: Uint32Array.of(0), values: Float32Array.of(1) }], factor },
];

test('TrainerVectors adds what was trained to what changed meanwhile, and is exact elsewhere', (t) => {
  const { vectors, local, set, values, answer, start } = create(t);
  assert.deepEqual(vectors.begin(), { ...nothing, changed: true });
  answer(1.5, 0.1, 3);
  assert.equal(vectors.takeIn(1), 'taken');
  assert.deepEqual(values(), [1.5, Math.fround(0.1), 3]);
  assert.deepEqual(vectors.begin(), nothing, 'the trainer has these');
  assert.deepEqual(start(), values(), 'so that the next difference is known');
  local.recall();
  set(10, 0.1, 3);
  vectors.push('parameters');
  assert.equal(start()[0], 1.5, 'the trainer may still be reading');
  answer(2, 0.3, 4);
  assert.equal(vectors.takeIn(1), 'taken');
  assert.deepEqual(values(), [10.5, Math.fround(0.3), 4]);
  assert.deepEqual(vectors.begin(), { ...nothing, changed: true });
  assert.deepEqual(start(), values());
});

test('TrainerVectors adds postponed changes once, however the order ends, and copies only when recalled', (t) => {
  const { vectors, local, values, answer, start, copies } = create(t);
  assert.equal(local.postpone(addToFirst(1)), false, 'no order is under way');
  const endings = [
    { first: 15, end: () => vectors.takeIn(1) },
    { first: 25, end: () => vectors.takeIn(0) },
    { first: 35, end: () => undefined },
  ];
  for (const { first, end } of endings) {
    vectors.begin();
    const before = start();
    assert.ok(local.postpone(addToFirst(4)) && local.postpone(addToFirst(6)) && local.isBehind);
    assert.deepEqual(start(), before);
    answer(5, 6, 7);
    end();
    vectors.end();
    assert.deepEqual([values(), start(), copies()], [[first, 6, 7], [first, 6, 7], 0]);
  }
  vectors.begin();
  local.postpone(addToFirst(10));
  local.recall();
  assert.deepEqual([values(), local.isBehind, local.postpone([])], [[45, 6, 7], false, false]);
  answer(36, 6, 7);
  vectors.takeIn(1);
  vectors.end();
  assert.deepEqual([values(), copies()], [[46, 6, 7], 1]);
});

test('TrainerVectors keeps θ_local while the trainer has other values, and when its files are cut or removed', (t) => {
  const { vectors, local, files, values, start } = create(t);
  vectors.lend(Float32Array.of(7, 8, 9));
  assert.deepEqual(
    [start(), values()],
    [
      [7, 8, 9],
      [1, 2, 3],
    ],
  );
  vectors.begin();
  local.postpone(addToFirst(1));
  truncateSync(files.trained, 8);
  assert.throws(() => vectors.takeIn(1), { name: 'TrainerError', message: /expected 12 bytes, got 8/ });
  vectors.end();
  rmSync(files.parameters);
  makeZeros(files.parameters, 12);
  local.noteReplaced();
  vectors.begin();
  assert.deepEqual(start(), [2, 2, 3]);
});

test('TrainerVectors takes nothing that is not finite, or leads on from what was given up', (t) => {
  const { vectors, values, answer } = create(t);
  for (const bad of [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]) {
    vectors.begin();
    answer(5, 5, bad);
    assert.equal(vectors.takeIn(1), 'not-finite');
  }
  vectors.begin();
  vectors.discard();
  vectors.push('all');
  answer(5, 5, 5);
  assert.equal(vectors.takeIn(1), 'given-up');
  assert.deepEqual(values(), [1, 2, 3]);
  assert.deepEqual(vectors.begin(), { changed: true, fresh: true, moments: false });
});

test('TrainerVectors swaps the files of a movable reply, unless θ_local was recalled', (t) => {
  const { vectors, local, files, set, values, answer, start } = create(t);
  for (const first of [5, 8]) {
    const { ino } = statSync(files.trained);
    vectors.begin();
    local.postpone(addToFirst(10));
    answer(first, 6, 7);
    assert.equal(vectors.takeIn(1, false, true), 'taken');
    vectors.end();
    assert.deepEqual(
      [values(), start(), statSync(files.parameters).ino],
      [[first + 10, 6, 7], values(), ino],
    );
  }
  vectors.begin();
  local.recall();
  set(20, 6, 7);
  answer(19, 6, 8);
  vectors.takeIn(1, false, true);
  assert.deepEqual(values(), [21, 6, 8]);
});
