import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateTraining } from '@murmuration/training';

const layer = [
  [576, 576],
  [576, 576],
  [192, 576],
  [192, 576],
  [1536, 576],
  [1536, 576],
  [576, 1536],
];
const smolLm2 = {
  shapes: [[49_152, 576], ...Array.from({ length: 30 }, () => layer).flat()],
  width: 576,
  trained: 2_442_240,
  sampleTokens: 60,
  machineBytes: 16e9,
};

test('estimateTraining is near what SmolLM2-135M took: 1.6 s for 251 tokens, and 1.0 GB', () => {
  const { secondsPerToken, memoryBytes } = estimateTraining(smolLm2);
  assert.ok(Math.abs((251 * secondsPerToken) / 1.6 - 1) < 0.25, `${secondsPerToken} s per token`);
  assert.ok(Math.abs(memoryBytes / 1e9 - 1) < 0.25, `${memoryBytes} bytes`);
});

test('estimateTraining trades time for memory on a machine that is too small for integer products', () => {
  const [large, small] = [estimateTraining(smolLm2), estimateTraining({ ...smolLm2, machineBytes: 1e9 })];
  assert.ok(small.secondsPerToken > large.secondsPerToken && small.memoryBytes < large.memoryBytes);
});
