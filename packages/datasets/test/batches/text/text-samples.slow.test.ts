import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { presets } from '@murmuration/recipe';
import { unlearned } from '@murmuration/recipe/ingredients';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { heldOutInputs } from '../../../src/batches/held-out-inputs.ts';
import { createInput, type Inputs } from '../../../src/batches/inputs.ts';
import type { EvaluationRequest, RunData } from '../../../src/batches/samples.ts';
import { readTextData, type TextDataInit } from '../../../src/batches/text/text-samples.ts';
import { filesRead } from '../../../src/corpus/files-read.ts';

const ignored = -100;
const context = 24;

const part = (text: string, isLearned: boolean) => ({ tokens: byteTokenizer.encode(text), isLearned });

const tokenizer: Tokenizer = {
  ...byteTokenizer,
  applyChatTemplate: (turns) =>
    turns.flatMap(({ role, content }) => [part(content, role === 'assistant'), part('|', false)]),
};

/** Each conversation is its turns between bars, a user's first. */
function fileOf(t: TestContext, conversations: readonly string[]): string {
  const path = join(temporaryFolder(t), 'chats.jsonl');
  const turnOf = (content: string, index: number) => ({ role: index % 2 ? 'assistant' : 'user', content });
  const lines = conversations.map((turns) =>
    JSON.stringify({ who: 'ada', messages: turns.split('|').map(turnOf) }),
  );
  writeFileSync(path, lines.join('\n'));
  return path;
}

async function read(
  t: TestContext,
  paths: readonly string[],
  changes: Partial<TextDataInit> = {},
): Promise<RunData> {
  const directory = temporaryFolder(t);
  const data = await readTextData({
    paths,
    directory,
    splitSeed: 'run',
    tokenizer,
    context,
    batch: 1,
    ignored,
    ...changes,
  });
  t.after(() => data.close?.());
  return data;
}

const emptyInputs = (rows: number): Inputs => ({
  tokens: createInput('int64', [rows, context]),
  targets: createInput('int64', [rows, context]),
});

/** What the model reads, and what it predicts. */
const textsOf = ({ tokens, targets }: Inputs): string[] =>
  [tokens, targets].map((input) =>
    byteTokenizer.decode(Array.from(input?.data ?? [], Number).filter((id) => id > 0)),
  );

async function measured(data: RunData, request: Partial<EvaluationRequest>): Promise<Inputs[]> {
  const batches = await data.batches({
    data: undefined,
    part: 'all',
    batch: 4,
    bytesMax: undefined,
    ...request,
  });
  return (await Array.fromAsync(batches)).map(({ inputs }) => inputs);
}

const short = 'Who?|Ada.';
const twoExchanges = 'Where?|Here.|And when is it?|At nine.';
const longQuestion = 'The word is "walnut". What is the word?|walnut';
const numbered = (from: number, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `Kettle ${from + i}?|Shed ${from + i}.`);

test('readTextData trains on the exchanges that fit, and reports the rest with the context that it needs', async (t) => {
  const data = await read(t, [fileOf(t, [short, twoExchanges, longQuestion])]);
  const source = data.source({ seed: 'peer', position: 0 });
  const epoch = [0, 1].flatMap(() => source.sequences?.() ?? []);
  assert.deepEqual(epoch.map((tokens) => byteTokenizer.decode(tokens.map((id) => id % unlearned))).sort(), [
    'Where?|Here.',
    short,
  ]);
  const { warnings = [], ...counts } = data.report?.training ?? {};
  assert.deepEqual(counts, {
    samples: 2,
    tokens: 11 + 8,
    conversations: { count: 3, truncated: 1, skipped: 1, contextNeeded: longQuestion.length - 1 },
    hasValidation: false,
  });
  assert.match(
    warnings.join('\n'),
    /^1 of 3 conversations is skipped.*1 of 3 conversations is truncated.*--context 45 .*\nNo validation split/,
  );
  assert.equal(data.tokenFile?.()?.samples, 'given');
  await assert.rejects(read(t, [fileOf(t, [longQuestion])]), {
    code: 'too-little-text',
    message: /--context 45 /,
  });
  assert.ok(await read(t, [fileOf(t, [longQuestion])], { context: 45 }));
});

