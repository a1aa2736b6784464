import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EngineError } from '@murmuration/base';
import { checkGrows } from '../../src/graph/text-model.ts';

test('checkGrows takes symbolic lengths and refuses a fixed one with its input and shape', () => {
  checkGrows({ name: 'tokens', type: 'int64', shape: ['batch', 'sequence'] });
  assert.throws(
    () => checkGrows({ name: 'tokens', type: 'int64', shape: ['batch', 32] }),
    (error) =>
      error instanceof EngineError &&
      error.code === 'not-a-text-model' &&
      /input tokens has the fixed shape \[batch,32\]/.test(error.message),
  );
});
