import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { splitColumns } from '../../src/corpus/column.ts';
import { takeSplit } from '../../src/corpus/take-split.ts';
import { type StoredFile, TokenStore } from '../../src/corpus/token-store.ts';
import { withoutStale } from '../../src/corpus/without-stale.ts';
import { corpusOf, readInto, seed, type TestFile, textOf, tokensOf } from './setting.ts';

const { vocabulary, begin, end } = byteTokenizer;
const making = { seed, vocabulary, begin, end, learnsAll: false, threshold: 0.1 };
const files: TestFile[] = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
  path: name,
  texts: [textOf(name, 300)],
}));
const left = files.filter(({ path }) => path === 'b' || path === 'd');

async function read(store: TokenStore, from: readonly TestFile[]): Promise<readonly StoredFile[]> {
  const taker = takeSplit(store, { tokenizer: byteTokenizer, ...making });
  await readInto(taker, from);
  store.commit();
  return taker.kept;
}

test('withoutStale copies what counts once that is less than half, and nothing is read again', async (t) => {
  const directory = temporaryFolder(t);
  const folder = join(directory, 'tokens');
  const store = TokenStore.open(folder, making, splitColumns);
  const kept = await read(store, files);
  assert.equal(withoutStale(store, kept.slice(0, 3), making, 0), store);
  const before = store.size;
  const smaller = withoutStale(store, await read(store, left), making, 0);
  assert.ok(smaller !== store && smaller.size < before / 2, `${smaller.size} of ${before}`);
  smaller.close();
  assert.deepEqual(readdirSync(directory), ['tokens']);
  const [corpus, fresh] = [await corpusOf(t, directory, left), await corpusOf(t, temporaryFolder(t), left)];
  assert.deepEqual(corpus.report, []);
  assert.deepEqual(tokensOf(corpus.training), tokensOf(fresh.training));
  assert.deepEqual(tokensOf(corpus.heldOut), tokensOf(fresh.heldOut));
});

test('TokenStore survives a crash at each step of the exchange', async (t) => {
  const directory = temporaryFolder(t);
  const folder = join(directory, 'tokens');
  const [copy, old] = [`${folder}.copy`, `${folder}.old`];
  await corpusOf(t, directory, files);
  mkdirSync(copy);
  writeFileSync(join(copy, 'training'), 'half');
  assert.deepEqual((await corpusOf(t, directory, files)).report, [], 'while the copy was written');
  renameSync(folder, copy);
  mkdirSync(old);
  assert.deepEqual((await corpusOf(t, directory, files)).report, [], 'between the two names');
  mkdirSync(old);
  assert.deepEqual((await corpusOf(t, directory, files)).report, [], 'before the old one was removed');
  assert.deepEqual(readdirSync(directory), ['tokens']);
});
