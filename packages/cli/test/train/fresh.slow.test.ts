/** `murmur train` without a model, on text. */

import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { settingsOf } from '@murmuration/run';
import { seed } from '../../../../test/seed.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../murmur-process.ts';

const quiet = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --threads 1 --on-battery --json'.split(' ');
const tiny = '--width 16 --layers 1 --heads 2 --context 16'.split(' ');

function start(t: TestContext, words: readonly string[]) {
  const peer = startMurmur([...words, ...quiet]);
  const exit = exitOf(peer);
  const stop = () => {
    peer.kill();
    return exit;
  };
  t.after(stop);
  return { next: (kind: string) => lineOf(peer, isKind(kind)), stop };
}

virtualTest(
  'train without a model founds a transformer that a second peer joins, and both train it until it converges',
  async (t) => {
    const folder = temporaryFolder(t);
    const own = (word: string): readonly string[] => {
      const lines = Array.from({ length: 200 }, (_, line) => `${word} ${(line * 7_919) % 1_000} ${word}\n`);
      writeFileSync(join(folder, `${word}.txt`), lines.join(''));
      return ['--data', join(folder, `${word}.txt`), '--store', join(folder, word)];
    };
    const founder = start(t, [
      'train',
      ...tiny,
      '--min-peers',
      '2',
      '--steps',
      '50',
      '--batch=8',
      `--seed=${seed}`,
      ...own('north'),
    ]);
    const [plan, { link }] = await Promise.all([founder.next('plan'), founder.next('link')]);
    assert.deepEqual([plan.name, plan.context, plan.steps], ['language model', 16, 50]);
    const converged = founder.next('converged');
    const second = start(t, ['join', String(link), ...own('jugo')]);
    await converged;
    await Promise.all([founder.stop(), second.stop()]);
    const place = ['--store', join(folder, 'north'), '--json'];
    const { stdout } = await runMurmur('eval', ...place, '--data', join(folder, 'jugo.txt'));
    const { bitsPerByte } = JSON.parse(stdout) as { readonly bitsPerByte: number };
    assert.ok(bitsPerByte < 2, `${bitsPerByte}`);
  },
);

virtualTest(
  'train without a model keeps the options of init, and a run of fixed length anneals to its end',
  async (t) => {
    const store = join(temporaryFolder(t), 'peer');
    const given = '--rounds 7 --k 8 --learning-rate 0.01 --observer'.split(' ');
    const peer = start(t, ['train', ...tiny, ...given, '--store', store]);
    await peer.next('link');
    await peer.stop();
    const { rounds, delta, inner, trusted } = await settingsOf(store);
    assert.deepEqual([rounds, delta.k, delta.kMin, inner.learningRate], [7, 8, 8, 0.01]);
    assert.deepEqual(
      [inner.schedule, trusted],
      [
        { kind: 'cosine', floor: 0.1 },
        { earlyStopping: false, alwaysOn: true },
      ],
    );
  },
);

virtualTest(
  'train refuses a table without --label, and --width for a table, and leaves nothing',
  async (t) => {
    const folder = temporaryFolder(t);
    const [table, store] = [join(folder, 'table.csv'), join(folder, 'peer')];
    const rows = Array.from({ length: 30 }, (_, row) => `${20 + row * 1.5},${row % 2}\n`);
    writeFileSync(table, `age,outcome\n${rows.join('')}`);
    for (const [words, remedy] of [
      [[], /No text found.*pass --label COLUMN/],
      [['--label', 'outcome', '--width', '64'], /Cannot use --width here/],
    ] as const) {
      const { stderr } = await runMurmur('train', '--data', table, '--store', store, ...words, ...quiet);
      assert.match(stderr, remedy);
      assert.ok(!existsSync(store));
    }
  },
);