test('readTextData evaluates each conversation alone and unpadded, as long as the model allows', async (t) => {
  const data = [fileOf(t, [short, longQuestion])];
  const whole = await measured(await read(t, [], { modelContext: 64 }), { data });
  assert.deepEqual(whole.map(textsOf), [
    [short.slice(0, -1), 'Ada.'],
    [longQuestion.slice(0, -1), 'walnut'],
  ]);
  assert.deepEqual(
    whole.map(({ tokens }) => tokens?.shape),
    [
      [1, 8],
      [1, 45],
    ],
  );
  const skipped: number[] = [];
  const fitting = await measured(await read(t, []), { data, onSkipped: ({ count }) => skipped.push(count) });
  assert.deepEqual([fitting.length, skipped], [1, [1]]);
});

test('readTextData holds out of one file what the peer holds out of it among all its files', async (t) => {
  for (const others of [40, 400]) {
    const paths = [fileOf(t, numbered(0, 60)), fileOf(t, numbered(100, others))];
    const questions = async (data: RunData, request: Partial<EvaluationRequest>): Promise<string[]> =>
      (await measured(data, { part: 'held-out', ...request })).map((inputs) => textsOf(inputs)[0] as string);
    const peer = await read(t, paths);
    const expected = (await questions(peer, {})).filter((text) => /^Kettle \d\d?\?/.test(text));
    for (const data of [peer, await read(t, [], { trainedOn: paths })])
      assert.deepEqual(await questions(data, { data: paths.slice(0, 1) }), expected);
  }
});

test('heldOutInputs pads a few held-out conversations to a whole batch, and ends where there are none', async (t) => {
  const { value } = await heldOutInputs(await read(t, [fileOf(t, numbered(10, 20))]), emptyInputs(4)).next();
  assert.match(textsOf(value as Inputs)[1] as string, /^(Shed \d\d\.){2}$/);
  assert.ok((await heldOutInputs(await read(t, [fileOf(t, [short])]), emptyInputs(4)).next()).done);
});

test('a sample of a unit is one of its conversations, never an answer without its question', async (t) => {
  const path = fileOf(t, [short, twoExchanges, longQuestion]);
  const other = join(temporaryFolder(t), 'others.jsonl');
  writeFileSync(
    other,
    ['ben', 'eve', 'kim'].map((who) => JSON.stringify({ who, text: `${who} writes.` })).join('\n'),
  );
  const units = (await read(t, [path, other], { unit: 'who' })).units?.();
  const random = createRandom('samples');
  const seen = new Set<string>();
  for (let i = 0; units && i < 30 * units.count; i++) {
    const inputs = emptyInputs(1);
    await units.fill(i % units.count, inputs, 0, () => random.unit());
    seen.add(textsOf(inputs).join(' → '));
  }
  assert.deepEqual([...seen].filter((text) => !text.includes('writes')).sort(), [
    'Where?|Here → Here.',
    'Who?|Ada → Ada.',
  ]);
});

/** The column `text` has only lower-case letters, and the column `loud` only capitals. */
function tableOf(t: TestContext): string {
  const random = createRandom('table');
  const word = (): string =>
    Array.from({ length: 60 }, () => 'abcdefgh'[Math.floor(8 * random.unit())]).join('');
  const rows = Array.from({ length: 200 }, () => `${word()},${word().toUpperCase()}`);
  const path = join(temporaryFolder(t), 'table.csv');
  writeFileSync(path, ['text,loud', ...rows].join('\n'));
  return path;
}

const isLoud = ([inputs]: readonly Inputs[]): boolean => /[A-H]/.test(textsOf(inputs ?? {}).join());

test('readTextData keys its token files by the text settings that are set', async (t) => {
  const [paths, directory] = [[tableOf(t)], temporaryFolder(t)];
  const steps = [
    [{}, false, []],
    [{ field: 'loud', badRowsMax: 0.5 }, true, ['field']],
    [{ field: undefined }, false, []],
  ] as const;
  for (const [settings, loud, keys] of steps) {
    const data = await readTextData({
      paths,
      directory,
      splitSeed: 'run',
      tokenizer,
      context,
      batch: 1,
      ignored,
      ...settings,
    });
    assert.equal(isLoud(await measured(data, { part: 'held-out' })), loud);
    data.close?.();
    const stored = Object.keys(filesRead(join(directory, 'texts'))?.at(-1) ?? {});
    assert.deepEqual(stored.slice(0, stored.indexOf('format')), ['path', 'size', 'modifiedMs', ...keys]);
  }
});

