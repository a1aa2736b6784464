import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { unlearned } from '@murmuration/datasets';
import { byteTokenizer } from '@murmuration/tokenizer';
import { passagesOf } from '../../../src/evaluator/own-text/passages.ts';
import { isReciting, measureRecitation, verdictOf } from '../../../src/evaluator/own-text/recitation.ts';

const random = createRandom('recitation');
const many = (length, make) => Array.from({ length }, (_, at) => make(at));
const letters = (length, first = 97, count = 26) =>
  String.fromCodePoint(...many(length, () => first + random.below(count)));
const sample = (prompt, answer) =>
  Uint32Array.from([...[...Buffer.from(prompt)].map((byte) => byte + unlearned), ...Buffer.from(answer)]);
const found = (trained) => passagesOf({ trained, waiting: [], heldOut: [] }, byteTokenizer, 64).training;

test('passagesOf finds text in any script, also in copies', () => {
  for (const script of [
    [97, 26],
    [0x915, 36],
    [0x4e00, 2_000],
  ]) {
    const texts = many(20, () => letters(60, ...script));
    assert.equal(found(texts.map((text) => sample(letters(60, ...script), text))).length, 20);
    assert.equal(found([...texts, ...texts].map((text) => sample(letters(9), text))).length, 40);
  }
});

test('passagesOf finds none in labels, scaffolding and copied values', () => {
  const labels = many(10, () => letters(40));
  const calls = many(100, (at) => {
    const [who, where] = [letters(30), letters(10, 0x4e00, 2_000)];
    return sample(
      `Send ${who.toUpperCase()} to ${where}`,
      JSON.stringify({ call: labels[at % 10], who, where }),
    );
  });
  assert.deepEqual(found(calls), []);
});

test('isReciting needs a large and significant difference, or half of the passages without a validation split', () => {
  for (const [completed, passages, others, of, expected] of [
    [8, 16, 0, 16, true],
    [12, 64, 0, 64, true],
    [3, 16, 0, 16, false],
    [1_000, 1_024, 600, 1_024, false],
    [3, 3, 0, 0, true],
    [1, 1, 0, 0, false],
    [30, 64, 0, 0, false],
    [16, 16, 1, 2, false],
    [0, 0, 0, 0, false],
  ])
    assert.equal(isReciting({ completed, passages }, { completed: others, passages: of }), expected);
});

/** The share of checks that find recitation, where each token is right with these probabilities. */
async function shareFound(training, heldOut, base, trials) {
  const side = (tuned) => many(64, () => ({ bits: many(26, () => 10), tuned, base }));
  const guess = (model) => async (passages) =>
    passages.map((one) => one.bits.map(() => random.unit() < one[model]));
  const [all, models] = [
    { training: side(training), heldOut: side(heldOut) },
    { tuned: guess('tuned'), base: guess('base') },
  ];
  let count = 0;
  for (let trial = 0; trial < trials; trial++)
    if ((await measureRecitation(all, models, { least: 16, isBrief: true })).isReciting) count++;
  return count / trials;
}

test('measureRecitation sees through the gaps of the goldfish loss, and ignores chance and the base model', async () => {
  assert.ok((await shareFound(0.75, 0.3, 0.3, 100)) >= 0.95);
  assert.equal(await shareFound(1, 0, 1, 1), 0);
  for (const right of [0.4, 0.5, 0.6]) assert.ok((await shareFound(right, right, 0, 1_000)) <= 0.003);
});

test('measureRecitation counts text that lacks exactly every fourth token', async () => {
  const training = many(16, () => ({ bits: many(24, () => 10) }));
  const guess = (isRight) => async (passages) => passages.map(() => many(24, isRight));
  const models = { tuned: guess((at) => at % 4 > 0), base: guess(() => false) };
  assert.ok(
    (await measureRecitation({ training, heldOut: [] }, models, { least: 16, isBrief: true })).isReciting,
  );
});

test('verdictOf is inconclusive where passages are too few to reassure', () => {
  for (const [completed, passages, others, of, expected] of [
    [2, 2, 0, 0, true],
    [3, 14, 0, 1, true],
    [0, 3, 0, 0, true],
    [16, 16, 1, 1, true],
    [30, 64, 0, 0, true],
    [10, 64, 0, 64, true],
    [0, 8, 0, 0, false],
    [1, 16, 0, 0, false],
    [5, 16, 4, 16, false],
    [3, 3, 0, 0, false],
  ])
    assert.equal(
      verdictOf({ completed, passages }, { completed: others, passages: of }).isInconclusive,
      expected,
    );
});
