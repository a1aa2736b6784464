import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeBfloat16 } from '../../../src/files/storage/bfloat16.ts';

test('decodeBfloat16 keeps every bit pattern, at any length', () => {
  for (const length of [0, 1, 9, 2 ** 16 + 3]) {
    const halves = Uint16Array.from({ length }, (_, at) => at + 1);
    const values = new Float32Array(length);
    decodeBfloat16(new Uint8Array(halves.buffer), values);
    assert.deepEqual(
      new Uint32Array(values.buffer),
      Uint32Array.from(halves, (half) => half << 16),
    );
  }
});
