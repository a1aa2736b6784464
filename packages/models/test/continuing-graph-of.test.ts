import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { decoderIn } from '../src/graph-of.ts';
import { buildDecoder } from '../src/graphs/build-decoder.ts';
import { continuingGraphOf } from '../src/index.ts';
import { createReader } from './graphs/continuing.ts';

const names = readdirSync(new URL('graphs/fixtures', import.meta.url)).map((file) =>
  file.replace('.json.gz', ''),
);

/** Frequencies that depend on a text's length give other keys for what was read when it was shorter. */
const dependsOnLength = (name: string): boolean => name === 'llama-dynamic' || name === 'phi3';

const assertNear = (actual: Float32Array, expected: Float32Array): void => {
  assert.equal(actual.length, expected.length);
  const difference = actual.reduce(
    (largest, value, index) => Math.max(largest, Math.abs(value - (expected[index] as number))),
    0,
  );
  assert.ok(difference < 1e-4, `expected a difference below 1e-4, got ${difference}`);
};

/** The logits of one text's tokens from `from` to `to`. */
function rowsOf(logits: Float32Array, texts: number, text: number, from: number, to: number): Float32Array {
  const size = logits.length / texts;
  return logits.subarray(text * size).subarray(from, to);
}

/** They have convolution layers, or head sizes by layer. */
const refused = ['lfm2', 'qwen3_5', 'gemma4', 'gemma4-k-eq-v'];

for (const name of refused)
  test(`continuingGraphOf refuses a model that needs another cache: ${name}`, () => {
    assert.throws(() => continuingGraphOf(readFixture(name).checkpoint), {
      code: 'unfit',
      message: /Export a folder/,
    });
  });

for (const name of names.filter((each) => !dependsOnLength(each) && !refused.includes(each)))
  test(`a text that goes on has the logits that transformers gives for the whole: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const reader = await createReader(continuingGraphOf(checkpoint));
    const length = tokens[0]?.length ?? 0;
    const vocabulary = logits.length / tokens.length / length;
    for (const [from, to] of [
      [0, 3],
      [3, 4],
      [4, length],
    ] as const) {
      const given = await reader.read(tokens.map((text) => text.slice(from, to)));
      for (const text of tokens.keys())
        assertNear(
          rowsOf(given, tokens.length, text, 0, (to - from) * vocabulary),
          rowsOf(logits, tokens.length, text, from * vocabulary, to * vocabulary),
        );
    }
  });

for (const name of ['llama', 'gpt2', 'gemma3'])
  test(`texts of several lengths are read together, filled up in front: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const text = tokens[0] ?? [];
    const vocabulary = logits.length / tokens.length / text.length;
    const reader = await createReader(continuingGraphOf(checkpoint));
    const given = await reader.read([text, [0, 0, ...text.slice(0, -2)]], [0, 2]);
    const end = text.length * vocabulary;
    assertNear(given.subarray(0, end), logits.subarray(0, end));
    assertNear(given.subarray(end + 2 * vocabulary), logits.subarray(0, end - 2 * vocabulary));
  });

/** How far apart two lists are, as a share of the second one's size. */
function distance(actual: Float32Array, expected: Float32Array): number {
  const norm = (values: Float32Array): number => Math.hypot(...values);
  return norm(actual.map((value, index) => value - (expected[index] as number))) / norm(expected);
}

for (const name of ['llama', 'gpt2', 'gpt_neox', 'phi3-short'])
  test(`matrices on 8 bits give nearly the same logits: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    // With 4 bits, matrices that are not stored so get 8-bit blocks.
    const reader = await createReader(
      buildDecoder(checkpoint, decoderIn(checkpoint), { texts: 'continued', bits: 4 }),
    );
    const given = distance(await reader.read(tokens), logits);
    assert.ok(given > 0 && given < 0.05, `expected a distance below 5 %, got ${given}`);
  });
