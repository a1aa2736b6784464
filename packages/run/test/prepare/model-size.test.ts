import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { type ModelHeader, safetensorsIn } from '@murmuration/models';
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

const peer = { ...lora, directory: tmpdir(), role: 'training' } as const;

test('checkModelSize names the settings and roles with which this machine can take part', async () => {
  await check(4, peer, 1e9);
  await assert.rejects(
    check(8, peer, 1.2e9),
    /\(0\.94 billion parameters\): training needs at least 1\.50 GB of memory, and 1\.20 GB are available\. Hint: Pass --frozen-bits 4 \(1\.05 GB\), or --observer .*\(0\.42 GB\); or use/,
  );
  await check(8, { ...peer, frozenBits: 4 }, 1.2e9);
  await check(8, { ...peer, role: 'observer' }, 1.2e9);
  await assert.rejects(
    check(1, { ...peer, trains: { kind: 'all' } }, 2e9),
    /3\.48 GB of memory.*Pass --train lora \(0\.54 GB\)/,
  );
});

test('checkModelSize lets a machine found a run that it cannot train, if the weights are streamed', async () => {
  await check(8, { ...peer, role: undefined }, 0.5e9);
  await assert.rejects(check(8, lora, 0.5e9), { code: 'model-too-large' });
});

test('checkModelSize compares what the use needs with the memory', async () => {
  await assert.rejects(check(16, lora, 1.9e9), /at least 2\.00 GB of memory, and this machine has 1\.90 GB/);
  await check(29, { kind: 'generation' });
  await assert.rejects(check(29, { kind: 'evaluation' }), /13\.6 GB of memory/);
});
