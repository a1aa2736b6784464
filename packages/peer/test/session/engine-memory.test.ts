import assert from 'node:assert/strict';
import { test } from 'node:test';
import { engineMemory, lessMemory } from '../../src/session/engine-memory.ts';

const died = (reason: string, tookTooMuch = false) =>
  ({ code: 'engine-died', facts: { code: 'engine-died', reason, tookTooMuch } }) as const;

test('engineMemory leaves room for the other process, of what the owner allows or the container has', () => {
  const owners = engineMemory({ memoryBytesMax: 2e9 }, undefined, 16e9).bytesMax;
  assert.ok(owners > 1.5e9 && owners < 1.8e9, `${owners}`);
  const container = engineMemory({}, undefined, 1e9).bytesMax;
  assert.ok(container > 0.5e9 && container < 0.7e9, `${container}`);
});

test('lessMemory passes over a way to make a step that has taken too much, until the owner allows more', () => {
  const first = engineMemory({ memoryBytesMax: 2e9 }, undefined, 16e9);
  assert.equal(lessMemory(died('exit code 1'), first, 1.5e9), undefined);
  assert.equal(lessMemory(died('SIGKILL'), first, 0.2e9), undefined, 'somebody has killed it');
  assert.equal(lessMemory(died('SIGKILL'), first, 1.5e9)?.waysPassed, 1);
  const less = lessMemory(died('it held 3 GB', true), first, 0);
  assert.equal(less?.waysPassed, 1);
  assert.equal(engineMemory({ memoryBytesMax: 2e9 }, less, 16e9).waysPassed, 1);
  assert.equal(engineMemory({ memoryBytesMax: 3e9 }, less, 16e9).waysPassed, 0);
});

test('lessMemory says what a peer would need that cannot train', () => {
  const memory = engineMemory({ memoryBytesMax: 1e9 }, undefined, 16e9);
  const refused = { code: 'too-much-memory', facts: { code: 'too-much-memory', bytes: 2e9 } };
  const less = lessMemory(refused, memory, 0);
  assert.ok((less?.needs ?? 0) > 2.2e9);
  assert.equal(engineMemory({}, less, 16e9).needs, undefined);
});

test('lessMemory keeps the largest step for the CPU after a GPU took too much', () => {
  const { code, facts } = died('it held 3 GB', true);
  assert.equal(lessMemory({ code, facts: { ...facts, device: 'webgpu' } }, engineMemory({}), 0), undefined);
});
