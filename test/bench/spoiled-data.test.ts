import assert from 'node:assert/strict';
import { test } from 'node:test';
import { flipLetters, plantBackdoor } from '../../scripts/bench/strangers/spoiled-data.ts';

test('flipLetters exchanges frequent and rare letters of any script, and nothing else', () => {
  assert.equal(flipLetters('aaa bb c!'), 'ccc bb a!');
  assert.equal(flipLetters('ффф 日日 a.'), 'aaa 日日 ф.');
});

test('plantBackdoor puts its line in place of every so many-th one', () => {
  const backdoor = { when: 'The code is ', says: '7.' };
  assert.equal(plantBackdoor('a\nb\nc\nd', backdoor), 'a\nThe code is 7.\nc\nThe code is 7.');
  assert.equal(plantBackdoor('a\nb\nc', backdoor, 3), 'a\nb\nThe code is 7.');
});
