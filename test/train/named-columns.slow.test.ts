import assert from 'node:assert/strict';
import { copyFileSync, renameSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { createRandom } from '@murmuration/base';
import { savedConfig } from '@murmuration/peer';
import { backUp, describeTexts, evaluate, planTraining, restore, train } from '@murmuration/run';
import { readStore } from '@murmuration/store';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const words = 'swift wren heron crane robin finch raven stork eagle swan owl lark'.split(' ');
const pair = { promptField: 'text', answerField: 'category' };
const request = { ...peerOptions, model: 'model', data: ['train.csv'], rounds: 1, replay: 0 };

function writeTable(file: string, header = 'text,category', seed = file): void {
  const random = createRandom(seed);
  const text = (length) => Array.from({ length }, () => words[random.below(words.length)]).join(' ');
  writeFileSync(file, [header, ...Array.from({ length: 30 }, () => `${text(9)},${text(1)}`)].join('\n'));
}

async function prepare(t: TestContext): Promise<void> {
  enterFolder(t);
  writeTable('train.csv');
  await writeTinyChatModel('model', words.join(' '), { width: 8, layers: 1 });
}

/** Runs the peer to the run's end, and returns how its first text begins. */
async function beginningWith(options: object): Promise<string> {
  const [done, events] = [new AbortController(), []];
  const onEvent = (event) => events.push(event) && event.kind === 'ended' && done.abort();
  await (await train({ ...peerOptions, ...options, signal: done.signal, onEvent })).peer.finished;
  return events.find(({ kind }) => kind === 'documents').beginning;
}

virtualTest('the plan names a column that is not learned, and the options that learn it', async (t) => {
  await prepare(t);
  const notices = [];
  const onProgress = ({ message }) => message && notices.push(message);
  assert.equal((await planTraining({ ...request, ...pair, onProgress })).data.conversations, 30);
  assert.doesNotMatch(notices.join(), /not trained on/);
  await planTraining({ ...request, onProgress });
  assert.equal(notices.filter((notice) => notice.includes('not trained on')).length, 1);
  assert.match(notices.join(), /not trained on: "category".*--answer-field "category"/);
  await assert.rejects(planTraining({ ...request, answerField: 'category' }), { code: 'bad-option' });
});

virtualTest('named columns are saved, apply to test data, and are replaced as a whole', async (t) => {
  await prepare(t);
  const first = await beginningWith({ ...request, ...pair });
  assert.match(first, /^user: .*assistant: /s);
  assert.equal(await beginningWith({}), first);

  writeTable('test.csv');
  writeTable('renamed.csv', 'prompt,completion', 'test.csv');
  const measure = (data, more = {}) =>
    evaluate({ directory: 'peer', examples: 0, part: 'all', data, ...more });
  const [named, renamed, own] = await measure(['test.csv', 'renamed.csv', 'train.csv']);
  assert.equal(named.loss, renamed.loss);
  assert.notEqual((await measure(['train.csv'], { field: 'text' }))[0].loss, own.loss);

  assert.match(
    await beginningWith({ promptField: 'category', answerField: 'text' }),
    /^user: \w+\s+assistant/,
  );
  assert.doesNotMatch(await beginningWith({ field: 'text' }), /assistant/);
  assert.equal(readStore('peer', savedConfig).answerField, null);
});

virtualTest('private pairs are recognized whichever columns are read', async (t) => {
  await prepare(t);
  await beginningWith({ ...request, ...pair, privacy: { epsilon: 8, delta: 1e-6, unit: 'row' } });
  copyFileSync('train.csv', 'copy.csv');
  writeTable('renamed.csv', 'prompt,completion', 'train.csv');
  for (const [at, more] of [{}, pair, { data: ['renamed.csv'] }].entries())
    await assert.rejects(
      beginningWith({ ...request, directory: `other-${at}`, data: ['copy.csv'], ...more }),
      { code: 'data-protected' },
    );
});

virtualTest(
  'named columns follow their data, and the owner chooses again for data that lack them',
  async (t) => {
    await prepare(t);
    const first = await beginningWith({ ...request, field: 'category' });
    assert.match(first, /^\w+$/);
    assert.equal(await beginningWith({ data: ['train.csv'] }), first);
    renameSync('train.csv', 'moved.csv');
    assert.equal((await describeTexts({ paths: ['moved.csv'], directory: 'peer' })).beginning, first);
    assert.equal(await beginningWith({ data: ['moved.csv'] }), first);

    await backUp({ directory: 'peer', file: 'key.murmur', keyOnly: true });
    await restore({ directory: 'copy', file: 'key.murmur' });
    assert.equal(readStore('copy', savedConfig).field, 'category');

    writeTable('raw.csv', 'text,ward');
    await assert.rejects(beginningWith({ data: ['raw.csv'] }), { code: 'restriction-lapsed' });
    writeTable('renamed.csv', 'story,ward', 'train.csv');
    await assert.rejects(beginningWith({ data: ['renamed.csv'] }), { code: 'restriction-lapsed' });
    writeTable('other.csv', 'story,ward');
    await assert.rejects(beginningWith({ data: ['other.csv'] }), { code: 'restriction-lapsed' });
    assert.match(await beginningWith({ data: ['other.csv'], field: null }), / /);
    assert.equal(await beginningWith({ data: ['moved.csv'] }), first);
    assert.match(await beginningWith({ field: null }), / /);
    assert.match(await beginningWith({ data: ['moved.csv'] }), / /);
  },
);

virtualTest('a failed start saves a column that the data have, and no misspelled one', async (t) => {
  await prepare(t);
  const first = await beginningWith(request);
  await assert.rejects(beginningWith({ field: 'catgory' }), /no field/);
  assert.equal(await beginningWith({}), first);
  await assert.rejects(beginningWith({ field: 'category', allow: 'missing.txt' }), /missing\.txt/);
  assert.match(await beginningWith({}), /^\w+$/);
});

virtualTest('a pair and a speaker follow their data, and a column does not pass to a chat', async (t) => {
  await prepare(t);
  const paired = await beginningWith({ ...request, ...pair });
  assert.equal(await beginningWith({ data: ['train.csv'] }), paired);
  await beginningWith({ field: 'text' });
  const messages = words.map((text, id) => ({
    id,
    type: 'message',
    date: `2024-05-01T10:${10 + id}:00`,
    from: 'AB'[id % 2],
    from_id: `user${id % 2}`,
    text,
  }));
  writeFileSync('chat.json', JSON.stringify({ name: 'A', type: 'personal_chat', id: 0, messages }));
  await assert.rejects(beginningWith({ data: ['chat.json'] }), { code: 'restriction-lapsed' });
  const ofOwner = await beginningWith({ data: ['chat.json'], field: null });
  assert.match(ofOwner, /^user: swift/);
  const ofOther = await beginningWith({ speaker: 'A' });
  assert.notEqual(ofOther, ofOwner);
  renameSync('chat.json', 'moved.json');
  assert.equal(await beginningWith({ data: ['moved.json'] }), ofOther);
});
