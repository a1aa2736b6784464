/** TensorBoard's own reader finds the curves of `--tensorboard`. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { knownResults, measuredCurve, roundMetrics } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { condaPackage } from '../scripts/conda-package.ts';

const { bin, skip } = condaPackage('tensorboard');

const reader = `
import json, sys
from tensorboard.backend.event_processing.event_multiplexer import EventMultiplexer
runs = EventMultiplexer(size_guidance={'scalars': 0}).AddRunsFromDirectory(sys.argv[1]).Reload()
print(json.dumps([
    {tag: [[point.step, point.value] for point in runs.Scalars(run, tag)] for tag in tags['scalars']}
    for run, tags in runs.Runs().items()
]))`;

type Curve = readonly (readonly [step: number, value: number])[];

const runsIn = (folder: string): readonly Readonly<Record<string, Curve>>[] =>
  JSON.parse(execFileSync(join(bin, 'python'), ['-c', reader, folder], { encoding: 'utf8', stdio: 'pipe' }));

describe('--tensorboard', { skip }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-tensorboard-'));
  const at = (...names: string[]): string => join(directory, ...names);
  const children: ChildProcess[] = [];
  after(() => {
    for (const child of children) child.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  });
  for (const name of ['text', 'other', 'shared'])
    writeFileSync(
      at(name),
      Array.from({ length: 400 }, (_, line) => `${name} has ${line} ${name}s`).join('\n'),
    );
  const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--json'];
  const start = (...words: string[]): ChildProcess => {
    children.push(startMurmur([...words, ...here]));
    return children.at(-1) as ChildProcess;
  };
  const reached = (child: ChildProcess, round: number): Promise<unknown> =>
    lineOf(child, (line) => isKind('certified')(line) && Number(line.round) >= round);
  const sizes = [
    '--steps',
    '2',
    '--batch',
    '2',
    '--context',
    '32',
    '--width',
    '32',
    '--layers',
    '1',
    '--heads',
    '2',
  ];

  test('has each point once after a crash and a start without it, and a run for each peer', async () => {
    const rounds = 40;
    const evaluation = ['--evaluation', at('shared'), '--evaluate-every', '5'];
    const init = await runMurmur(
      'init',
      '--store',
      at('run'),
      '--rounds',
      `${rounds}`,
      ...sizes,
      ...evaluation,
      '--json',
    );
    assert.equal(init.code, 0, init.stderr);
    const own = ['start', '--store', at('run'), '--data', at('text'), '--evaluate', at('other')];
    const logs = ['--tensorboard', at('logs')];
    for (const [round, words, signal] of [
      [10, logs, 'SIGKILL'],
      [20, [], 'SIGTERM'],
    ] as const) {
      const child = start(...own, ...words);
      const exit = exitOf(child);
      await reached(child, round);
      child.kill(signal);
      await exit;
    }
    const [folder = ''] = readdirSync(at('logs'));
    const file = at('logs', folder, readdirSync(at('logs', folder))[0] ?? '');
    truncateSync(file, statSync(file).size - 5);

    const last = start(...own, ...logs, '--no-until-end');
    const [exit, ended] = [exitOf(last), lineOf(last, isKind('ended'))];
    const { addresses } = (await lineOf(last, isKind('listening'))) as { addresses: string[] };
    await ended;
    const link = `${JSON.parse(init.stdout).link}&peer=${addresses[0]}`;
    const joined = await exitOf(start('join', link, '--store', at('observer'), '--observer', ...logs));
    last.kill('SIGTERM');
    for (const { code, stderr } of [joined, await exit]) {
      assert.equal(code, 0, stderr);
      assert.doesNotMatch(stderr, /Warning/);
    }

    const runs = runsIn(at('logs'));
    const [trainer = {}, observer = {}] = runs.toSorted(
      (a, b) => Object.keys(b).length - Object.keys(a).length,
    );
    assert.equal(runs.length, 2);
    const store = openStore({ directory: at('run'), readOnly: true });
    const expected = {
      'loss/train': roundMetrics(store).map(({ round, loss }) => [round, loss]),
      'loss/train_all_peers': roundMetrics(store).map(({ round, meanLoss }) => [round, meanLoss]),
      'loss/validation': measuredCurve(store).rounds.map(({ round, loss }) => [round, loss]),
      'loss/evaluate/other': measuredCurve(store, at('other')).rounds.map(({ round, loss }) => [round, loss]),
      'evaluation/shared': knownResults(store).agreed.map(({ height, values }) => [height, values[0] / 1e6]),
    };
    store.close();
    for (const [tag, points] of Object.entries(expected)) {
      const curve = points.flatMap(([step, value]) =>
        value === undefined ? [] : [[step, Math.fround(value)]],
      );
      assert.ok(curve.length > (tag.startsWith('loss/train') ? rounds / 2 : 0), tag);
      assert.deepEqual(trainer[tag], curve, tag);
    }
    for (const tag of ['speed/tokens_per_second', 'traffic/sent_bytes', 'traffic/received_bytes']) {
      const steps = trainer[tag].map(([step]) => step);
      assert.deepEqual(
        steps,
        [...new Set(steps)].sort((a, b) => a - b),
        tag,
      );
      assert.ok(steps[0] < 10 && steps.includes(rounds - 2), `${tag}: ${steps}`);
    }
    assert.ok(trainer['speed/tokens_per_second'].every(([, value]) => value > 0));
    assert.ok(observer['traffic/received_bytes'].some(([, value]) => value > 0));
  });

  test('warns once when the folder is removed, and the peer trains to the end', async () => {
    assert.equal((await runMurmur('init', '--store', at('second'), '--rounds', '20', ...sizes)).code, 0);
    const child = start(
      'start',
      '--store',
      at('second'),
      '--data',
      at('text'),
      '--tensorboard',
      at('removed'),
    );
    const exit = exitOf(child);
    await reached(child, 1);
    rmSync(at('removed'), { recursive: true });
    const { code, stdout, stderr } = await exit;
    assert.equal(code, 0);
    assert.match(stdout, /"kind":"ended"/);
    assert.match(stderr, /^Warning: Cannot write TensorBoard logs to .*Training continues.*\n$/);
  });
});
