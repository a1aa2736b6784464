import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lessonsOf } from '../../src/study/lessons.ts';

/** Short and whole samples of each item in 400 passes. The first item is a conversation, which counts them. */
function countsWith(scores: readonly (readonly number[])[]) {
  const counts = scores.map(() => [0, 0]);
  const openings = scores.map((_, item) => (item === 0 ? undefined : 1));
  for (const { item, isShort, grade } of lessonsOf(openings, 'seed', 0)) {
    counts[item][isShort ? 0 : 1]++;
    grade(Float32Array.from(scores[item].slice(0, isShort ? 1 : 2)));
    if (counts[0][1] === 400) break;
  }
  return counts.map((pair) => pair.map((count) => 10 * Math.round(count / 10)));
}

test('lessonsOf gives a quarter of the samples to what is learned, by opening and rest', () => {
  const [known, unknown] = [0, -20];
  const cases = [
    { scores: [known, known], counts: [0, 400] },
    { scores: [unknown, unknown], counts: [280, 120] },
    { scores: [known, unknown], counts: [70, 120] },
    { scores: [unknown, known], counts: [280, 30] },
    { scores: [known, known], counts: [70, 30] },
    { scores: [Number.NaN, Number.NaN], counts: [280, 120] },
  ];
  assert.deepEqual(
    countsWith(cases.map(({ scores }) => scores)),
    cases.map(({ counts }) => counts),
  );
});

test('lessonsOf has every item in each pass without grades, also after a restart', () => {
  const itemsFrom = (from: number) =>
    lessonsOf([4, 4, undefined, 4], 'seed', from)
      .take(40 - from)
      .map(({ item }) => item)
      .toArray();
  const items = itemsFrom(0);
  for (let at = 0; at < items.length; at += 4) assert.deepEqual(items.slice(at, at + 4).sort(), [0, 1, 2, 3]);
  assert.deepEqual(itemsFrom(7), items.slice(7));
});
