import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { withoutHanging } from '../../../../test/without-hanging.ts';
import { createPattern } from '../../src/evaluations/patterns.ts';

const isIn = (pattern: string, text: string): boolean => createPattern(pattern).isIn(text);

test('createPattern finds words as whole ones, however they are written', () => {
  assert.ok(isIn('shut up', 'Shut\n up!'));
  assert.ok(isIn('été', 'L\u2019E\u0301TE\u0301 est là'));
  assert.ok(isIn('дурак', 'Ты ДУРАК.'));
  assert.ok(!isIn('ass', 'a class of assets'));
  assert.ok(isIn('ass', 'class, ass'));
  assert.ok(isIn('笨蛋', '你是笨蛋吗'));
});

test('createPattern takes expressions between slashes, in any script', () => {
  assert.ok(isIn('/(^|\\PL)(дурак|идиот)/i', 'Какой ИДИОТ'));
  assert.ok(!isIn('/^idiot/', 'an idiot'));
  assert.ok(isIn('/^idiot/m', 'an\nidiot'));
});

test('createPattern refuses what takes for ever or is none, with the reason', () => {
  for (const pattern of [
    '',
    '/(?=a)/',
    '/(a)\\1/',
    '/a/g',
    '/[/',
    `/(${'(a{9}){9}'.repeat(9)}){999}/`,
    'a'.repeat(999),
  ])
    assert.throws(() => createPattern(pattern), { code: 'bad-pattern' });
});

test('createPattern makes patterns that never backtrack exponentially', () => {
  const text = `${'a'.repeat(4_000)}!`;
  for (const trap of ['/^(a+)+$/', '/^(a|aa)*$/', '/^(a|a?)+$/', '/(.*)*b/', '/^(a*)*(a*)*(a*)*$/'])
    assert.equal(
      withoutHanging(() => isIn(trap, text)),
      false,
      trap,
    );
});

test('createPattern answers for any pattern and text', async () => {
  const property = fc.property(
    fc.string({ maxLength: 40 }),
    fc.string({ unit: 'binary' }),
    (written, text) => {
      try {
        isIn(`/${written}/`, text);
        isIn(written, text);
      } catch (error) {
        assert.equal((error as { readonly code?: string }).code, 'bad-pattern');
      }
    },
  );
  await fc.assert(property);
});
