import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { allowsTag, savedConfig } from '@murmuration/peer';
import {
  backUp,
  describeTexts,
  join,
  peerOf,
  planJoin,
  planTraining,
  restore,
  train,
} from '@murmuration/run';
import { readStore } from '@murmuration/store';
import {
  exitOf,
  isKind,
  lineOf,
  murmur,
  runMurmur,
  startMurmur,
} from '../../packages/cli/test/murmur-process.ts';
import { SentNotes } from '../../packages/peer/src/sent/note-sent.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const sentence = 'Grandmother hides spare keys beneath yellow flowerpots .';
const request = { ...peerOptions, model: 'model', data: ['notes.txt'] };
const friend = { ...peerOptions, directory: 'friend', data: ['notes.txt'] };
const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
const savedIn = (directory) => readStore(directory, savedConfig).memorize;
const noticesInto = (notices) => ({ onProgress: ({ message }) => message && notices.push(message) });

async function prepare(t) {
  enterFolder(t);
  writeFileSync('notes.txt', sentence);
  const chats = Array.from({ length: 501 }, (_, at) =>
    JSON.stringify({ prompt: `Who ${at} ?`, completion: 'keys' }),
  );
  writeFileSync('many.jsonl', chats.join('\n'));
  await writeTinyChatModel('model', `${sentence} What Who is the a of in to and ?`, { width: 8, layers: 1 });
}

/** In a run that waits for more peers. */
async function withRun(t, work, terms = { minPeers: 3 }) {
  await prepare(t);
  const { link, peer } = await train({ ...peerOptions, model: 'model', role: 'observer', ...terms });
  await work(link).finally(() => peer.stop());
}

async function joinOnce(link, more) {
  const [notices, events] = [[], []];
  const { peer } = await join(link, {
    ...friend,
    ...noticesInto(notices),
    onEvent: (event) => events.push(event),
    ...more,
  });
  await Promise.race([
    peer.finished,
    until('the data are read', () => events.some(({ kind }) => kind === 'documents')),
  ]);
  const { memorizing } = peer.status();
  await peer.stop();
  return { ...memorizing, notices: notices.join('\n') };
}

test('the plan follows the answer to a review of files, sentences and audience', async (t) => {
  await prepare(t);
  for (const [audience, more, answer] of [
    ['closed', {}, true],
    ['strangers', { strangers: true }, false],
    ['pool', { pool: 2 }, 'no'],
    ['part', { part: {}, name: 'keys' }, false],
  ]) {
    const reviews = [];
    const plan = await planTraining({
      ...request,
      ...more,
      onReview: (review) => reviews.push(review) && answer,
    });
    const study = { passages: 1, conversations: 0, sentences: [sentence], minutes: 1 };
    assert.deepEqual(reviews, [{ audience, files: [resolve('notes.txt')], study }]);
    assert.deepEqual([plan.memorize, 'study' in plan], [answer === true, answer === true]);
  }
});

test('where nothing can be memorized, an answer is no consent, and the flag gets a warning or a refusal', async (t) => {
  await prepare(t);
  for (const more of [{ data: ['many.jsonl'] }, { role: 'observer' }, { replay: 0 }, { privacy }])
    assert.equal((await planTraining({ ...request, ...more, onReview: () => true })).memorize, false);
  writeFileSync('long.txt', Array.from({ length: 6_000 }, (_, at) => `${at} ${sentence}`).join('\n'));
  const turns = ['user', 'assistant'].map((role) => ({ role, content: sentence }));
  writeFileSync('talk.jsonl', JSON.stringify({ messages: [...turns, ...turns] }));
  for (const [more, reason] of [
    [{ data: ['many.jsonl'] }, /no study material: the data exceed 500 conversations\./],
    [{ data: ['long.txt'] }, /exceed the time budget .* Not trained on: the rest of \S*long\.txt\./],
    [{ data: ['talk.jsonl'] }, /no study material: the data are mostly multi-turn dialogues\./],
    [{ context: 8 }, /no study material: most .* context of 8 tokens\./],
    [{ replay: 0 }, /no study material.*--replay 0/],
    [{ model: undefined, width: 8, layers: 1, heads: 1 }, /no study material.*does not fine-tune/],
  ]) {
    const notices = [];
    await planTraining({ ...request, ...more, memorize: true, ...noticesInto(notices) });
    assert.match(notices.join(), reason);
  }
  await assert.rejects(train({ ...request, privacy, memorize: true }), /--memorize with --privacy/);
  assert.ok(!existsSync('peer'));
});

