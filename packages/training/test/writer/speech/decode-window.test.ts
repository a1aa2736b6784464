import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeWindow } from '../../../src/writer/speech/decode-window.ts';

const marks = { end: 10, start: 11, language: 12, transcribe: 13, previous: 14, noTimestamps: 15 };
const time = (position) => 16 + position;

/** A model whose favorites at each step, best first, are given. */
function preferring(favorites) {
  let step = 0;
  return async () => {
    const logits = new Float32Array(time(1_501)).fill(-100);
    for (const [rank, token] of [favorites(step++)].flat().entries()) logits[token] = 10 - rank;
    return logits;
  };
}

test('decodeWindow cuts a loop to one copy, and keeps what a speaker repeats', async () => {
  const looping = preferring((step) => (step === 0 ? 9 : 1 + (step % 3)));
  assert.deepEqual(await decodeWindow(looping, marks, false), { tokens: [9, 2, 3, 1], hasLooped: true });
  const repeating = preferring((step) => (step < 12 ? step % 3 : marks.end));
  const { tokens, hasLooped } = await decodeWindow(repeating, marks, false);
  assert.deepEqual([tokens.length, hasLooped], [12, false]);
});

test('decodeWindow puts text between timestamps that never fall', async () => {
  const favorites = [
    [1, time(900), time(5)],
    [time(6), 1],
    [time(2), time(40)],
    [2, time(39), time(40)],
    3,
    time(90),
    marks.end,
  ];
  const { tokens } = await decodeWindow(
    preferring((step) => favorites[step]),
    marks,
    true,
  );
  assert.deepEqual(tokens, [time(5), 1, time(40), time(40), 3, time(90)]);
});
