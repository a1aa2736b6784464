import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { runsOf } from '../../../../test/thorough.ts';
import type { TextPiece, TextTaker } from '../../../documents/src/text-taker.ts';
import { splitColumns } from '../../src/corpus/column.ts';
import { createCorpus } from '../../src/corpus/create-corpus.ts';
import { takeSplit } from '../../src/corpus/take-split.ts';
import { TokenStore } from '../../src/corpus/token-store.ts';
import { corpusOf, readInto, seed, type TestFile, textOf, tokensOf } from './setting.ts';

const { vocabulary, begin, end } = byteTokenizer;
const making = { seed, vocabulary, begin, end, learnsAll: false, threshold: 0.1 };
const first: TestFile = { path: 'a', texts: [textOf('a', 300)] };
const long: TestFile = { path: 'b', texts: ['b', 'c', 'd'].map((name) => textOf(name, 800)) };
const killed = new Error('killed');

/** Reads like a process that notes how far it is after each piece, and dies after some of them. */
async function readUntil(directory: string, pieces: number, pieceBytes: number): Promise<void> {
  const store = TokenStore.open(join(directory, 'tokens'), making, splitColumns);
  const taker = takeSplit(store, { tokenizer: byteTokenizer, ...making }, 0);
  let left = pieces;
  const dying: TextTaker = {
    recall: (mark) => taker.recall(mark),
    async take(piece: TextPiece) {
      if (left-- === 0) throw killed;
      await taker.take(piece);
    },
    keep: (file) => taker.keep(file),
    drop: (double) => taker.drop(double),
  };
  await assert.rejects(readInto(dying, [first, long], pieceBytes), killed);
  store.close();
}

/** A tokenizer that counts the bytes that it has to work on. */
function counting(): { readonly tokenizer: Tokenizer; readonly counted: () => number } {
  let bytes = 0;
  const encode: Tokenizer['encode'] = (text) => {
    bytes += text.length;
    return byteTokenizer.encode(text);
  };
  return { tokenizer: { ...byteTokenizer, encode }, counted: () => bytes };
}

async function assertGoesOn(t: TestContext, directory: string, files: readonly TestFile[]): Promise<number> {
  const { tokenizer, counted } = counting();
  const corpus = await corpusOf(t, directory, files, { tokenizer });
  const fresh = await corpusOf(t, temporaryFolder(t), files);
  assert.deepEqual(tokensOf(corpus.training), tokensOf(fresh.training));
  assert.deepEqual(tokensOf(corpus.heldOut), tokensOf(fresh.heldOut));
  assert.equal(corpus.training.bytes, fresh.training.bytes);
  return counted();
}

test('createCorpus goes on in the middle of a file, to the token', async (t) => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 2, max: 40 }),
      fc.integer({ min: 7_000, max: 10_000 }),
      async (pieces, pieceBytes) => {
        const directory = temporaryFolder(t);
        await readUntil(directory, pieces, pieceBytes);
        await assertGoesOn(t, directory, [first, long]);
      },
    ),
    { numRuns: runsOf(40) },
  );
});

test('createCorpus makes no tokens again of what it has, and all where the file has changed or another comes first', async (t) => {
  const whole = Buffer.byteLength(long.texts.join(''));
  const after = async (files: readonly TestFile[]): Promise<number> => {
    const directory = temporaryFolder(t);
    await readUntil(directory, 38, 10_000);
    return assertGoesOn(t, directory, files);
  };
  assert.ok((await after([first, long])) < whole / 2);
  assert.ok((await after([first, { ...long, modifiedMs: 1 }])) > 0.8 * whole);
  const other = { path: 'aa', texts: [textOf('other', 300)] };
  assert.ok((await after([first, other, long])) > 0.8 * whole);
});

test('createCorpus counts no tokens of the last process for the beginning of a file', async (t) => {
  const directory = temporaryFolder(t);
  await readUntil(directory, 38, 10_000);
  const init = { directory, seed, tokenizer: byteTokenizer };
  const corpus = await createCorpus(init, async (taker, { onProgress }) => {
    await readInto(taker, [first]);
    const size = Buffer.byteLength(long.texts.join('\n'));
    taker.recall({ path: long.path, size, modifiedMs: 0 });
    onProgress({ doneBytes: 1e-6, totalBytes: size });
    await taker.take({ bytes: Buffer.from(long.texts.join('')).subarray(0, 10_000), isContinued: true });
    onProgress({ doneBytes: 1e-6, totalBytes: size });
    taker.drop();
  });
  corpus.close();
});
