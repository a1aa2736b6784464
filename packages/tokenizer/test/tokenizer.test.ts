import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../test/properties.ts';
import { byteTokenizer } from '../src/tokenizer.ts';

test('byteTokenizer decodes what it encoded', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), (text) => {
      const tokens = byteTokenizer.encode(text);
      assert.equal(byteTokenizer.decode(tokens), text);
      assert.deepEqual(byteTokenizer.encode(new TextEncoder().encode(text)), tokens);
      assert.equal(byteTokenizer.decode(BigInt64Array.from(tokens, BigInt)), text);
      assert.ok(tokens.every((token) => byteTokenizer.isText(token)));
    }),
  );
});

test('byteTokenizer has 260 tokens of which specials decode to nothing', () => {
  const { vocabulary, begin, end } = byteTokenizer;
  assert.equal(vocabulary, 260);
  assert.deepEqual([begin, end], [256, 257]);
  assert.equal(byteTokenizer.decode([begin, 0x61, 258, 0x62, 259, end]), 'ab');
  assert.ok([begin, end, 258, 259].every((token) => !byteTokenizer.isText(token)));
});

test('byteTokenizer decodes bytes that are not UTF-8 to replacement characters', () => {
  assert.equal(byteTokenizer.decode([0xff, 0x61]), '\ufffda');
});
