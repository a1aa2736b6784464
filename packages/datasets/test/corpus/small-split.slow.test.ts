import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import type { Turn } from '@murmuration/tokenizer';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import type { Corpus, CorpusInit } from '../../src/corpus/corpus.ts';
import { createCorpus } from '../../src/corpus/create-corpus.ts';
import { filesRead } from '../../src/corpus/files-read.ts';
import { corpusOf, seed, textOf, tokensOf } from './setting.ts';

const part = (text: string, isLearned: boolean) => ({ tokens: byteTokenizer.encode(text), isLearned });

const chatTokenizer: Tokenizer = {
  ...byteTokenizer,
  applyChatTemplate: (turns) =>
    turns.flatMap(({ role, content, isMasked }) => [
      part(`<${role}>`, false),
      part(content, role === 'assistant' && !isMasked),
      part('\n', false),
    ]),
};

const exchange = (question: string, answer: string): Turn[] => [
  { role: 'user', content: question },
  { role: 'assistant', content: answer },
];

async function chatCorpus(
  t: TestContext,
  conversations: readonly (readonly Turn[])[],
  changes: Partial<CorpusInit> = {},
): Promise<Corpus<unknown>> {
  const init = { directory: temporaryFolder(t), seed, tokenizer: chatTokenizer, ...changes };
  const corpus = await createCorpus(init, async (taker) => {
    const mark = { path: 'chat', size: 1, modifiedMs: 0 };
    for (const turns of conversations)
      await taker.take({ bytes: Buffer.from(turns.map(({ content }) => content).join('\n')), turns });
    taker.keep({ ...mark, format: '', documents: conversations.length, bytes: 1, beginning: '', digest: '' });
  });
  t.after(() => corpus.close());
  return corpus;
}

const textIn = (tokens: readonly number[]): string =>
  byteTokenizer.decode(tokens.map((token) => token % unlearned));

function spansIn(stream: TokenStream): string[] {
  const tokens = tokensOf(stream);
  return Array.from(stream.spans?.() ?? [], ({ start, length }) =>
    textIn(tokens.slice(start, start + length)),
  );
}

const system = {
  role: 'system',
  content: 'You are the helper of a small garden club. Be short and friendly.',
};
const persona = (count: number): Turn[][] =>
  Array.from({ length: count }, (_, i) => [
    system,
    ...exchange(`Kettle ${i}?`, `It is in shed ${i % 4}, as ever.`),
  ]);

test('createCorpus holds out a tenth of conversations that share their system prompt and answers', async (t) => {
  for (const [count, least, most] of [
    [1, 0, 0],
    [4, 0, 0],
    [5, 1, 1],
    [9, 1, 1],
    [20, 2, 2],
    [32, 3, 3],
    [2_000, 150, 250],
  ] as const) {
    const corpus = await chatCorpus(t, persona(count));
    const [training, heldOut] = [spansIn(corpus.training), spansIn(corpus.heldOut)];
    assert.ok(heldOut.length >= least && heldOut.length <= most, `${heldOut.length} of ${count}`);
    const expected = persona(count).map((turns) =>
      turns.map(({ role, content }) => `<${role}>${content}`).join('\n'),
    );
    assert.deepEqual([...training, ...heldOut].sort(), expected.sort());
    assert.equal(corpus.training.length, training.join('').length);
  }
});

test('createCorpus holds out as many of them without a chat template', async (t) => {
  const { heldOut } = await chatCorpus(t, persona(40), { tokenizer: byteTokenizer });
  assert.equal(textIn(tokensOf(heldOut)).match(/Kettle/g)?.length, 4);
});

test('createCorpus trains on all conversations that repeat each other', async (t) => {
  for (const count of [30, 300]) {
    const { training, heldOut } = await chatCorpus(t, Array(count).fill(exchange('Hello?', 'Hello.')));
    assert.deepEqual([spansIn(training).length, heldOut.length], [count, 0]);
  }
});

