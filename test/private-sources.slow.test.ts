/** What a new run publishes at once, its first weights and its vocabulary, must keep the run's guarantee. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { noteProtected } from '@murmuration/budget';
import { createPeer, pathModel } from '@murmuration/peer';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { lineOf } from '../packages/datasets/test/texts.ts';
import { jsonLinesOf } from '../packages/documents/test/setting.ts';
import { privacyLedger } from '../packages/peer/src/privacy/ledger-folder.ts';
import { collectEvents, createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { virtualTest } from './virtual-test.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
/** With this address a command that is not refused creates its run and ends. */
const noPeer = ['--no-mdns', '--listen', '/ip4/127.0.0.1/nonsense'];

function notesOf(t: TestContext) {
  const folder = temporaryFolder(t);
  const lines = Array.from({ length: 300 }, (_, index) => lineOf(t.name, index));
  const [data, store] = [join(folder, 'notes.jsonl'), join(folder, 'new')];
  writeFileSync(data, jsonLinesOf(lines.map((text) => ({ text }))));
  async function refused(message: RegExp, ...args: string[]): Promise<void> {
    assert.match((await runMurmur(...args, '--store', store)).stderr.replace(/\s+/g, ' '), message);
    assert.ok(!existsSync(store));
  }
  return { folder, lines, data, store, refused };
}

async function trainUntil(kind: 'ended' | 'trained-without-noise', config: { directory: string }) {
  const events = collectEvents();
  const peer = await createPeer({ config: { ...loopback, ...config } }, events);
  return await events.until(kind).finally(() => peer.stop());
}

/** Trains a local part, and returns the command that founds a part from it. */
async function commandAfter(t: TestContext, data: string, config = {}): Promise<string[]> {
  const model = pathModel({ context: 32, width: 32, layers: 1, heads: 2, partShare: 0.6, seed: 'test' });
  const run = await createTinyRun({ model, rounds: 2 });
  t.after(run.remove);
  await trainUntil('ended', { directory: run.store(0), data: [data], ...config });
  return [
    'part',
    'found',
    '--from',
    run.store(0),
    '--name',
    'clinic',
    '--rounds',
    '2',
    '--data',
    data,
    ...noPeer,
  ];
}

virtualTest('a part trained without noise gets no guarantee, and a later one lists its steps', async (t) => {
  const { data, store, refused } = notesOf(t);
  const found = await commandAfter(t, data);
  for (const flag of ['--privacy', '--ask-privacy'])
    await refused(/trained without differential privacy/, ...found, flag, 'epsilon=1');
  await runMurmur(...found, '--store', store);
  const { steps } = await trainUntil('trained-without-noise', { directory: store, data: [data], privacy });
  assert.ok(steps >= 4, `${steps}`);
});

virtualTest('a part gets no stronger guarantee than it was trained with', async (t) => {
  const { data, refused } = notesOf(t);
  const found = await commandAfter(t, data, { privacy });
  await refused(/trained with epsilon=8/, ...found, '--ask-privacy', 'epsilon=1');
});

virtualTest('a vocabulary is not trained on private text', async (t) => {
  const { folder, lines, data, refused } = notesOf(t);
  const copy = join(folder, 'copy.txt.gz');
  writeFileSync(copy, gzipSync(lines.slice(100).join('\n')));
  const vocabulary = ['--vocabulary', '300', '--texts', copy];
  await refused(
    /Cannot train the tokenizer/,
    'train',
    ...vocabulary,
    '--data',
    data,
    '--privacy',
    'epsilon=8',
    ...noPeer,
  );
  noteProtected(privacyLedger(), [data], privacy);
  await refused(/copy\.txt\.gz is protected/, 'init', ...vocabulary);
});
