import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { graphOf } from '../src/index.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';

const names = readdirSync(new URL('graphs/fixtures', import.meta.url)).map((file) =>
  file.replace('.json.gz', ''),
);

const largestDifference = (actual: Float32Array, expected: Float32Array): number => {
  assert.equal(actual.length, expected.length);
  return actual.reduce(
    (largest, value, index) => Math.max(largest, Math.abs(value - (expected[index] as number))),
    0,
  );
};

for (const name of names)
  test(`graphOf gives the logits that transformers gives: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const given = await runGraph(graphOf(checkpoint), { tokens: tokensTensor(tokens) });
    const difference = largestDifference(given.logits as Float32Array, logits);
    assert.ok(difference < 1e-4, `expected a difference below 1e-4, got ${difference}`);
  });
