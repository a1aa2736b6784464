import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLoss, parseTrainable } from '../../src/commands/training-specs.ts';

test('parseLoss takes mask before and after a setting, as its help shows', () => {
  for (const text of ['cross-entropy:smoothing=0.1,mask', 'cross-entropy:mask,smoothing=0.1'])
    assert.deepEqual(parseLoss(text), { kind: 'cross-entropy', mask: true, labelSmoothing: 0.1 });
  assert.deepEqual(parseLoss('output:mask'), { kind: 'output', output: 'mask' });
  assert.throws(() => parseLoss('mse:smoothing=0.1'), /expected mse with settings output, mask/);
  assert.throws(() => parseLoss('mse:mask=no'), /expected mask without a value/);
});

test('parseTrainable gives a value without a key to the key before it', () => {
  assert.deepEqual(parseTrainable('lora:targets=q,mask'), { kind: 'lora', rank: 8, targets: ['q', 'mask'] });
  assert.deepEqual(parseTrainable('names:a:0,b'), { kind: 'pattern', patterns: ['a:0', 'b'] });
  assert.throws(() => parseTrainable('lora:r=2,4'), /expected one value for r/);
  assert.throws(() => parseTrainable('lora:r='), /expected a value after r/);
});
