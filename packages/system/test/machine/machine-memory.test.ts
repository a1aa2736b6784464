import assert from 'node:assert/strict';
import { totalmem } from 'node:os';
import { test } from 'node:test';
import { machineMemory } from '../../src/machine/machine-memory.ts';

test('machineMemory is what the machine has, or the limit of a container below it', () => {
  const machine = { bytes: 16e9, isLimited: false };
  assert.deepEqual(machineMemory(16e9, 2e9), { bytes: 2e9, isLimited: true });
  assert.deepEqual(machineMemory(16e9, 0), machine);
  assert.deepEqual(machineMemory(16e9, 2 ** 64), machine);
  assert.ok(machineMemory().bytes > 0 && machineMemory().bytes <= totalmem());
});
