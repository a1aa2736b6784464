import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { keepingGraphOf } from '../src/index.ts';
import { readPieces } from './graphs/keeping.ts';

const names = readdirSync(new URL('graphs/fixtures', import.meta.url)).map((file) =>
  file.replace('.json.gz', ''),
);

/** Frequencies that depend on a text's length give other keys for what was read when it was shorter. */
const dependsOnLength = (name: string): boolean => name === 'llama-dynamic' || name === 'phi3';

for (const name of names.filter((each) => !dependsOnLength(each)))
  test(`attention as one node gives the logits that transformers gives: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const text = tokens[0] ?? [];
    const vocabulary = logits.length / tokens.length / text.length;
    const ends = [3, 4, 5, text.length];
    const pieces = ends.map((end, at) => text.slice(ends[at - 1] ?? 0, end));
    const given = await readPieces(keepingGraphOf(checkpoint), pieces);
    for (const [at, end] of ends.entries())
      given[at]?.forEach((value, index) => {
        const difference = Math.abs(value - (logits[(end - 1) * vocabulary + index] as number));
        assert.ok(
          difference < 1e-4,
          `expected a difference below 1e-4 after ${end} tokens, got ${difference}`,
        );
      });
  });

for (const name of names)
  test(`8-bit products are about as accurate as blocks of 32: ${name}`, async () => {
    const { checkpoint, tokens } = readFixture(name);
    const pieces = tokens[0].map((token) => [token]);
    // With 4 bits, matrices that are not stored so get 8-bit blocks.
    const [exact, ...rounded] = await Array.fromAsync([32, 8, 4], async (bits) =>
      (await readPieces(keepingGraphOf(checkpoint, { bits }), pieces)).flatMap((row) => [...row]),
    );
    const [rotated, blocks] = rounded.map((all) => Math.hypot(...all.map((value, at) => value - exact[at])));
    assert.ok(rotated < 2 * blocks, `errors of ${rotated} and ${blocks}`);
  });

for (const name of ['llama', 'qwen2'])
  test(`8-bit products of one input are fused: ${name}`, () => {
    const { checkpoint } = readFixture(name);
    const { nodes } = keepingGraphOf(checkpoint, { bits: 8 }).graph;
    const products = nodes.filter(({ operator }) => operator === 'MatMulIntegerToFloat');
    assert.equal(products.length, 4 * checkpoint.config.num_hidden_layers + 1);
  });
