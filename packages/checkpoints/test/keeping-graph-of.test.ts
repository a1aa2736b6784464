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