test('createCorpus has no masked answer to predict, also for a model that learns all tokens', async (t) => {
  const bad: Turn[] = [
    { role: 'user', content: 'B?' },
    { role: 'assistant', content: 'Bad.', isMasked: true },
  ];
  for (const learnsAll of [false, true]) {
    const { training } = await chatCorpus(t, [bad, [...exchange('A?', 'Good.'), ...bad]], { learnsAll });
    assert.deepEqual(
      spansIn(training).map((text) => text.trim()),
      ['<user>A?\n<assistant>Good.'],
    );
  }
});

const facts = Array.from({ length: 30 }, (_, i) => `The tool number ${i} hangs in shed ${i * 7}.`);

test('createCorpus holds out a tenth of the sentences of a small text, whatever the seed and its lines', async (t) => {
  for (const between of ['\n', '\n\n', ' '])
    for (const seed of ['a', 'b', 'c']) {
      const files = [{ path: 'facts', texts: [facts.join(between)] }];
      const corpus = await corpusOf(t, temporaryFolder(t), files, { seed, pieceBytes: 50 });
      const [training, heldOut] = [textIn(tokensOf(corpus.training)), textIn(tokensOf(corpus.heldOut))];
      assert.equal(facts.filter((fact) => heldOut.includes(fact)).length, 3);
      assert.ok(facts.every((fact) => training.includes(fact) !== heldOut.includes(fact)));
    }
});

test('createCorpus makes each sentence of a small text a passage too, if asked, and keeps records whole', async (t) => {
  const passagesOf = async (texts: readonly string[]): Promise<string[]> => {
    const { training, heldOut } = await corpusOf(t, temporaryFolder(t), [{ path: 'a', texts }], {
      hasPassages: true,
    });
    const running = textIn(tokensOf(training));
    assert.ok(spansIn(training).every((passage) => running.split(passage).length === 3));
    assert.ok(spansIn(heldOut).every((passage) => !running.includes(passage)));
    return [...spansIn(training), ...spansIn(heldOut)].sort();
  };
  assert.deepEqual(await passagesOf([facts.join(' ')]), facts.toSorted());
  const records = facts.map((fact) => `${fact}\nThat is all there is to say.`);
  assert.deepEqual(await passagesOf(records), records.toSorted());
});

test('createCorpus has a validation split where the hash holds out only repeated text, whatever the seed', async (t) => {
  const texts = Array.from({ length: 30 }, (_, i) =>
    i % 4 === 0 ? textOf(`own ${i}`, 12) : textOf('form', 12) + textOf(`entry ${i}`, 2),
  );
  const files = [{ path: 'forms', texts }];
  let chosen = 0;
  for (const seed of 'abcdefgh') {
    const directory = temporaryFolder(t);
    const { training, heldOut, split } = await corpusOf(t, directory, files, { seed });
    const [trained, measured] = [textIn(tokensOf(training)), textIn(tokensOf(heldOut))];
    assert.ok(
      measured.split('\n').some((line) => !trained.includes(line)),
      seed,
    );
    const byHash = await corpusOf(t, temporaryFolder(t), files, { seed, split: { threshold: 0.1 } });
    if (byHash.heldOut.length > 0) assert.deepEqual(tokensOf(heldOut), tokensOf(byHash.heldOut), seed);
    if (split?.small) chosen++;
    const again = await corpusOf(t, directory, files, { seed });
    assert.deepEqual(tokensOf(again.heldOut), tokensOf(heldOut), seed);
  }
  assert.ok(chosen > 0 && chosen < 8, `${chosen} seeds needed another split`);
});

test('filesRead keeps the files of a folder in an older format, whose tokens are made again', async (t) => {
  const directory = temporaryFolder(t);
  const files = ['a', 'b'].map((path) => ({ path, texts: [textOf(path, 600)] }));
  await corpusOf(t, directory, files);
  const index = join(directory, 'tokens', 'index.jsonl');
  writeFileSync(index, readFileSync(index, 'utf8').replace(/"version":\d+/, '"version":1'));
  assert.deepEqual((await corpusOf(t, directory, files.slice(1))).report, ['b']);
  assert.deepEqual(
    filesRead(directory)?.map(({ path }) => path),
    ['a', 'b'],
  );
});
