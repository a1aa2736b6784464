import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { test } from 'node:test';
import { savedConfig } from '@murmuration/peer';
import {
  backUp,
  describeTable,
  describeTexts,
  evaluate,
  join,
  makeVocabulary,
  planJoin,
  planTraining,
  restore,
  train,
} from '@murmuration/run';
import { readStore } from '@murmuration/store';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const sentence = 'Grandmother hides spare keys beneath yellow flowerpots';

function write(...paths) {
  for (const path of paths) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${sentence} in ${path.replace(/\W/g, ' ')} .`);
  }
}

async function withRun(t, work) {
  enterFolder(t);
  write('notes/a.md', 'notes/b.md', 'notes/c.md');
  await writeTinyChatModel('model', `${sentence} What Who is the a of in to and ? .`, {
    width: 8,
    layers: 1,
  });
  const { link, peer } = await train({ ...peerOptions, model: 'model', role: 'observer', minPeers: 3 });
  await work(link).finally(() => peer.stop());
}

const friend = { ...peerOptions, directory: 'friend', memorize: true };

async function withPeer(link, more, work) {
  const events = [];
  const { peer } = await join(link, { ...friend, onEvent: (event) => events.push(event), ...more });
  async function next(wanted) {
    const at = () => events.findIndex(({ kind }) => kind === wanted);
    await Promise.race([peer.finished, until(wanted, () => at() >= 0)]);
    return events.splice(0, at() + 1).at(-1);
  }
  return work(next).finally(() => peer.stop());
}

const namesOf = (paths) => paths.map((path) => basename(path)).join(' ');
const studied = async (next) => namesOf((await next('documents')).training.studiedFiles);

virtualTest('an exclusion outlasts other patterns, new data and a key-only backup', (t) =>
  withRun(t, async (link) => {
    const start = (more) => withPeer(link, more, studied);
    assert.equal(await start({ data: ['notes'], exclude: ['b.md'], include: ['*.log'] }), 'a.md c.md');
    write('notes/d.log');
    assert.equal(await start({ exclude: ['./notes/c.md'] }), 'a.md d.log');
    assert.equal(
      namesOf((await describeTexts({ paths: ['notes'], directory: 'friend' })).read),
      'a.md d.log',
    );
    await assert.rejects(
      evaluate({ directory: 'friend', data: ['notes/b.md'], part: 'all' }),
      /excluded by --exclude b\.md/,
    );
    write('more/b.md', 'more/e.md');
    assert.equal(await start({ data: ['notes', 'more'] }), 'a.md e.md');
    await backUp({ directory: 'friend', file: 'key.murmur', keyOnly: true });
    await restore({ directory: 'copy', file: 'key.murmur' });
    assert.deepEqual(readStore('copy', savedConfig).exclude, ['b.md', resolve('notes/c.md')]);
    assert.equal(await start({ data: ['notes'], exclude: ['none', 'a.md'] }), 'b.md c.md');
  }),
);

virtualTest('10,000 excluded paths reach the engine, and outlast a restart and a backup', (t) =>
  withRun(t, async (link) => {
    const odd = process.platform === 'win32' ? 'notes/[z-a].md' : 'notes/a\\b\n[z-a].md ';
    const many = Array.from({ length: 10_000 }, (_, at) => `notes/${'ü'.repeat(70)} ${at}.md`);
    write(odd, ...many.slice(0, 100));
    const exclude = [odd, ...many].map((path) => resolve(path));
    assert.equal(await withPeer(link, { data: ['notes'], exclude }, studied), 'a.md b.md c.md');
    assert.equal(await withPeer(link, {}, studied), 'a.md b.md c.md');
    await backUp({ directory: 'friend', file: 'key.murmur', keyOnly: true });
    await restore({ directory: 'copy', file: 'key.murmur' });
    assert.deepEqual(readStore('copy', savedConfig).exclude, exclude);
  }),
);

virtualTest('a peer names new files, and follows ignore files', (t) =>
  withRun(t, async (link) => {
    await withPeer(link, { data: ['notes'] }, studied);
    write('notes/d.md');
    await withPeer(link, {}, async (next) => {
      assert.deepEqual(await next('memorizing'), {
        kind: 'memorizing',
        files: [resolve('notes/d.md')],
        isFirst: false,
      });
      write('notes/e.md');
      assert.equal(namesOf((await next('memorizing')).files), 'e.md');
      await next('opened');
      writeFileSync('notes/.gitignore', '[a-d].md');
      assert.equal(await studied(next), 'e.md');
    });
  }),
);

virtualTest('dry runs have the findings, and warn once of a pattern that matches nothing', (t) =>
  withRun(t, async (link) => {
    writeFileSync('notes/a.md', `${sentence} .\n\n<!-- The rent is overdue. -->\n`);
    const request = { ...friend, data: ['notes'], exclude: ['drafts'] };
    const notices = [];
    const plan = await planTraining({
      ...request,
      model: 'model',
      onProgress: ({ message }) => notices.push(message),
    });
    const { review } = await planJoin(link, request);
    for (const [{ findings }, warnings] of [
      [plan, notices],
      [review, review.warnings],
    ]) {
      assert.deepEqual(
        findings.map(({ path, where, isLeftOut }) => [basename(path), where, isLeftOut]),
        [['a.md', 'line 3', true]],
      );
      assert.equal(warnings.join().match(/the pattern drafts matches no file/g).length, 1);
    }
  }),
);

virtualTest('a table and an evaluation set refuse an exclusion, and do not save it', async (t) => {
  enterFolder(t);
  writeFileSync(
    'rows.csv',
    `size,kind\n${Array.from({ length: 200 }, (_, at) => `${(at * 7) % 31}.5,${'ab'[at % 2]}\n`).join('')}`,
  );
  const [table, exclude] = [{ ...peerOptions, data: ['rows.csv'], label: 'kind', minPeers: 3 }, ['b.md']];
  const refusal = /Cannot use --exclude with tables/;
  await assert.rejects(train({ ...table, exclude }), refusal);
  await assert.rejects(describeTable({ paths: table.data, label: 'kind', exclude }), refusal);
  write('notes/a.md', 'notes/b.md');
  const text = { ...peerOptions, data: ['notes'], width: 8, layers: 1, heads: 1 };
  await assert.rejects(
    train({ ...text, exclude, evaluation: [{ path: 'notes' }] }),
    /all peers get the whole set/,
  );
  assert.ok(!existsSync('peer'));
  await (await train({ ...table, classes: ['a', 'b'] })).peer.stop();
  await assert.rejects(
    train({ ...table, exclude }).then(({ peer }) => peer.finished),
    refusal,
  );
  assert.equal(readStore('peer', savedConfig).exclude, undefined);
});

test('a tokenizer is not trained on ignored or excluded languages', async (t) => {
  enterFolder(t);
  write(...['en', 'fr', 'drafts', 'private'].map((name) => `texts/${name}/a.txt`));
  writeFileSync('texts/.gitignore', 'private/');
  const { costs } = await makeVocabulary({ vocabulary: 300, texts: ['./texts'], exclude: ['drafts'] });
  assert.deepEqual(
    costs.map(({ name }) => name),
    ['en', 'fr'],
  );
});

const lapsed = { code: 'restriction-lapsed' };

virtualTest('an excluded path follows its folder through a move, a copy and both kinds of backup', (t) =>
  withRun(t, async (link) => {
    const start = (more) =>
      withPeer(link, more, async (next) => {
        const { training, warnings } = await next('documents');
        assert.doesNotMatch(`${warnings}`, /matches no file/);
        return namesOf(training.studiedFiles);
      });
    write('notes/own/d.md', 'notes/public/c.md');
    assert.equal(
      await start({ data: ['notes'], exclude: ['./notes/c.md', './notes/own/*'] }),
      'a.md b.md c.md',
    );
    await backUp({ directory: 'friend', file: 'whole.murmur' });
    renameSync('notes', 'texts');
    assert.equal(
      namesOf((await describeTexts({ paths: ['texts'], directory: 'friend' })).read),
      'a.md b.md c.md',
    );
    assert.equal(await start({ data: ['texts'] }), 'a.md b.md c.md');
    await backUp({ directory: 'friend', file: 'key.murmur', keyOnly: true });
    cpSync('texts', 'disk/texts', { recursive: true });
    assert.equal(await start({ data: ['disk'] }), 'a.md b.md c.md');
    renameSync('texts', 'letters');
    for (const directory of ['whole', 'key']) {
      await restore({ directory, file: `${directory}.murmur` });
      assert.equal(await start({ directory, data: ['letters'] }), 'a.md b.md c.md');
    }
  }),
);

virtualTest('a renamed file that was left out pauses its peer until the owner has answered', (t) =>
  withRun(t, async (link) => {
    const first = { data: ['notes'], exclude: ['b.md', './notes/c.md'] };
    await withPeer(link, first, async (next) => {
      await next('opened');
      renameSync('notes/c.md', 'notes/d.md');
      assert.match(
        (await next('data-unusable')).reason,
        /c\.md was left out, and its text may now be in .*d\.md/,
      );
    });
    for (const noAnswer of [{}, first, { exclude: ['a.txt'] }])
      await assert.rejects(withPeer(link, noAnswer, studied), lapsed);
    assert.equal(await withPeer(link, { exclude: ['d.md'] }, studied), 'a.md');
    renameSync('notes/b.md', 'notes/e.md');
    await assert.rejects(withPeer(link, {}, studied), lapsed);
    assert.equal(await withPeer(link, { confirmData: true }, studied), 'a.md e.md');
    rmSync('notes/d.md');
    assert.equal(await withPeer(link, {}, studied), 'a.md e.md');
    write('notes/f.md');
    assert.equal(await withPeer(link, {}, studied), 'a.md e.md f.md');
  }),
);

virtualTest(
  'a peer refuses a copy that has lost its ignore file, and follows a pattern with its folder',
  (t) =>
    withRun(t, async (link) => {
      const start = (more) => withPeer(link, more, studied);
      cpSync('notes', 'disk/notes', { recursive: true });
      writeFileSync('notes/.ignore', 'b.md');
      cpSync('notes', 'texts', { recursive: true });
      assert.equal(await start({ data: ['notes'], exclude: ['notes/c.md'] }), 'a.md');
      await assert.rejects(start({ data: ['disk/notes'] }), /b\.md was left out/);
      assert.equal(await start({ data: ['texts'] }), 'a.md');
      write('other/e.md');
      assert.equal(await start({ data: ['other'] }), 'e.md');
      cpSync('notes', 'deep/down', { recursive: true });
      await assert.rejects(start({ data: ['deep'] }), /c\.md was left out/);
    }),
);

virtualTest(
  'a peer recognizes an excluded file that is rotated, copied with its folder, or brought back',
  (t) =>
    withRun(t, async (link) => {
      const start = (more) => withPeer(link, more, studied);
      write('notes/staff/pay.md');
      await start({ data: ['notes'], exclude: ['c.md', 'staff'] });
      renameSync('notes/c.md', 'notes/old.md');
      write('notes/c.md');
      await assert.rejects(start(), /in .*old\.md/);
      assert.match(
        (await describeTexts({ paths: ['notes'], directory: 'friend' })).warnings[0],
        /in .*old\.md/,
      );
      await start({ exclude: ['old.md'] });
      cpSync('notes/staff', 'notes/copy', { recursive: true });
      await assert.rejects(start(), /in .*pay\.md/);
      renameSync('notes/old.md', 'away.md');
      await start({ exclude: ['copy'] });
      renameSync('away.md', 'notes/back.md');
      await assert.rejects(start(), /in .*back\.md/);
      renameSync('notes/c.md', 'notes/e.md');
      write('notes/innocent.md');
      assert.equal(await start({ exclude: ['back.md', 'e.md'] }), 'a.md b.md innocent.md');
    }),
);
