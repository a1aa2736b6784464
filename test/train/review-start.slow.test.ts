import assert from 'node:assert/strict';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noteProtected } from '@murmuration/budget';
import { planTraining, train } from '@murmuration/run';
import { privacyLedger } from '../../packages/peer/src/privacy/ledger-folder.ts';
import {
  offeredModels,
  reviewStart,
  savedForm,
  saveWithdrawals,
} from '../../packages/run/src/review/operations.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { until } from '../until.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const text = 'Kestrel sails from northern harbor every summer morning .';
const review = (form: object) =>
  reviewStart({ data: [resolve('notes.txt')], exclude: [], choice: 'style', ...form }, 'new', {
    onRead() {},
  });

async function prepare(t: TestContext) {
  enterFolder(t);
  writeFileSync('notes.txt', text);
  await writeTinyChatModel('model', text);
}

async function linkOf(t: TestContext, request: object) {
  const { peer, link } = await train({ ...peerOptions, role: 'observer', ...request });
  t.after(() => peer.stop());
  return link;
}

test('a smaller machine is offered fewer models', async () => {
  const counts = await Promise.all(
    [0.5e9, 4e9, 32e9].map(async (bytes) => (await offeredModels(bytes)).length),
  );
  assert.ok(counts[0] === 0 && counts[1] > 0 && counts[2] > counts[1], `${counts}`);
});

test('the review of a new run names the public DHT exactly if its peer would use it', async (t) => {
  await prepare(t);
  // Such a review opens no socket.
  const { env } = process;
  process.env = { ...env, MURMUR_RENDEZVOUS: undefined, https_proxy: '', HTTPS_PROXY: '' };
  t.after(() => {
    process.env = env;
  });
  for (const [form, contacts] of [
    [{}, true],
    [{ rendezvous: false }, false],
    [{ choice: 'privacy' }, false],
    [{ choice: 'privacy', rendezvous: true }, true],
  ] as const)
    assert.equal((await review({ model: 'model', ...form })).contactsDht, contacts, JSON.stringify(form));
  assert.equal(existsSync('new'), false);
});

test('the review of a new run names its base model, and whether an always-on peer can hold its vote', async (t) => {
  await prepare(t);
  const { baseModel, trusted, hasEnded } = await review({ model: 'model', name: 'Our run', alwaysOn: true });
  assert.deepEqual([baseModel, trusted?.alwaysOn, hasEnded], ['model', true, undefined]);
});

test('the review takes the guarantee that a run requires', async (t) => {
  await prepare(t);
  writeFileSync(
    'chats.jsonl',
    Array.from({ length: 200 }, (_, at) => JSON.stringify({ prompt: `${at}`, completion: text })).join('\n'),
  );
  const link = await linkOf(t, { model: 'model', askPrivacy: { asked: { epsilon: 3, delta: 1e-6 } } });
  const { privacy, requiresPrivacy, warnings } = await review({
    link,
    data: [resolve('chats.jsonl')],
    choice: 'facts',
  });
  assert.deepEqual([privacy, requiresPrivacy], [{ epsilon: 3, delta: 1e-6, unit: 'document' }, true]);
  assert.match(`${warnings}`, /14 % accuracy with 300 records/);
});

test('the review refuses a run on tables', async (t) => {
  await prepare(t);
  writeFileSync(
    'table.csv',
    [
      'age,sick',
      ...Array.from({ length: 60 }, (_, at) => `${20 + ((at * 7) % 41)},${at % 2 ? 'yes' : 'no'}`),
    ].join('\n'),
  );
  const link = await linkOf(t, { schema: 'table.csv', label: 'sick' });
  await assert.rejects(review({ link }), /needs the command line/);
});

test('only text that is not memorized can lack a validation split', async (t) => {
  await prepare(t);
  const link = await linkOf(t, { model: 'model' });
  assert.match(`${(await review({ link })).warnings}`, /No validation split/);
  assert.deepEqual((await review({ link, choice: 'facts' })).warnings, []);
});

const chat = ['Friend: sails', 'Owner: every morning', 'Friend: harbor', 'Owner: northern']
  .map((message, at) => `[03.04.26, 18:1${at}:07] ${message}\n`)
  .join('');

test('the review skips a chat under differential privacy, whether chosen or required', async (t) => {
  await prepare(t);
  writeFileSync('_chat.txt', chat);
  writeFileSync('notes.csv', ['text', ...Array.from({ length: 200 }, (_, at) => `${text} ${at}`)].join('\n'));
  const data = ['_chat.txt', 'notes.csv'].map((name) => resolve(name));
  const link = await linkOf(t, { model: 'model', askPrivacy: { asked: { epsilon: 3, delta: 1e-6 } } });
  assert.match((await review({ model: 'model', data })).files[0].reason, /owner is unknown/);
  for (const form of [{ model: 'model', choice: 'privacy' }, { link }]) {
    const { files, documents, passages } = await review({ ...form, data });
    assert.match(files[0].reason, /unsupported with differential privacy/);
    assert.deepEqual([documents, ...new Set(passages.map(({ path }) => path))], [200, data[1]]);
  }
});

