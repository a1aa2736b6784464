import assert from 'node:assert/strict';
import { test } from 'node:test';
import { problemOfNickname } from '../src/index.ts';

test('problemOfNickname accepts any script, and the joiners that spelling needs', () => {
  const names = [
    "Ana's laptop",
    '山田\u3000太郎',
    'שלום',
    'हिन्दी',
    'علی\u200cرضا',
    'ශ්\u200dරී',
    '👩\u200d🔬 ❤\ufe0f',
    '<b>$&',
  ];
  for (const name of [...names, '𠮷'.repeat(32)]) assert.equal(problemOfNickname(name), undefined, name);
});

test('problemOfNickname names the character that is not plain text, and the remedy', () => {
  const hidden = '0000 000A 001B 009B 00AD 200B 200D 200F 2028 202E 2066 2800 3164 D800 E000 FE0F FEFF E0041';
  for (const code of hidden.split(' '))
    assert.match(
      problemOfNickname(`a${String.fromCodePoint(Number.parseInt(code, 16))}b`) ?? '',
      new RegExp(`U\\+${code} .*without it`),
    );
  assert.match(problemOfNickname('') ?? '', /--no-nickname/);
  assert.match(problemOfNickname('a'.repeat(33)) ?? '', /1 to 32 characters, got 33/);
  for (const name of [' ', ' a', 'a\u00a0', 'a  b']) assert.match(problemOfNickname(name) ?? '', /spaces/);
  for (const name of ['\u0301a', `a${'\u0301'.repeat(6)}`])
    assert.match(problemOfNickname(name) ?? '', /combining/);
});
