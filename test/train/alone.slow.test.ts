/** The control of `murmur alone`: a run of one peer is its own baseline. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { join, peerOf, train, trainAlone, watchRun } from '@murmuration/run';
import { seed } from '../seed.ts';
import {
  assertClose,
  chats,
  finish,
  notes,
  own,
  scenario,
  writeChats,
  writeLines,
  writeTexts,
} from './controls.ts';
import { kinds, writeInputs } from './kinds.ts';
import { writeSiteTable } from './site-tables.ts';

const directory = 'peer';

async function assertAgrees(round: number, options = {}) {
  const [{ common, alone, comparison }] = (await trainAlone({ directory, ...options })).curves;
  assert.equal(comparison.round, round);
  assert.throws(() => assertClose(comparison.common, common[0].loss, 1e-3), 'the model has changed');
  assert.equal(alone.length, common.length - 1);
  for (const [at, { loss }] of alone.entries()) assertClose(loss, common[at + 1].loss);
}

for (const [name, kind] of Object.entries(kinds))
  test(
    `the baseline of the only peer is the shared model: ${name}`,
    scenario(async () => {
      await writeInputs('.', kind, 0.1);
      await finish({ ...kind.job, ...kind.quick, data: ['train'], rounds: 3, seed });
      await assertAgrees(3);
    }),
  );

const table = { data: ['a.csv'], label: 'outcome' };
const restricted = { data: ['folder'], field: 'redacted', exclude: ['diary.txt'] };

for (const [name, request] of [
  ['chats until convergence', chats],
  ['a table until convergence', table],
  ['memorized documents', { ...notes, rounds: 6 }],
  ['replay and a longer outer step', { model: 'model', data: ['many.jsonl'], memorize: true, rounds: 3 }],
  ['one column and an exclusion', { ...chats, ...restricted, rounds: 6 }],
  ['a run for strangers', { ...chats, strangers: true, overlap: 0, rounds: 6 }],
])
  test(
    `the baseline of the only peer is the shared model: ${name}`,
    scenario(async () => {
      await writeTexts();
      writeChats('many.jsonl', 'owl', 300);
      writeSiteTable('a');
      mkdirSync('folder');
      writeLines('folder/rows.jsonl', 300, (redacted) => JSON.stringify({ text: 'owl owl owl', redacted }));
      writeLines('folder/diary.txt', 300, (sentence) => sentence);
      await assertAgrees((await finish(request)).round);
      if (!request.exclude) return;
      renameSync('folder/diary.txt', 'folder/journal.txt');
      await assert.rejects(trainAlone({ directory }), { code: 'restriction-lapsed' });
    }),
  );

test(
  'the baseline repeats what a crash has lost, and discards a curve of 0.8.0',
  scenario(async () => {
    await writeTexts();
    await finish({ ...chats, rounds: 6 });
    const stop = new AbortController();
    await trainAlone({ directory, signal: stop.signal, onNews: ({ round }) => round === 3 && stop.abort() });
    cpSync('peer/alone', 'earlier', { recursive: true });
    const opened = [];
    const onNews = ({ kind, round, lost }) => kind === 'opened' && opened.push([round, lost]);
    await assertAgrees(6, { onNews });
    for (const name of ['checkpoint-0', 'checkpoint-1'])
      cpSync(`earlier/engine/${name}`, `peer/alone/engine/${name}`);
    await assertAgrees(6, { onNews });
    cpSync('earlier/curve.jsonl', 'peer/alone/curve.jsonl');
    await assertAgrees(6, { onNews });

    const curve = 'peer/alone/curve.jsonl';
    writeFileSync(curve, readFileSync(curve, 'utf8').replaceAll(/"steps":[^}]+/g, '"steps":0'));
    const watch = await watchRun(directory);
    const [{ alone, comparison }] = watch.sets();
    watch.close();
    assert.deepEqual([alone, comparison], [[], undefined]);
    await assertAgrees(6, { onNews });
    assert.deepEqual(opened, [
      [3, false],
      [3, false],
      [0, false],
      [0, true],
    ]);
  }),
);

test(
  "the baseline wins on its own answers against a peer that contradicts them, and loses on that peer's",
  scenario(async () => {
    await writeTexts();
    for (const file of ['other.jsonl', 'test.jsonl']) writeChats(file, 'swan crane robin');
    // In the first dozen rounds, both models learn only what the answers have in common.
    const first = await train({ ...own, ...chats, evaluate: ['test.jsonl'], minPeers: 2, rounds: 24, seed });
    const second = await join(first.link, {
      ...own,
      directory: 'other',
      data: ['other.jsonl'],
      memorize: false,
    });
    await Promise.all([first.peer.finished, second.peer.finished]);
    const { curves } = await trainAlone({ directory });
    assert.deepEqual(
      curves.map(({ comparison: { alone, common } }) => Math.sign(alone - common)),
      [-1, 1],
    );
  }),
);

test(
  'the baseline of a site learns without the sums of the others',
  scenario(async () => {
    await writeTexts();
    const site = {
      ...own,
      data: chats.data,
      memorize: false,
      sites: [directory, 'b', 'c'].map(peerOf),
      privacyNewCohort: true,
    };
    const first = await train({ ...chats, ...site, rounds: 6 });
    const others = await Promise.all(['b', 'c'].map((directory) => join(first.link, { ...site, directory })));
    await Promise.all([first, ...others].map(({ peer }) => peer.finished));
    const [
      {
        common: [initial],
        comparison,
      },
    ] = (await trainAlone({ directory })).curves;
    assertClose(initial.loss - comparison.alone, initial.loss - comparison.common, 0.5);
  }),
);