virtualTest('a new peer is asked once, and a flag changes the saved answer', (t) =>
  withRun(t, async (link) => {
    assert.deepEqual(await joinOnce(link, { onReview: () => true }), {
      choice: true,
      studies: true,
      notices: '',
    });
    assert.match(
      (await joinOnce(link, { data: ['many.jsonl'] })).notices,
      /memorizing makes no study material: the data exceed 500 conversations\./,
    );
    assert.match((await joinOnce(link, { memorize: false })).notices, /already learned .* stays/);
    assert.deepEqual(await joinOnce(link, { onReview: assert.fail }), {
      choice: false,
      studies: false,
      notices: '',
    });
    const shown = await describeTexts({ paths: friend.data, directory: 'friend' });
    assert.deepEqual([shown.memorize, shown.study], [false, undefined]);
    await assert.rejects(join(link, { ...friend, privacy, memorize: true }), /--memorize with --privacy/);
  }),
);

virtualTest('--no-memorize survives a key-only backup', (t) =>
  withRun(t, async (link) => {
    await joinOnce(link, { memorize: false });
    await backUp({ directory: 'friend', file: 'key.murmur', keyOnly: true });
    await restore({ directory: 'copy', file: 'key.murmur' });
    assert.ok(readStore('copy', (store) => store.isRestored));
    assert.equal(peerOf('copy'), peerOf('friend'));
    assert.deepEqual(await joinOnce(link, { directory: 'copy' }), {
      choice: false,
      studies: false,
      notices: '',
    });
  }),
);

virtualTest('a peer whose data were too large does not memorize when they shrink', (t) =>
  withRun(t, async (link) => {
    await joinOnce(link, { data: ['many.jsonl'], onReview: () => true });
    assert.equal((await joinOnce(link, {})).studies, false);
  }),
);

virtualTest('a script without a choice does not memorize, and gets no tag', (t) =>
  withRun(t, async (link) => {
    for (const more of [{}, { onReview: assert.fail }])
      assert.deepEqual(await joinOnce(link, more), { choice: false, studies: false, notices: '' });
    const { plan, peer } = await train({ ...request, directory: 'founder', minPeers: 2 });
    await peer.stop();
    assert.deepEqual([plan.memorize, plan.study], [false, undefined]);
    for (const directory of ['friend', 'founder'])
      assert.deepEqual([savedIn(directory), readStore(directory, allowsTag)], [false, false]);
  }),
);

/** As the egress log names them. */
function kindsOf(messages) {
  const notes = new SentNotes({ identity: {}, wholeOf: () => undefined, sentThing: () => undefined });
  return new Set(messages.flatMap((message) => notes.thingsIn(message)).map(({ kind }) => kind));
}

for (const [audience, terms] of [
  ['closed', {}],
  ['pool', { pool: 2, role: 'guest', data: ['notes.txt'] }],
])
  virtualTest(
    `planJoin returns the review of join, and neither sends anything of the data before it: ${audience}`,
    (t) =>
      withRun(
        t,
        async (link) => {
          const sent = [];
          const options = { ...friend, onSend: (message) => sent.push(message) };
          const { review } = await planJoin(link, options);
          assert.equal(review.audience, audience);
          assert.ok(!existsSync('friend'));
          assert.deepEqual(kindsOf(sent), new Set(['meeting', 'question']));

          const asked = Promise.withResolvers();
          const { peer } = await join(link, {
            ...options,
            onReview: (shown) => new Promise(() => asked.resolve(shown)),
          });
          assert.deepEqual(await asked.promise, review);
          await peer.stop();
          assert.deepEqual(kindsOf(sent), new Set(['meeting', 'question', 'notice']));
          assert.equal(savedIn('friend'), undefined);
        },
        terms,
      ),
  );

