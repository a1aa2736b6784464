import assert from 'node:assert/strict';
import { appendFileSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { unlearned } from '@murmuration/recipe/ingredients';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { runsOf } from '../../../../test/thorough.ts';
import type { ReadInto } from '../../src/corpus/corpus.ts';
import { createCorpus, recallCorpus } from '../../src/corpus/create-corpus.ts';
import { createShard, type Document } from '../sampling/shard.ts';
import { corpusOf, readInto, seed, type TestFile, textOf, tokensOf } from './setting.ts';

/** Files of up to three texts from one pool of lines, so that passages occur twice. */
const anyFiles: fc.Arbitrary<TestFile[]> = fc
  .array(
    fc.array(fc.tuple(fc.integer({ min: 0, max: 300 }), fc.integer({ min: 1, max: 100 })), {
      minLength: 1,
      maxLength: 3,
    }),
    { minLength: 1, maxLength: 5 },
  )
  .map((files) =>
    files.map((texts, index) => ({
      path: `${index}.txt`,
      texts: texts.map(([from, count]) => textOf('any', count, from)),
    })),
  );

function documentOf({ path, texts }: TestFile): Document {
  const bytes = Buffer.from(texts.join('\n'));
  let end = -1;
  const ends = Uint32Array.from(texts, (text) => {
    end += 1 + Buffer.byteLength(text);
    return end;
  });
  return { name: path, bytes, ends };
}

test('createCorpus splits text of ordinary size, in pieces, as createShard splits it in memory, to the token', async (t) => {
  await fc.assert(
    fc.property(
      anyFiles,
      fc.string(),
      fc.integer({ min: 1, max: 20_000 }),
      async (some, runId, pieceBytes) => {
        const files = [...some, { path: 'more.txt', texts: [textOf('more', 260)] }];
        const directory = temporaryFolder(t);
        const { training, heldOut } = await corpusOf(t, directory, files, { seed: runId, pieceBytes });
        assert.ok(heldOut.length > 0);
        let shard: ReturnType<typeof createShard>;
        try {
          shard = createShard(files.map(documentOf), { seed: runId });
        } catch (error) {
          // All that was drawn also stands in the training text. Only createCorpus then draws other segments.
          return assert.match(error.message, /are near-duplicates/);
        }
        assert.deepEqual(tokensOf(training), [...shard.training.tokens]);
        assert.deepEqual(tokensOf(heldOut), [...shard.heldOut.tokens]);
        assert.deepEqual([training.bytes, heldOut.bytes], [shard.training.bytes, shard.heldOut.bytes]);
      },
    ),
    { numRuns: runsOf(200) },
  );
});

const fileOf = (name: string, lines = 600): TestFile => ({ path: name, texts: [textOf(name, lines)] });
const files = ['a', 'b', 'c', 'd'].map((name) => fileOf(name));

/** What a folder gives for these files must be what a new one gives. */
async function assertAsFresh(
  t: TestContext,
  directory: string,
  given: readonly TestFile[],
  expected: readonly string[],
): Promise<void> {
  const [corpus, fresh] = [await corpusOf(t, directory, given), await corpusOf(t, temporaryFolder(t), given)];
  assert.deepEqual(corpus.report, expected);
  for (const part of ['training', 'heldOut'] as const) {
    assert.deepEqual(tokensOf(corpus[part]), tokensOf(fresh[part]));
    assert.deepEqual(
      [corpus[part].bytes, corpus[part].textTokens],
      [fresh[part].bytes, fresh[part].textTokens],
    );
  }
}

test('createCorpus reads only what is new or has changed, and gives what a new folder would', async (t) => {
  const directory = temporaryFolder(t);
  const [a, b, c, d] = files as [TestFile, TestFile, TestFile, TestFile];
  await assertAsFresh(t, directory, [a, c], ['a', 'c']);
  await assertAsFresh(t, directory, [a, c], []);
  await assertAsFresh(t, directory, [a, b, c, d], ['b', 'd']);
  const changed = { ...b, texts: [textOf('other', 150)], modifiedMs: 1 };
  await assertAsFresh(t, directory, [a, changed, d], ['b']);
  await assertAsFresh(t, directory, [changed, d], []);
  await assertAsFresh(t, directory, [a, changed, c], []);
});

test('createCorpus goes on after a reading that was killed, from the last file that it noted', async (t) => {
  const directory = temporaryFolder(t);
  await corpusOf(t, directory, files.slice(0, 2));
  const store = join(directory, 'tokens');
  for (const name of ['training', 'lines', 'held-out'])
    appendFileSync(join(store, name), Buffer.alloc(999, 1));
  appendFileSync(join(store, 'index.jsonl'), '{"file":{"path":"c","si');
  await assertAsFresh(t, directory, files, ['c', 'd']);
  await assertAsFresh(t, directory, files, []);
});

test('createCorpus reads again what a damaged folder has lost', async (t) => {
  const directory = temporaryFolder(t);
  const { training } = await corpusOf(t, directory, files);
  const store = join(directory, 'tokens');
  truncateSync(join(store, 'training'), 2 * training.length - 100);
  await assertAsFresh(t, directory, files, ['d']);
  truncateSync(join(store, 'measured'), 10);
  await assertAsFresh(t, directory, files, []);
  const index = readFileSync(join(store, 'index.jsonl'), 'utf8');
  writeFileSync(join(store, 'index.jsonl'), `${index.slice(0, 900)}\0\0\0${index.slice(903)}`);
  await assertAsFresh(t, directory, files, ['a', 'b', 'c', 'd']);
});

test('createCorpus reads all again for another seed or tokenizer', async (t) => {
  const directory = temporaryFolder(t);
  await corpusOf(t, directory, files);
  assert.equal((await corpusOf(t, directory, files, { seed: 'other' })).report.length, 4);
  const tokenizer = { ...byteTokenizer, vocabulary: 300 };
  assert.equal((await corpusOf(t, directory, files, { seed: 'other', tokenizer })).report.length, 4);
});

test('createCorpus forgets a file that is dropped in the middle', async (t) => {
  const [a, b, c] = files as [TestFile, TestFile, TestFile];
  const directory = temporaryFolder(t);
  const init = { directory, seed, tokenizer: byteTokenizer };
  const corpus = await createCorpus(init, async (taker) => {
    await readInto(taker, [a]);
    await taker.take({ bytes: Buffer.from(b.texts.join('')), isContinued: true });
    taker.drop();
    return readInto(taker, [c]);
  });
  t.after(() => corpus.close());
  const expected = await corpusOf(t, temporaryFolder(t), [a, c]);
  assert.deepEqual(tokensOf(corpus.training), tokensOf(expected.training));
  assert.deepEqual(tokensOf(corpus.heldOut), tokensOf(expected.heldOut));
});

test('createCorpus tells once which files are gone, and keeps a large store when little text is read', async (t) => {
  const directory = temporaryFolder(t);
  await corpusOf(t, directory, files);
  const rest = files.slice(2);
  assert.deepEqual((await corpusOf(t, directory, rest)).missing, ['a', 'b']);
  assert.deepEqual((await corpusOf(t, directory, rest)).missing, []);
  const little = { path: 'little', texts: [textOf('little', 40)] };
  assert.ok((await corpusOf(t, directory, [little])).heldOut.length > 0);
  assert.deepEqual((await corpusOf(t, directory, files)).report, []);
});

/** A word is a token: its length, from 1000 on; conversations have signs of their own. */
const wordTokenizer: Tokenizer = {
  vocabulary: 70_000,
  begin: undefined,
  end: 2,
  encode: (text) =>
    Uint32Array.from(
      Buffer.from(text)
        .toString()
        .match(/\S+\s*/g) ?? [],
      (word) => 1_000 + word.length,
    ),
  decode: (tokens) => Array.from(tokens, (token) => 'x'.repeat(Math.max(0, Number(token) - 1_000))).join(''),
  isText: (token) => token >= 1_000,
  arrange: (turns) =>
    turns.map(({ role, content }) => ({
      tokens: Uint32Array.of(3, ...wordTokenizer.encode(content)),
      isLearned: role === 'assistant',
    })),
};

test('createCorpus keeps conversations whole, and marks what is only read', async (t) => {
  const read = async (directory: string, learnsAll: boolean) => {
    const init = { directory, seed, tokenizer: wordTokenizer, learnsAll };
    const corpus = await createCorpus(init, async (taker) => {
      for (let i = 0; i < 300; i++) {
        const [question, answer] = [`is ${i} odd?`, i % 2 === 1 ? `${i} is odd` : 'no'];
        const turns = [
          { role: 'user', content: question },
          { role: 'assistant', content: answer },
        ];
        await taker.take({ bytes: Buffer.from(`user: ${question}\n\nassistant: ${answer}`), turns });
      }
      const file = { path: 'chat', size: 1, modifiedMs: 0, format: '', documents: 300, bytes: 1 };
      return taker.keep({ ...file, beginning: '', digest: '' });
    });
    t.after(() => corpus.close());
    return corpus;
  };
  const { training, heldOut, report } = await read(temporaryFolder(t), false);
  assert.equal(training.length + heldOut.length <= report + 300, true);
  const conversations = tokensOf(training).join(' ').split(' 2 ');
  assert.ok(conversations.length > 200);
  const onlyRead = (token: number): number => token + unlearned;
  for (const tokens of conversations.slice(9, -1))
    assert.match(
      tokens,
      new RegExp(`^${onlyRead(3)} ${onlyRead(1_003)} \\d+ ${onlyRead(1_004)} 3 (1002|100\\d 1003 1003)$`),
    );
  const learned = await read(temporaryFolder(t), true);
  assert.deepEqual(
    tokensOf(learned.training),
    tokensOf(training).map((token) => token % unlearned),
  );
  assert.ok(learned.training.bytes > training.bytes);
});

test('createCorpus holds nothing out if asked, and leaves no file of its own elsewhere', async (t) => {
  const directory = temporaryFolder(t);
  const { training, heldOut } = await corpusOf(t, join(directory, 'all'), [fileOf('a', 3)], { heldOut: 0 });
  const text = Buffer.from(textOf('a', 3));
  assert.deepEqual(tokensOf(training), [256, ...text, 257]);
  assert.deepEqual([training.bytes, heldOut.length], [text.length, 0]);
  assert.deepEqual(readdirSync(directory), ['all']);
});

test('createCorpus reads a double once, and again when the other file is gone', async (t) => {
  const directory = temporaryFolder(t);
  const [a, b] = files as [TestFile, TestFile];
  const double = { ...a, path: 'double' };
  await assertAsFresh(t, directory, [a, b, double], ['a', 'b', 'double']);
  await assertAsFresh(t, directory, [a, b, double], []);
  await assertAsFresh(t, directory, [b, double], ['double']);
});

test('recallCorpus gives the last corpus for the same files, little text included, and none for others', async (t) => {
  const little = [{ path: 'little', texts: [textOf('little', 40)] }];
  for (const given of [files, little]) {
    const directory = temporaryFolder(t);
    const recall = (wanted: readonly TestFile[]) =>
      recallCorpus({ directory, seed, tokenizer: byteTokenizer }, (taker) => readInto(taker, wanted));
    assert.equal(await recall(given), undefined);
    const { heldOut } = await corpusOf(t, directory, given);
    const recalled = await recall(given);
    assert.deepEqual(recalled && tokensOf(recalled.heldOut), tokensOf(heldOut));
    recalled?.close();
    assert.equal(await recall([...given, { path: 'new', texts: [textOf('new', 100)] }]), undefined);
    if (given.length > 1) assert.equal(await recall(given.slice(1)), undefined);
    assert.deepEqual((await corpusOf(t, directory, given)).report, []);
  }
});

test('createCorpus ends at once where a file does not fit on the disk, whatever else lies beside it', async (t) => {
  const directory = temporaryFolder(t);
  const [a] = files as [TestFile];
  const read =
    (size: number, unread: number): ReadInto<void> =>
    async (taker, { onProgress }) => {
      await readInto(taker, [a]);
      taker.recall({ path: 'huge', size, modifiedMs: 0 });
      await taker.take({ bytes: Buffer.from(textOf('huge', 400)) });
      onProgress({ doneBytes: 100_000, totalBytes: size + unread });
      taker.drop();
    };
  const init = { directory, seed, tokenizer: byteTokenizer };
  await assert.rejects(createCorpus(init, read(1e15, 0)), {
    code: 'disk-full',
    message: /tokens: the tokens of huge need about \d+\.\d GiB, and the disk is \d+\.\d GiB short/,
  });
  (await createCorpus(init, read(200_000, 1e15))).close();
  assert.deepEqual((await corpusOf(t, directory, [a])).report, []);
});

test('Corpus trainingFile says where the tokens lie that the stream gives', async (t) => {
  const files = ['a', 'b', 'c'].map((name) => ({ path: `${name}.txt`, texts: [textOf(name, 400)] }));
  const directory = temporaryFolder(t);
  await corpusOf(t, directory, files);
  const { training, trainingFile } = await corpusOf(t, directory, [files[0], files[2]] as TestFile[]);
  const { path, bits, parts } = trainingFile();
  assert.deepEqual([bits, parts.length], [16, 2]);
  const bytes = readFileSync(path);
  const tokens = parts.flatMap(({ start, tokens: count }) =>
    Array.from({ length: count }, (_, index) => bytes.readUInt16LE(start + 2 * index)),
  );
  assert.deepEqual(tokens, [...tokensOf(training)]);
});
