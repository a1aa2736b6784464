/** A text classifier from the command line to `transformers`: a coordinator without data, and a site that joins. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { encoderFolder, tinyEncoders } from '../../../../test/tiny-encoders.ts';
import { torchPython } from '../../../../test/torch-python.ts';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../murmur-process.ts';

const local = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--on-battery', '--json'];
const timeout = 600_000;

/** The label is the last word of the text. */
function notesIn(folder: string): string {
  const path = join(folder, 'notes.csv');
  const rows = Array.from({ length: 200 }, (_, row) => {
    const word = row % 2 === 0 ? 'good' : 'bad';
    return `${row},${'the is '.repeat(row % 3)}${word}${row === 7 ? ' bad'.repeat(99) : ''},${word}`;
  });
  writeFileSync(path, ['id,note,outcome', ...rows].join('\n'));
  return path;
}

function started(t: TestContext, words: readonly string[]): ReturnType<typeof startMurmur> {
  const child = startMurmur([...words, ...local]);
  t.after(() => child.kill());
  return child;
}

const program = `
import json, sys, transformers
print(json.dumps([each["label"] for each in transformers.pipeline("text-classification", sys.argv[1])(sys.argv[2:])]))
`;

test('a site fine-tunes the encoder of a coordinator, and transformers classifies with the export', {
  skip: torchPython.skip,
  timeout,
}, async (t) => {
  const folder = temporaryFolder(t);
  const [store, out] = [join(folder, 'site'), join(folder, 'out')];
  const coordinator = started(t, [
    ...['train', encoderFolder(t, tinyEncoders.bert), '--store', join(folder, 'coordinator'), '--observer'],
    ...[
      '--label',
      'outcome',
      '--classes',
      'good,bad',
      '--rounds',
      '10',
      '--steps',
      '20',
      '--learning-rate',
      '0.01',
    ],
  ]);
  const { link } = await lineOf(coordinator, (line) => typeof line.link === 'string');
  const site = started(t, [
    'join',
    String(link),
    '--store',
    store,
    '--data',
    notesIn(folder),
    '--field',
    'note',
  ]);
  const [samples] = await Promise.all([lineOf(site, isKind('samples')), lineOf(site, isKind('ended'))]);
  assert.deepEqual(samples.truncated, { count: 1, context: 64 });
  const exported = await runMurmur('export', out, '--store', store);
  assert.equal(exported.code, 0, exported.stderr);
  assert.match(readFileSync(join(out, 'README.md'), 'utf8'), /^After round 10, on \d+ samples/m);
  const labels = execFileSync(torchPython.path, ['-B', '-c', program, out, 'the is bad', 'The is GOOD'], {
    stdio: 'pipe',
  });
  assert.deepEqual(JSON.parse(labels.toString()), ['bad', 'good']);
  for (const child of [site, coordinator]) {
    if (child.exitCode !== null) continue;
    child.kill();
    await exitOf(child);
  }
});

virtualTest('an encoder trains with differential privacy, and only with declared classes', async (t) => {
  const folder = temporaryFolder(t);
  const store = join(folder, 'store');
  const words = [
    ...['train', encoderFolder(t, tinyEncoders.roberta), '--store', store, '--data', notesIn(folder)],
    ...['--label', 'outcome', '--field', 'note', '--privacy', 'epsilon=8,unit=row', '--rounds', '2'],
  ];
  assert.match(
    (await exitOf(started(t, words))).stderr,
    /class names from --data: .*differential privacy.*--classes/,
  );
  assert.equal(existsSync(store), false);
  const peer = started(t, [...words, '--classes', 'good,bad']);
  const exit = exitOf(peer);
  await lineOf(peer, isKind('ended'));
  peer.kill();
  await exit;
  const exported = await runMurmur('export', join(folder, 'out'), '--store', store, '--json');
  const { peers, tokens } = JSON.parse(exported.stdout);
  assert.ok(peers === 1 && tokens > 0, exported.stdout);
});
