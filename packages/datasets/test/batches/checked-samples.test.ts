import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheckedSamples } from '../../src/batches/checked-samples.ts';
import type { Inputs } from '../../src/batches/inputs.ts';
import type { RunData } from '../../src/batches/samples.ts';
import type { ValueRules } from '../../src/batches/value-rules.ts';

const valuesOf = (tokens: readonly number[]): BigInt64Array => BigInt64Array.from(tokens, BigInt);
const inputsOf = (data: BigInt64Array): Inputs => ({
  tokens: { type: 'int64', shape: [data.length], data },
});

/** Samples with these tokens. */
const dataOf = (given: readonly number[]): RunData => ({
  sampleShapes: { tokens: [] },
  source: () => ({
    position: 7,
    fill({ tokens }) {
      if (tokens) (tokens.data as BigInt64Array).set(valuesOf(given));
    },
  }),
  batches: async () => [{ inputs: inputsOf(valuesOf(given)), weight: given.length, bytes: 0 }],
});

const rules: ValueRules = new Map([
  [
    'tokens',
    {
      expected: 'zeros',
      firstWrong: (values) => Array.from(values, Number).findIndex((value) => value !== 0),
    },
  ],
]);
const request = { data: undefined, part: 'all', batch: 4, bytesMax: undefined } as const;

test('withCheckedSamples passes on what keeps the rules', async () => {
  const data = withCheckedSamples(dataOf([0, 0]), rules);
  const source = data.source({ seed: '', position: 0 });
  assert.equal(source.position, 7);
  await source.fill(inputsOf(new BigInt64Array(2)));
  assert.equal((await Array.fromAsync(await data.batches(request))).length, 1);
});

test('withCheckedSamples refuses what breaks them, in training and in evaluation', async () => {
  const data = withCheckedSamples(dataOf([0, 3]), rules);
  const refusal = { code: 'bad-samples', message: 'samples for tokens: expected zeros, got 3' };
  const source = data.source({ seed: '', position: 0 });
  await assert.rejects(async () => source.fill(inputsOf(new BigInt64Array(2))), refusal);
  await assert.rejects(async () => Array.fromAsync(await data.batches(request)), refusal);
});