test('readTextData evaluates other files with the text settings of the request alone', async (t) => {
  const data = await read(t, [tableOf(t)], { field: 'loud' });
  const other = [tableOf(t)];
  assert.equal(isLoud(await measured(data, { data: other })), false);
  assert.equal(isLoud(await measured(data, { data: other, field: 'loud' })), true);
});

test('readTextData learns prompts where asked, but not beside a masked answer, and evaluates the answers alone', async (t) => {
  const path = fileOf(t, [short]);
  const turns = [
    ['user', 'Hm?'],
    ['assistant', 'Bad.', 0],
    ['user', 'No?'],
    ['assistant', 'Good.'],
  ];
  const messages = turns.map(([role, content, weight]) => ({ role, content, weight }));
  writeFileSync(path, `\n${JSON.stringify({ messages })}`, { flag: 'a' });
  const masking = {
    ...tokenizer,
    applyChatTemplate: (all) =>
      all.flatMap(({ role, content, isMasked }) => [
        part(content, role === 'assistant' && !isMasked),
        part('|', false),
      ]),
  };
  const data = await read(t, [path], { tokenizer: masking, learnsPrompts: true });
  const source = data.source({ seed: 'peer', position: 0 });
  const learned = [0, 1]
    .flatMap(() => source.sequences?.() ?? [])
    .map((tokens) => byteTokenizer.decode(tokens.filter((id) => id < unlearned)));
  assert.deepEqual(learned.sort(), ['Good.', short]);
  const predicted = (await measured(data, { batch: 1 })).map((inputs) => textsOf(inputs)[1]);
  assert.deepEqual(predicted.sort(), ['Ada.', 'Good.']);
});

test('readTextData refuses conversations that all exceed the context, also within privacy units', async (t) => {
  const paths = [
    fileOf(
      t,
      Array.from({ length: 30 }, (_, n) => `Why ${n}?|${`Because of ${n}. `.repeat(4)}`),
    ),
  ];
  for (const unit of [undefined, 'row']) {
    await assert.rejects(read(t, paths, { unit }), /Nothing to train on/);
  }
});

test('readTextData without memorizing masks the training text, also for a trainer, and not the validation text', async (t) => {
  const random = createRandom('letters');
  const path = join(temporaryFolder(t), 'letters.txt');
  writeFileSync(
    path,
    Array.from({ length: 200 }, () => `Word ${random.below(1e9)} ${random.below(1e9)}.`).join('\n'),
  );
  const [plain, masked] = [
    await read(t, [path], { batch: 64 }),
    await read(t, [path], { batch: 64, loss: presets['no-memorize'].loss }),
  ];
  const shares = [plain, masked].map((data) => {
    const tokens = data
      .source({ seed: '', position: 0 })
      .sequences()
      .flatMap((each) => [...each]);
    return tokens.filter((token) => token >= unlearned).length / tokens.length;
  });
  assert.ok(shares[0] === 0 && shares[1] > 0.2 && shares[1] < 0.3, `${shares}`);
  assert.equal(masked.tokenFile().samples, 'given');
  assert.deepEqual(await measured(masked, { part: 'held-out' }), await measured(plain, { part: 'held-out' }));
});

test('with loss.windowMax, the epoch and the examples of trained text have the windows of training', async (t) => {
  const path = join(temporaryFolder(t), 'notes.txt');
  const random = createRandom('windows');
  writeFileSync(path, Array.from({ length: 60 }, () => random.below(1e6)).join(' '));
  const data = await read(t, [path], { loss: { windowMax: 8 }, memorize: false, batch: 5 });
  const drawn = data.source({ seed: 'order', position: 0 }).sequences();
  const { trained, waiting } = await data.examples({ part: 'held-out' }, { seed: 'order', position: 5 });
  assert.deepEqual(new Set(drawn.map(({ length }) => length)), new Set([9]));
  assert.deepEqual(trained, drawn);
  assert.equal(trained.length + waiting.length, data.report.training.samples);
});