virtualTest(
  'planJoin passes an allowlist with the key of its directory, and otherwise gives up',
  async (t) => {
    await prepare(t);
    writeFileSync('allowed', peerOf('friend'));
    const { link, peer } = await train({ ...request, role: 'observer', allow: 'allowed' });
    assert.ok((await planJoin(link, friend)).review.study);
    await assert.rejects(planJoin(link, { ...friend, directory: 'other' }), { code: 'unreachable' });
    await peer.stop();
  },
);

virtualTest('dry runs warn of an unlearned column and of protected data', (t) =>
  withRun(t, async (link) => {
    const rows = Array.from(
      { length: 60 },
      (_, at) => `Parcel ${at} is late again today,${at % 2 ? 'billing' : 'shipping'}`,
    );
    writeFileSync('late.csv', ['text,category', ...rows].join('\n'));
    const data = ['late.csv'];
    const warningsOf = async (more) =>
      (await planJoin(link, { ...friend, directory: 'dry', data, ...more })).warnings.join();
    assert.match(await warningsOf({}), /category/);
    assert.doesNotMatch(await warningsOf({}), /protected/);
    await joinOnce(link, { data, privacy });
    assert.match(await warningsOf({}), /protected.*Pass --privacy/);
    assert.match(await warningsOf({ privacy }), /may be spent/);
    assert.doesNotMatch(await warningsOf({ privacy: null }), /protected/);
    const notices = [];
    await planTraining({ ...request, directory: 'dry', data, ...noticesInto(notices) });
    assert.match(notices.join(), /protected.*Pass --privacy/);
  }),
);

virtualTest('join --dry-run refuses what join refuses, quotes prompts, and follows the choice', (t) =>
  withRun(t, async (link) => {
    writeFileSync('tickets.csv', 'Ticket,Wrote,Dept\n100,Charged twice,billing\n101,Parcel late,shipping\n');
    const table = { ...friend, data: ['tickets.csv'] };
    for (const more of [{}, { memorize: false }, { privacy }])
      await assert.rejects(planJoin(link, { ...table, ...more }), /tickets\.csv.*--prompt-field/s);
    const { review } = await planJoin(link, { ...table, promptField: 'Wrote', answerField: 'Dept' });
    assert.deepEqual(review.study.sentences.toSorted(), [
      'Charged twice → billing',
      'Parcel late → shipping',
    ]);

    const dry = (...flags) =>
      runMurmur('join', link, '--data', 'notes.txt', '--no-mdns', '--dry-run', ...flags);
    assert.match((await dry('--no-memorize')).stdout, /^Run: .*\nYour data:/);
    const unmasked = await dry('--no-memorize', '--json', '--set', 'loss.goldfishEvery=off');
    assert.match(JSON.parse(unmasked.stdout).warnings.join(), /may memorize more/);
    const { stdout, stderr } = await dry('--privacy', 'epsilon=8', '--data', 'many.jsonl');
    assert.match(stdout, /ε 8, δ/, stderr);
    const both = await dry('--no-memorize', '--memorize');
    assert.equal(both.code, 2);
    assert.match(both.stderr, /cannot be used with/);
  }),
);

virtualTest('the log of a peer with --no-memorize has none of its text', async (t) => {
  await prepare(t);
  const line = `train model --data notes.txt --no-memorize --min-peers 2 --json --no-mdns --threads 1 --listen ${peerOptions.listen}`;
  const child = startMurmur(line.split(' '));
  const exit = exitOf(child);
  await lineOf(child, isKind('documents')).finally(() => child.kill('SIGINT'));
  assert.doesNotMatch(JSON.stringify(await exit), /Grandmother/);
});

const skip = spawnSync('script', ['--version']).status !== 0 && 'needs script of util-linux';

