import assert from 'node:assert/strict';
import { test } from 'node:test';
import { metricsLine } from '../../src/words/metrics-in-words.ts';

test('metricsLine keeps the digits of small and large errors', () => {
  const regression = { rmse: 12_345.6, mae: 0.000_123_44, r2: -0.5 };
  assert.equal(
    metricsLine({ samples: 1_200, regression }),
    'RMSE 12,350, MAE 0.0001234, R² -0.500 (1,200 samples)',
  );
});
