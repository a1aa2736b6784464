import assert from 'node:assert/strict';
import { test } from 'node:test';
import { predictionColumnsFor } from '../../../src/use/predict/prediction-columns.ts';

function rowOf(data, loss: string, outputs: number[]) {
  const { names, cellsOf } = predictionColumnsFor(data)(data, { loss, width: outputs.length });
  return Object.fromEntries(cellsOf(outputs).map((cell, at) => [names[at], cell]));
}

test("predictionColumnsFor gives a regression the label's unit, or a column for each output", () => {
  const label = { name: 'stay', center: 10, scale: 4 };
  assert.deepEqual(rowOf({ kind: 'table', columns: [], label }, 'mse', [-3]), { prediction: -2 });
  assert.deepEqual(
    rowOf({ kind: 'table', columns: [], label: { ...label, nonnegative: true } }, 'mse', [-3]),
    { prediction: 0 },
  );
  assert.deepEqual(rowOf({ kind: 'arrays' }, 'mse', [1, 2]), { prediction_0: 1, prediction_1: 2 });
});

test('predictionColumnsFor makes two classes of one logit, however large', () => {
  assert.deepEqual(rowOf({ kind: 'arrays' }, 'bce', [1_000]), {
    prediction: '1',
    probability_0: 0,
    probability_1: 1,
  });
});
