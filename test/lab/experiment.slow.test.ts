import assert from 'node:assert/strict';
import { appendFileSync, utimesSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { experimentOf } from '../../scripts/lab/command-line.ts';
import { runExperiment } from '../../scripts/lab/experiment.ts';
import { tableOf } from '../../scripts/lab/table.ts';
import { birdsIn, folderOf } from './setting.ts';

async function labOf(t: TestContext) {
  const { model, paths, test: tested } = await birdsIn(folderOf(t));
  const common = ['--with', 'peers=2 memorize=false replay.weight=0', '--with', 'roundsMax=12'];
  const args = [
    'files',
    ...paths,
    ...tested.flatMap((path) => ['--test', path]),
    '--model',
    model,
    '--keep',
    folderOf(t),
    '--measures',
    'task',
    '--seeds',
    '2',
    ...common,
  ];
  const started: string[] = [];
  const log = (line: string) => line.includes(', seed ') && started.push(line);
  return {
    paths,
    started,
    run: async (...more: string[]) => runExperiment(experimentOf([...args, ...more]), log),
  };
}

test('an equal arm differs by exactly 0, a crippled one is worse, and only changed inputs are run again', async (t) => {
  const { run, started, paths } = await labOf(t);
  const grid = [
    '--set',
    'optimizer.learningRate=1e-9',
    '--arm',
    'equal: side=together optimizer.weightDecay=0.1',
  ];
  const report = await run(...grid);
  const [baseline, crippled, equal] = report.arms;
  assert.notEqual(baseline.trials[0].figures.score, baseline.trials[1].figures.score);
  assert.deepEqual([equal.isIdentical, crippled.isIdentical], [true, false]);
  for (const name of ['score', 'score.0', 'score.1']) {
    assert.deepEqual(equal.figures[name].difference, { mean: 0, margin: 0, count: 2 });
    assert.ok(crippled.figures[name].difference.mean > 1, name);
  }
  for (const line of tableOf(report.metric, report.arms).split('\n')) assert.ok(line.length <= 80, line);
  assert.deepEqual([await run(...grid), started.length], [report, 6]);
  utimesSync(paths[1], 1, 1);
  assert.deepEqual((await run('--stored')).arms, [baseline]);
  appendFileSync(paths[1], '\n');
  assert.deepEqual((await run('--stored')).arms[0].trials, [null, null]);
});

test('a bad arm fails before any training', async (t) => {
  const { run, started } = await labOf(t);
  for (const [words, message] of Object.entries({
    'tags.shar=0': /no key "tags.shar"/,
    'tags.share=0,2': /tags.share/,
    'tags.share': /KEY=VALUE/,
    'bach=2': /bach/,
    'batch=many': /batch/,
    'seed=2': /cannot set seed/,
    'side=both': /Unknown side/,
    'peers=0': /Invalid peers/,
    '1.merge.k=8': /all peers of a run share it/,
    '1.online=9-3': /Invalid rounds/,
    '2.online=3-': /no peer 2/,
  }))
    await assert.rejects(run('--set', words), message);
  assert.deepEqual(started, []);
});
