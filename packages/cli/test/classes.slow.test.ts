/** Two sites whose folders name the same classes differently. */

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createRandom } from '@murmuration/base';
import { cnn, readModel, writeModel } from '@murmuration/graph';
import { readLedgerWork } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { exitCodes } from '@murmuration/system/command';
import { writeFiles } from '../../../test/image-files.ts';
import { virtualTest } from '../../../test/virtual-test.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

const quiet = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --threads 1 --on-battery --json'.split(' ');

/** Dark images are of the first class, and bright ones of the second. */
const site = (name: string, dark: string, bright: string): Record<string, number> =>
  Object.fromEntries(
    Array.from({ length: 40 }, (_, i) => [
      `${name}/${i < 20 ? dark : bright}/${i}.png`,
      i < 20 ? i : 200 + i,
    ]),
  );

function hasCertifiedWork(directory: string): boolean {
  const store = openStore({ directory, readOnly: true });
  const work = [...store.everyEntry()].flatMap(({ bytes }) => readLedgerWork(bytes));
  const { peer } = store.identity;
  store.close();
  return work.some(({ author }) => author === peer);
}

async function setUp(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-classes-'));
  const stops: (() => Promise<unknown>)[] = [];
  t.after(async () => {
    await Promise.all(stops.map((stop) => stop()));
    rmSync(folder, { recursive: true });
  });
  await writeFiles(folder, { ...site('a', 'benign', 'malignant'), ...site('b', 'normal', 'cancer') });
  const at = (name: string): string => join(folder, name);
  for (const classes of [2, 5])
    writeFileSync(at(`${classes}.onnx`), writeModel(cnn(classes, createRandom('model'))));
  function start(...args: string[]): { readonly child: ChildProcess; stop(): Promise<unknown> } {
    const child = startMurmur([...args, ...quiet]);
    const exit = exitOf(child);
    const stop = (): Promise<unknown> => {
      child.kill();
      return exit;
    };
    stops.push(stop);
    return { child, stop };
  }
  async function refused(message: RegExp, ...args: string[]): Promise<void> {
    const { code, stdout, stderr } = await runMurmur(...args);
    assert.equal(code, args[0] === 'train' || args[0] === 'init' ? exitCodes.usage : exitCodes.failure);
    assert.match(stdout + stderr, message);
  }
  return { at, start, refused };
}

virtualTest(
  'a site with other names is refused until it maps them, and the export has the names',
  async (t) => {
    const { at, start, refused } = await setUp(t);
    const found = ['train', at('5.onnx'), '--store', at('founder'), '--data', at('a')];
    await refused(/--classes/, ...found, '--privacy', 'epsilon=8,unit=row', ...quiet);
    assert.ok(!existsSync(at('founder')));
    const founder = start(...found, '--rounds', '100000', '--steps', '4');
    const { link } = await lineOf(founder.child, isKind('link'));
    await lineOf(founder.child, ({ kind, round }) => kind === 'certified' && round >= 2);
    const store = ['--store', at('site')];
    const joining = ['join', String(link), ...store, '--data', at('b')];
    await refused(/no class .*cancer.*--map-class/, ...joining, ...quiet);
    await refused(/Cannot map labels to .*healthy/, ...joining, '--map-class', 'normal=healthy', ...quiet);
    const mapped = start(...joining, '--map-class', 'normal=benign', '--map-class', 'cancer=malignant');
    await lineOf(mapped.child, isKind('contributed'));
    await mapped.stop();
    const restarted = start('start', ...store);
    assert.deepEqual((await lineOf(restarted.child, isKind('samples'))).classes, [
      { name: 'normal', number: 0, count: 20, mappedTo: 'benign' },
      { name: 'cancer', number: 1, count: 20, mappedTo: 'malignant' },
    ]);
    await Promise.all([restarted.stop(), founder.stop()]);

    const evaluated = await runMurmur(
      'eval',
      ...store,
      '--data',
      at('a'),
      '--data',
      at('b'),
      '--all',
      '--json',
    );
    const [own, other] = evaluated.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).loss);
    assert.ok(own < Math.LN2 && Math.abs(own - other) < 1e-5, evaluated.stdout);
    await refused(/--map-class/, 'eval', ...store, '--data', at('b'), '--no-map-class');
    await refused(/--map-class/, 'start', ...store, '--no-map-class', ...quiet);

    await runMurmur('export', at('out.onnx'), ...store);
    const { metadata } = readModel(readFileSync(at('out.onnx')));
    assert.equal(metadata['murmuration.class_names'], '["benign","malignant"]');
    const init = [
      'init',
      '--store',
      at('next'),
      '--model',
      at('out.onnx'),
      '--loss',
      'cross-entropy',
      '--json',
    ];
    await refused(/3 names, but the model's output has 2/, ...init, '--classes', 'a,b,c');
    assert.deepEqual(JSON.parse((await runMurmur(...init)).stdout).classes, ['benign', 'malignant']);
  },
);

virtualTest(
  "in a run without class names, a site with other names stops until it lists them in the founder's order, and only warns once it has contributed",
  async (t) => {
    const { at, start, refused } = await setUp(t);
    const store = ['--store', at('founder')];
    const { stderr } = await runMurmur(
      'init',
      ...store,
      '--model',
      at('2.onnx'),
      '--loss',
      'cross-entropy',
      '--steps',
      '2',
      '--no-closed',
    );
    assert.match(stderr, /no names for its 2 classes/);
    const founder = start('train', ...store, '--data', at('a'));
    const { link } = await lineOf(founder.child, isKind('link'));
    const joining = ['join', String(link), '--store', at('site'), '--data', at('b')];
    await refused(/Cannot train on the classes .*classes\.txt/, ...joining, ...quiet);
    writeFileSync(at('b/classes.txt'), 'normal\ncancer\n');
    const listed = start(...joining);
    await lineOf(listed.child, ({ kind }) => kind === 'certified' && hasCertifiedWork(at('site')));
    await listed.stop();

    // Now the site is like one that trained with other names before peers compared them.
    rmSync(at('b/classes.txt'));
    const { child } = start('start', '--store', at('site'));
    let hasWarned = false;
    await lineOf(child, ({ kind }) => {
      hasWarned ||= kind === 'other-classes';
      return hasWarned && kind === 'contributed';
    });
  },
);
