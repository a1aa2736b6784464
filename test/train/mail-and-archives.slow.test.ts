import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { createRandom } from '@murmuration/base';
import { savedConfig } from '@murmuration/peer';
import { backUp, describeTexts, restore, train } from '@murmuration/run';
import { readStore } from '@murmuration/store';
import { zipOf } from '../../packages/documents/test/setting.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const words = 'swift wren heron crane robin finch raven stork eagle swan owl lark'.split(' ');
const request = { model: 'model', rounds: 1, replay: 0, memorize: false };

function linesOf(seed: string, count: number): string[] {
  const random = createRandom(seed);
  const line = () => `${Array.from({ length: 9 }, () => words[random.below(words.length)]).join(' ')}.`;
  return Array.from({ length: count }, line);
}

const mailboxOf = (label: string, count: number): string =>
  linesOf(label, count)
    .map((text) => `From 1@xxx Fri Apr 03 18:00:00 2026\nX-Gmail-Labels: ${label}\n\n${text}\n\n`)
    .join('');

async function prepare(t: TestContext): Promise<void> {
  enterFolder(t);
  await writeTinyChatModel('model', words.join(' '), { width: 8, layers: 1 });
}

/** Runs the peer to the run's end, and returns what it has read. */
async function readWith(options: object) {
  const [done, events] = [new AbortController(), []];
  const onEvent = (event) => events.push(event) && event.kind === 'ended' && done.abort();
  await (await train({ ...peerOptions, ...options, signal: done.signal, onEvent })).peer.finished;
  return events.find(({ kind }) => kind === 'documents');
}

virtualTest(
  'sentMail and languages outlast restarts, other data, dropped columns and a backup',
  async (t) => {
    await prepare(t);
    const lasting = { sentMail: false, languages: { source: 'English', target: 'Kichwa' } };
    const lastingIn = (directory: string) => {
      const { sentMail, languages } = readStore(directory, savedConfig);
      return { sentMail, languages };
    };
    writeFileSync('a.csv', ['story', ...linesOf('a', 30)].join('\n'));
    writeFileSync('b.csv', ['text', ...linesOf('b', 25)].join('\n'));
    writeFileSync('all.mbox', mailboxOf('Sent', 20) + mailboxOf('Inbox', 15));
    await readWith({ ...request, ...lasting, data: ['a.csv'], field: 'story' });
    assert.equal((await readWith({ data: ['b.csv'], field: null })).documents, 25);
    assert.deepEqual([readStore('peer', savedConfig).field, lastingIn('peer')], [null, lasting]);
    assert.equal((await describeTexts({ paths: ['all.mbox'], directory: 'peer' })).documents, 35);
    assert.equal((await readWith({ data: ['all.mbox'] })).documents, 35);
    assert.equal((await readWith({})).documents, 35);

    for (const keyOnly of [true, false]) {
      await backUp({ directory: 'peer', file: `${keyOnly}.murmur`, keyOnly });
      await restore({ directory: `copy-${keyOnly}`, file: `${keyOnly}.murmur` });
      assert.deepEqual(lastingIn(`copy-${keyOnly}`), lasting);
    }

    assert.equal((await readWith({ sentMail: null, languages: null })).documents, 20);
    await readWith({ data: ['a.csv'] });
    const saved = readStore('peer', savedConfig);
    assert.deepEqual([saved.field, saved.sentMail, saved.languages], ['story', null, null]);
    await readWith({ sentMail: false });
    await assert.rejects(readWith({ sentMail: true, allow: 'missing.txt' }), /missing\.txt/);
    assert.equal((await readWith({ data: ['all.mbox'], field: null })).documents, 20);
  },
);

const archive = zipOf({ 'a.txt': linesOf('a', 20).join('\n'), 'b.txt': linesOf('b', 20).join('\n') });

virtualTest('a peer keeps the tokens and the exclusions of a ZIP, also when that moves', async (t) => {
  await prepare(t);
  writeFileSync('a.zip', archive);
  const first = await readWith({ ...request, data: ['a.zip'], exclude: [resolve('a.zip/b.txt')] });
  assert.equal(first.files, 1);
  const index = () => readFileSync('peer/engine/texts/tokens/index.jsonl', 'utf8');
  const before = index();
  assert.equal((await readWith({})).beginning, first.beginning);
  assert.equal(index(), before);
  renameSync('a.zip', 'b.zip');
  assert.equal((await readWith({ data: ['b.zip'] })).files, 1);
});
