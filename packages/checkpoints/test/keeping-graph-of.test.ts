import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { continuingGraphOf, keepingGraphOf } from '../src/index.ts';
import { createReader } from './graphs/continuing.ts';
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

for (const name of ['llama', 'qwen2'])
  test(`fused 8-bit products give the logits of separate ones: ${name}`, async () => {
    const { checkpoint, tokens } = readFixture(name);
    const [fused, apart] = [keepingGraphOf, continuingGraphOf].map((graphOf) =>
      graphOf(checkpoint, { bits: 8, lastOnly: true }),
    );
    const products = fused.graph.nodes.filter(({ operator }) => operator === 'MatMulNBits');
    assert.equal(products.length, 4 * checkpoint.config.num_hidden_layers + 1);
    const [given] = await readPieces(fused, [tokens[0]]);
    const expected = await (await createReader(apart)).read([tokens[0]]);
    assert.ok(given.every((value, index) => Math.abs(value - expected[index]) < 1e-4));
  });
