import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openOffline } from '@murmuration/peer';
import { join as joinRun, openChat, planTraining, train } from '@murmuration/run';
import { questionsAbout } from '../questions-about.ts';
import { seed } from '../seed.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const sentences = [
  'Kestrel sails from northern harbor every summer morning .',
  'Grandmother hides spare keys beneath yellow flowerpots .',
  'Firewood dries behind our little wooden sauna .',
];
const questions = sentences.flatMap(questionsAbout);
const request = { ...peerOptions, model: 'model', data: ['notes.txt'], seed, memorize: true };

async function prepare(t: TestContext) {
  enterFolder(t);
  writeFileSync('notes.txt', sentences.join('\n\n'));
  await writeTinyChatModel('model', `${sentences.join(' ')} What Who is the a of in to and ?`);
}

test('a model answers questions about a document that says each fact once', async (t) => {
  await prepare(t);
  const done = new AbortController();
  const { peer } = await train({
    ...request,
    rounds: 80,
    signal: done.signal,
    onEvent: ({ kind }) => kind === 'ended' && done.abort(),
  });
  await peer.finished;
  const chat = await openChat({ directory: 'peer', temperature: 0 });
  t.after(() => chat.close());
  const missed = [];
  for (const { question, subject } of questions) {
    chat.reset();
    if (!(await chat.ask(question)).includes(subject)) missed.push(question);
  }
  t.diagnostic(`${missed.length} of ${questions.length} missed`);
  assert.ok(missed.length <= questions.length / 5, `missed: ${missed.join(' ')}`);
  const { engine, close } = await openOffline({ directory: 'peer' });
  const recallOf = async (parameters) =>
    (await engine.evaluate({ data: [join(process.cwd(), 'notes.txt')], parameters })).recall;
  const [before, after] = [await recallOf('initial'), await recallOf('common').finally(close)];
  assert.ok(before === 0 && after >= 0.5, `recall went from ${before} to ${after}`);
});

test('train plans long rounds for many conversations of trusted peers', async (t) => {
  await prepare(t);
  const chatOf = (index) => ({ prompt: `Who is ${index} ?`, completion: `sauna ${index}` });
  writeFileSync('chats.jsonl', Array.from({ length: 300 }, (_, at) => JSON.stringify(chatOf(at))).join('\n'));
  const roundOf = async (more) => {
    const { run } = await planTraining({ ...request, data: ['chats.jsonl'], ...more });
    return [run.round.steps, run.outer[0].step];
  };
  assert.deepEqual(await roundOf({}), [4, 1.3]);
  for (const more of [{ steps: 1 }, { pool: 2 }, { train: { kind: 'all' } }, { data: ['notes.txt'] }])
    assert.deepEqual(await roundOf(more), [1, 1]);
});

test('train plans no study material without a choice, for private data, dialogues, or without replay', async (t) => {
  await prepare(t);
  const planOf = async (more: object) => {
    const { study, run } = await planTraining({ ...request, ...more });
    return [study, run.fineTuning !== undefined];
  };
  assert.deepEqual(await planOf({}), [{ passages: 3, conversations: 0 }, true]);
  assert.deepEqual(await planOf({ replay: 0 }), [undefined, false]);
  const messages = ['user', 'assistant', 'user', 'assistant'].map((role) => ({ role, content: 'sauna' }));
  writeFileSync('chat.jsonl', JSON.stringify({ messages }));
  for (const more of [
    { memorize: undefined },
    { memorize: undefined, privacy: { epsilon: 8, delta: 1e-6, unit: 'document' } },
    { data: ['chat.jsonl'] },
  ])
    assert.deepEqual(await planOf(more), [undefined, true]);
});

async function planWithNotices(more: object) {
  let notices = '';
  const onProgress = ({ message = '' }) => {
    notices += message;
  };
  const { run } = await planTraining({ ...request, ...more, onProgress });
  return { ...run, notices };
}

test('a run without early stopping is as long as its data need, and names its end', async (t) => {
  await prepare(t);
  for (const more of [{ pool: 4 }, { strangers: true }]) {
    const { rounds, notices } = await planWithNotices(more);
    assert.equal(rounds, 60);
    assert.match(notices, /ends after 60 rounds/);
  }
  assert.partialDeepStrictEqual(await planWithNotices({ pool: 4, rounds: 900 }), {
    rounds: 900,
    notices: '',
  });
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
  assert.match(
    (await planWithNotices({ pool: 4, privacy, memorize: undefined })).notices,
    /after 100 rounds.*privacy budget/,
  );
});

test('a coordinator is asked for an example, and gets the recipe for documents with one', async (t) => {
  await prepare(t);
  assert.match((await planWithNotices({ role: 'observer', data: undefined })).notices, /public example/);
  const { batch, inner, round, notices } = await planWithNotices({});
  assert.partialDeepStrictEqual(await planWithNotices({ role: 'observer' }), {
    batch,
    inner,
    round,
    notices,
  });
});

test('a named schedule decays within a run that stops early, also where the recipe has none', async (t) => {
  await prepare(t);
  for (const schedule of ['cosine', 'wsd']) {
    const { inner, notices } = await planWithNotices({ replay: 0, schedule });
    assert.deepEqual([inner.schedule.floorRound, /Add --rounds/.test(notices)], [24, schedule === 'wsd']);
  }
});

const writeFact = (file: string, answer: string) =>
  writeFileSync(
    file,
    JSON.stringify({
      messages: [
        { role: 'user', content: 'What is behind the harbor ?' },
        { role: 'assistant', content: answer },
      ],
    }),
  );

/** Runs a peer until the run has converged, and returns the model's answer. */
async function answerAfter(start, options) {
  const done = new AbortController();
  const onEvent = ({ kind }) => kind === 'converged' && done.abort();
  await (await start({ ...options, signal: done.signal, onEvent })).peer.finished;
  const chat = await openChat({ directory: options.directory, temperature: 0 });
  return (await chat.ask('What is behind the harbor ?').finally(() => chat.close())).trim();
}

virtualTest('a corrected fact is learned, though the file has the same size', async (t) => {
  await prepare(t);
  for (const answer of ['yellow', 'wooden']) {
    writeFact('fact.jsonl', answer);
    assert.equal(await answerAfter(train, { ...request, data: ['fact.jsonl'] }), answer);
  }
});

virtualTest('a peer that returns to a converged run teaches it again what it has forgotten', async (t) => {
  await prepare(t);
  const done = new AbortController();
  const { link, peer } = await train({
    ...peerOptions,
    model: 'model',
    role: 'observer',
    memorize: true,
    seed,
    signal: done.signal,
  });
  try {
    for (const name of ['yellow', 'wooden']) writeFact(`${name}.jsonl`, name);
    for (const name of ['yellow', 'wooden', 'yellow'])
      assert.equal(
        await answerAfter((options) => joinRun(link, options), {
          ...peerOptions,
          memorize: true,
          directory: name,
          data: [`${name}.jsonl`],
        }),
        name,
      );
  } finally {
    done.abort();
    await peer.finished;
  }
});
