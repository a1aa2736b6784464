import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Inputs } from '@murmuration/datasets';
import { importanceFor } from '../../../src/evaluator/metrics/permutation-importance.ts';

/** By scripts/make-fixtures/metrics-reference.py. */
const { importance: given } = JSON.parse(
  readFileSync(new URL('fixtures/scikit-learn.json', import.meta.url), 'utf8'),
);

const scaling = { center: 0, scale: 1 };
const columns = [
  { name: 'age', type: 'number', ...scaling },
  { name: 'ward', type: 'category', categories: ['a', 'b', 'c'] },
  { name: 'unused', type: 'number', ...scaling },
] as const;

const lossOf = async ({ features: { data }, targets }: Inputs): Promise<number> =>
  targets.data.reduce((sum, target, row) => sum + (data[7 * row] + 2 * data[7 * row + 4] - target) ** 2, 0) /
  targets.data.length;

function measure(table: readonly number[][], targets: readonly number[], orders?: readonly number[][]) {
  const importance = importanceFor({ kind: 'table', columns, label: { name: 'y', ...scaling } });
  const features = table.flatMap(([age, ward, unused]) => [age, 0, ...[0, 0, 0].with(ward, 1), unused, 0]);
  importance.add(
    {
      features: { type: 'float32', shape: [table.length, 7], data: Float32Array.from(features) },
      targets: { type: 'float32', shape: [table.length, 1], data: Float32Array.from(targets) },
    },
    table.length,
  );
  return importance.measure(lossOf, orders);
}

test("PermutationImportance equals scikit-learn's with the same permutations", async () => {
  const found = await measure(given.table, given.targets, given.orders);
  for (const [index, { name }] of columns.entries()) {
    const { mean, std } = found.columns.find((column) => column.name === name);
    assert.ok(Math.hypot(mean - given.means[index], std - given.stds[index]) < 1e-10, name);
  }
});

test('PermutationImportance samples all of a large sorted table, and repeats exactly', async () => {
  const ages = Array.from({ length: 24_000 }, (_, row) => Number(row >= 12_000));
  const table = ages.map((age) => [age, 0, 0]);
  const found = await measure(table, ages);
  assert.equal(found.samples, 10_000);
  assert.ok(Math.abs(found.columns[0].mean - 0.5) < 0.02);
  assert.deepEqual(await measure(table, ages), found);
});
