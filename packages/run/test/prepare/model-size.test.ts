import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ModelHeader, safetensorsIn } from '@murmuration/checkpoints';
import { llamaHeader } from '../../../../test/mock-hub.ts';
import { checkModelSize, type ModelUse } from '../../src/index.ts';

/** 117 million parameters in each layer. */
function headerOf(layers: number): ModelHeader {
  const { config, head, size } = llamaHeader({ width: 4_096, layers });
  const read = (from: number, target: Uint8Array): void =>
    target.set(head.subarray(from, from + target.length));
  return { config: JSON.parse(config.toString()), tensors: safetensorsIn({ path: 'model', size, read }) };
}

const lora = { kind: 'training', trains: { kind: 'lora', rank: 8 }, frozenBits: 'auto' } as const;
const check = (layers: number, use: ModelUse, memoryBytes = 8e9): Promise<void> =>
  checkModelSize('big', headerOf(layers), use, memoryBytes);

test('checkModelSize accepts up to the size of a blob, and names the bits that would fit', async () => {
  await check(16, lora);
  await assert.rejects(check(17, lora), /Pass --frozen-bits 4/);
  await assert.rejects(check(16, { ...lora, frozenBits: 32 }), /Pass --frozen-bits 8/);
  await check(28, { ...lora, frozenBits: 4 });
  await assert.rejects(check(29, { ...lora, frozenBits: 4 }), /Choose a model of at most/);
  const some = { ...lora, trains: { kind: 'pattern', patterns: ['layers.0'] } } as const;
  await check(17, some);
  await assert.rejects(check(68, some), { code: 'model-too-large' });
});

test('checkModelSize compares what the use needs with the memory', async () => {
  await assert.rejects(check(16, lora, 2e9), /at least 2\.07 GB of memory, and this machine has 2\.00 GB/);
  await check(29, { kind: 'generation' });
  await assert.rejects(check(29, { kind: 'evaluation' }), /13\.63 GB of memory/);
});