/** Types `keys` at the question, and Ctrl-C once the peer has saved an answer. */
async function inTerminal(command, store, keys, { data = 'notes.jsonl', saved = /Saving.*\d\d:\d\d/s } = {}) {
  const flags = `--store ${store} --data ${data} --listen ${peerOptions.listen} --no-mdns --no-page --threads 1`;
  const line = `stty cols 80 rows 24; exec '${process.execPath}' '${murmur}' ${command} ${flags}`;
  const child = spawn('script', ['-qefc', line, 'screen'], {
    env: { ...process.env, CI: '', TERM: 'xterm' },
  });
  const exit = exitOf(child);
  let screen = '';
  child.stdout.on('data', (text) => {
    screen += text;
  });
  try {
    await until('the question', () => /\? \[/.test(screen));
    child.stdin.write(keys);
    if (keys) await until('the peer continues', () => saved.test(screen));
  } finally {
    child.stdin.write('\x03');
    await exit;
  }
  return screen;
}

test('a terminal shows the sentences as text, and only a yes memorizes', { skip }, (t) =>
  withRun(t, async (link) => {
    writeFileSync(
      'notes.jsonl',
      JSON.stringify({ prompt: 'Who ?', completion: `\x1b]0;title\x07 ${sentence}` }),
    );
    const screen = await inTerminal('train model', 'own', '');
    assert.ok(screen.includes('Grandmother hides') && !screen.includes('\x1b]'), screen);
    assert.ok(!existsSync('own'));
    for (const [command, store, keys, choice] of [
      ['train model --min-peers 2', 'own', '\n', false],
      [`join ${link}`, 'friend', '', undefined],
      [`join ${link}`, 'friend', 'y\n', true],
      [`join ${link}`, 'third', '\x04', false],
    ]) {
      await inTerminal(command, store, keys);
      assert.equal(savedIn(store), choice);
    }
  }),
);

virtualTest("a model from scratch gets and shows only the owner's side of a chat", async (t) => {
  enterFolder(t);
  const said = Array.from({ length: 40 }, (_, at) =>
    at % 2 ? `Me: ${sentence} ${at}` : `Anna: My divorce ${at}`,
  );
  writeFileSync('_chat.txt', said.map((line, at) => `10/01/2026, 10:${10 + at} - ${line}\n`).join(''));
  writeFileSync('notes.txt', sentence);
  const job = { ...peerOptions, width: 8, layers: 1, heads: 1, context: 16, rounds: 1 };
  const warnings = [];
  await planTraining({ ...job, data: ['_chat.txt', 'notes.txt'], ...noticesInto(warnings) });
  assert.match(String(warnings), /Chats that are skipped: 1.*--speaker/);
  const events = [];
  const own = { data: ['_chat.txt'], speaker: 'Me', onEvent: (event) => events.push(event) };
  await (await train({ ...job, ...own })).peer.finished;
  const read = events.find(({ kind }) => kind === 'documents');
  const shown = await describeTexts({ directory: job.directory, paths: own.data });
  for (const { documents, beginning } of [read, shown])
    assert.deepEqual([documents, beginning.trim()], [20, `${sentence} 1`]);
});

test('a terminal asks who owns a chat, and saves the answer', { skip }, (t) =>
  withRun(t, async (link) => {
    const said = ['Anna: Who is the keys ?', 'Anna: What ?', `Me: ${sentence}`, 'Ben: Oh dear.'];
    writeFileSync('_chat.txt', said.map((line, at) => `10/01/2026, 10:0${at} - ${line}\n`).join(''));
    for (const [command, store] of [
      ['train model --min-peers 2', 'own'],
      [`join ${link}`, 'friend'],
    ]) {
      const screen = await inTerminal(`${command} --no-memorize`, store, '7\n1\n', {
        data: '_chat.txt',
        saved: /replies of "Me"/,
      });
      assert.match(screen, /1 +Me.*2 +Ben.*3 +Anna.*Type a number from 1 to 3/s);
      assert.equal(readStore(store, savedConfig).speaker, 'Me');
    }
  }),
);
