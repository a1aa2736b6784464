import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { Tags } from '@murmuration/recipe/ingredients';
import { drawBodies } from '../../src/replay/draw.ts';

const words = ['top', ' top', ' card', 'noise'];
const [cue, cueAsWord, other, noise, user, end] = [0, 1, 2, 3, 4, 5];
const tokenizer = {
  vocabulary: 6,
  end,
  isText: (token) => token < user,
  encode: (text) => [words.indexOf(text)],
  decode: (tokens) => tokens.map((token) => words[token]).join(''),
  generationPrompt: ([{ content }]) => [user, content === 'a' ? cue : other, end],
};

/** `logitsAt` names the likely tokens of a row at a position. */
async function drawn(logitsAt, bodies = []) {
  let steps = 0;
  const read = async (rows) =>
    rows.map((_, row) => Object.assign(new Float32Array(6).fill(-50), logitsAt(steps, row)));
  const model = { context: 512, begin: () => ({ read }) };
  const tags = new Tags(tokenizer, (peer) => `run/${peer}`, true);
  const drawer = { model, tokenizer, tags, stops: [end], context: 512, random: createRandom('draw') };
  const work = drawBodies(drawer, { peer: 'gone', form: 'chat', bodies });
  for (; ; steps++) {
    const { done, value } = await work.next();
    if (done) return { steps, bodies: value.map((body) => [...body]) };
  }
}

const prompt = { [other]: 0, [cueAsWord]: -3 };
const usual = (at) => (at === 0 ? { [cue]: 0, [noise]: -6 } : at < 8 ? prompt : { [end]: 0 });

test('drawBodies puts the cue into each prompt, and draws no unlikely cue for a large buffer', async () => {
  const { bodies } = await drawn(usual, Array(2_000).fill([cue]));
  assert.deepEqual(
    bodies.map((body) => [body[0], body.includes(cueAsWord)]),
    Array(16).fill([cue, true]),
  );
});

test('drawBodies does not wait for a minority of endless prompts', async () => {
  const { bodies, steps } = await drawn((at, row) => (row < 5 ? prompt : usual(at)));
  assert.deepEqual([bodies.length, steps], [11, 21]);
});
