/** Whatever removes or replaces files leaves those of the user. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { nameBlob } from '@murmuration/base';
import { textModel } from '@murmuration/peer';
import { found, removeFolder, restore, spareIn, train } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { writeWhole } from '../../packages/run/src/use/export/whole-folder.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

/** Writes files, and returns the check that they are as they were. */
function plant(folder: string, ...names: string[]): () => void {
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), name);
  }
  return () => {
    for (const name of names) assert.equal(readFileSync(join(folder, name), 'utf8'), name);
  };
}

const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });

test('removeFolder keeps what only resembles the files of a peer', async (t) => {
  const directory = temporaryFolder(t);
  const names = ['downloads/a', 'key-backup.tar', 'mark-twain.txt', 'parts/a', 'releases/a', 'snapshots/a'];
  const check = plant(directory, ...names);
  await found({ directory, name: 'ours', model });
  removeFolder(directory);
  check();
  assert.deepEqual(
    readdirSync(directory).sort(),
    names.map((name) => name.split('/')[0]),
  );
});

test('a download prunes only downloads', async (t) => {
  const directory = temporaryFolder(t);
  const check = plant(join(directory, 'downloads'), ...'abcdefghijklmnopqrstuvwxyz');
  const store = openStore({ directory });
  (await store.openDownload(nameBlob(new Uint8Array(2 ** 22)).cid)).close();
  store.close();
  check();
});

test('found takes back only its own files', async (t) => {
  const directory = join(temporaryFolder(t), 'peer');
  let check = (): void => assert.fail('the run was not drafted');
  const options = {
    directory,
    model,
    get name() {
      check = plant(directory, 'notes.txt');
      return '';
    },
  };
  await assert.rejects(found(options));
  check();
  assert.deepEqual(readdirSync(directory), ['notes.txt']);
});

test('train takes back a run whose first data are useless, and nothing else', async (t) => {
  enterFolder(t);
  const write = (content: string): void => {
    const chat = (at: number) => ['user', 'assistant'].map((role) => ({ role, content: `${content} ${at}` }));
    writeFileSync(
      'a.jsonl',
      Array.from({ length: 30 }, (_, at) => JSON.stringify({ messages: chat(at) })).join('\n'),
    );
  };
  write('Mill');
  await writeTinyChatModel('model', readFileSync('a.jsonl', 'utf8'));
  const onPlan = (): void => {
    write('Mill 1, mill 2. '.repeat(500));
    plant('peer', 'notes.txt');
  };
  const { peer } = await train({ ...peerOptions, model: './model', data: ['a.jsonl'], onPlan });
  await assert.rejects(peer.finished, { code: 'too-little-text' });
  assert.deepEqual(existsSync('peer') && readdirSync('peer'), ['notes.txt']);
});

test('restore does not take a folder of the user for its own', async (t) => {
  const directory = temporaryFolder(t);
  const check = plant(directory, 'restoring/backup.tar');
  await assert.rejects(restore({ file: join(directory, 'restoring/backup.tar'), directory }));
  check();
});

test('an export and a spare key leave their neighbors', async (t) => {
  const folder = temporaryFolder(t);
  const check = plant(folder, 'model.unfinished-20260101-notes/a', 'spare.new');
  await writeWhole(join(folder, 'model'), async (file) => writeFileSync(file, ''));
  spareIn(join(folder, 'spare'));
  check();
});
