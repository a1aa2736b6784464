import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { languages, wordsOf } from '../browser/words.ts';

const leavesOf = (texts: object, path = ''): (readonly [string, string])[] =>
  Object.entries(texts).flatMap(([key, text]) =>
    typeof text === 'string' ? [[path + key, text] as const] : leavesOf(text, `${path}${key}.`),
  );

for (const language of Object.keys(languages))
  test(`wordsOf names no flag or command in the home screen: ${language}`, () => {
    // Only a public dashboard has the card `join`, and the home screen asks about amendments by itself.
    const shown = (isHome: boolean): (readonly [string, string])[] =>
      leavesOf(wordsOf(language, isHome).texts).filter(
        ([key]) => !/^(join\.|amendments\.needs\.(consent|link|choice))/.test(key),
      );
    const matching = (isHome: boolean, pattern: RegExp): string[] =>
      shown(isHome)
        .filter(([, text]) => pattern.test(text))
        .map(([key]) => key);
    const command = /--[a-z]|\bmurmur\b|`|\{privacy\}/;
    assert.deepEqual(matching(true, command), []);
    assert.ok(matching(false, command).includes('do.leaveHow'));
    // What these introduce is shown in the home screen, too.
    assert.deepEqual(matching(true, /:$/), [
      'learning.sample',
      'evaluations.after',
      'do.inOllama',
      'do.inLmStudio',
    ]);
    assert.deepEqual(matching(true, /^/), matching(false, /^/));
    for (const page of shown(true)
      .join()
      .match(/docs\/\S+\.md/g) ?? assert.fail())
      assert.ok(existsSync(new URL(`../../../${page}`, import.meta.url)), page);
  });

test('remark drops nothing but --no-mdns, in the home screen only', () => {
  for (const [text, plain = text] of [
    ['peer discovery on the local network, unless --no-mdns', 'peer discovery on the local network'],
    ['it needs CUDA 13, cuDNN 9; --trainer torch needs only PyTorch; no GPU'],
  ] as const)
    assert.deepEqual([wordsOf('en').remark(text), wordsOf('en', true).remark(text)], [text, plain]);
});
