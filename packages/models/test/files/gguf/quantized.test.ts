import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { readSafetensors } from '../../../src/files/folder/read-safetensors.ts';
import { readGguf } from '../../../src/files/gguf/read-gguf.ts';
import { folderOf, readFixture } from '../../setting.ts';

it('quantized weights have the values that gguf.quants.dequantize gives them', (test) => {
  const folder = folderOf(test, readFixture('quantized'));
  const expected = readSafetensors(join(folder, 'values.safetensors'));
  const { tensors } = readGguf(join(folder, 'quantized.gguf'));
  assert.deepEqual([...tensors.keys()].sort(), [...expected.keys()].sort());
  assert.equal(tensors.size, 10);
  for (const [name, tensor] of tensors) {
    assert.equal(tensor.storage, name);
    assert.deepEqual(tensor.shape, expected.get(name)?.shape);
    assert.deepEqual(tensor.read(), expected.get(name)?.read(), name);
  }
});