test('the review quotes the table whose columns were chosen, and names the files that lack them', async (t) => {
  await prepare(t);
  const files = {
    'a.csv': 'Front,Back\nKestrel sails,every morning\n',
    'b.jsonl': JSON.stringify({
      prompt: 'Kestrel',
      completion: text,
      note: 'from the northern harbor every summer',
    }),
    ...Object.fromEntries([...'cdefgh'].map((name) => [`${name}.txt`, `${text} ${name}`])),
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(name, content);
  const data = Object.keys(files).map((name) => resolve(name));
  const { warnings } = await review({ model: 'model', data });
  assert.equal(warnings.filter((warning) => warning.includes('"note"')).length, 1);
  const reading = { promptField: 'Front', answerField: 'Back' };
  const onQuestions = t.mock.fn();
  const form = { model: 'model', data, reading, exclude: [], choice: 'style' } as const;
  const { passages } = await reviewStart(form, 'new', { onRead() {}, onQuestions });
  assert.deepEqual(passages[0], { path: data[0], text: 'Kestrel sails → every morning' });
  assert.deepEqual(onQuestions.mock.calls[0].arguments[0].misfits, { count: 1, paths: [data[1]] });
});

const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };

test('a private dry run counts the units that its peer reads', async (t) => {
  await prepare(t);
  writeFileSync('_chat.txt', chat);
  writeFileSync('pairs.csv', 'en,de\nKestrel sails,every morning\nnorthern harbor,every summer\n');
  const { data } = await planTraining({
    directory: 'new',
    model: 'model',
    data: ['_chat.txt', 'pairs.csv'],
    privacy,
  });
  assert.partialDeepStrictEqual(data, { conversations: 4, units: 2 });
});

test('the review keeps protected files private, and names an unticked file that has moved', async (t) => {
  await prepare(t);
  writeFileSync('notes.txt', 'Only this test has a letter that a patient wrote .');
  noteProtected(privacyLedger(), [resolve('notes.txt')], privacy);
  const found = await review({ model: 'model', choice: 'facts', exclude: [resolve('gone.txt')] });
  assert.deepEqual(
    [found.privacy, found.isTooSmallForPrivacy, found.moved],
    [privacy, true, [resolve('gone.txt')]],
  );
});

test('what a form withdraws is saved before its peer starts, and what it adds is not', async (t) => {
  await prepare(t);
  writeFileSync('old.txt', 'Kestrel sails every morning .');
  const { peer } = await train({
    ...peerOptions,
    model: 'model',
    data: ['notes.txt', 'old.txt'],
    memorize: true,
  });
  await Promise.race([
    peer.finished,
    until('the peer has saved its data', () => savedForm('peer').data.length > 0),
  ]);
  await peer.stop();
  const form = {
    data: [resolve('notes.txt'), resolve('new')],
    exclude: [resolve('new/a')],
    choice: 'style',
  } as const;
  saveWithdrawals(form, { directory: 'peer' });
  assert.partialDeepStrictEqual(savedForm('peer'), { exclude: form.exclude, choice: 'style' });
  assert.deepEqual(savedForm('peer').data, [resolve('notes.txt')]);
  saveWithdrawals({ ...form, choice: 'privacy' }, { directory: 'peer', privacy });
  await assert.rejects(train(peerOptions), /no training data/);
});

test('unticked files stay unticked when their folder is renamed and moved into another', async (t) => {
  await prepare(t);
  const files = ['notes/letter.txt', 'notes/private/diary.txt', 'notes/private/plans.txt'];
  mkdirSync('notes/private', { recursive: true });
  for (const [at, file] of files.entries()) writeFileSync(file, `${text} `.repeat(at + 1));
  const exclude = files.slice(1).map((file) => resolve(file));
  const { peer } = await train({ ...peerOptions, model: 'model', data: ['notes'], exclude });
  await until('the peer has saved its data', () => savedForm('peer').data.length > 0).finally(() =>
    peer.stop(),
  );
  mkdirSync('parent');
  renameSync('notes/private', 'notes/old');
  renameSync('notes', 'parent/papers');
  const reviewOf = (form) =>
    reviewStart({ ...savedForm('peer'), data: [resolve('parent')], ...form }, 'peer', { onRead() {} });
  const first = await reviewOf({});
  assert.deepEqual(
    first.exclude,
    ['diary', 'plans'].map((name) => resolve(`parent/papers/old/${name}.txt`)),
  );
  assert.deepEqual([first.documents, first.moved], [1, []]);
  const ticked = await reviewOf({ exclude: first.exclude.slice(1) });
  assert.deepEqual([ticked.exclude, ticked.documents], [undefined, 2]);
});
