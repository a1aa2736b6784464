import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CliError } from '@murmuration/system/command';
import { Command } from 'commander';
import { settingParsers } from '../../src/commands/setting-parsers.ts';
import { withRemedy } from '../../src/words/remedy.ts';

test('a list means the same after PowerShell has turned its commas into spaces', () => {
  for (const [name, list] of [
    ['askPrivacy', 'epsilon=8,delta=1e-7,unit=patient id'],
    ['askPrivacy', 'unit=patient,epsilon=8'],
    ['classes', 'no,yes'],
    ['train', 'lora:r=16,targets=q_proj,v_proj'],
    ['loss', 'cross-entropy:smoothing=0.1,ignore=-100'],
    ['before', 'copies,buckets'],
  ])
    assert.deepEqual(settingParsers[name](list.replaceAll(',', ' ')), settingParsers[name](list), list);
});

test('names keep their spaces', () => {
  assert.deepEqual(settingParsers.classes('not sick,sick'), ['not sick', 'sick']);
  assert.deepEqual(settingParsers.classWeights('dose=5 mg=3'), [['dose=5 mg', 3]]);
  assert.deepEqual(settingParsers.train('names:layer 1').patterns, ['layer 1']);
});

test('the error about an ambiguous list advises quotes', () => {
  assert.throws(() => settingParsers.classes('not sick ill'), /PowerShell/);
  const command = new Command().setOptionValue('train', settingParsers.train('lora:targets=q v'));
  const told = (message) => withRemedy(new CliError(message, { code: 'bad-option' }), command);
  assert.match(told('"q v" matches no weight.'), /PowerShell/);
  assert.equal(told('The disk is full.'), 'The disk is full.');
});
