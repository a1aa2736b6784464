import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { evaluate, join, peerOf, planTraining, predict, saveModel, train } from '@murmuration/run';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { writeFiles } from '../image-files.ts';
import { encoderFolder, tinyEncoders } from '../tiny-encoders.ts';
import { tinyImages, writeImageModel } from '../tiny-image-models.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const bounded = { timeout: 240_000 };
const sets = [[], ['good'], ['bad'], ['good', 'bad'], ['bad', 'good']];

/** A text has the labels that it names. */
function requestIn(t: TestContext, first = 'the') {
  enterFolder(t);
  const rows = Array.from({ length: 300 }, (_, row) => {
    const set = sets[row % 5];
    const note = [first, ...set.flatMap((word) => [word, word]), ...Array(row % 3).fill('is')].join(' ');
    return [note, set.join('|') || 'none', +set.includes('good'), +set.includes('bad'), 20 + (row % 47) / 2];
  });
  writeFileSync('a.csv', ['note,signs,good,bad,age', ...rows].join('\n'));
  return { ...peerOptions, model: encoderFolder(t, tinyEncoders.bert), data: ['a.csv'], field: 'note' };
}

async function trainToEnd(request): Promise<void> {
  const ended = new AbortController();
  const onEvent = ({ kind }) => kind === 'ended' && ended.abort();
  await (await train({ ...request, signal: ended.signal, onEvent })).peer.finished;
}

test(
  'an encoder learns several labels, and is evaluated, applied and exported with them',
  bounded,
  async (t) => {
    await trainToEnd({ ...requestIn(t), label: 'signs', rounds: 10, steps: 30, seed: 1, learningRate: 0.01 });
    const options = { directory: 'peer', data: ['a.csv'], threads: 1 };
    const [{ multiLabel, classification, bagOfWords }] = await evaluate(options);
    assert.deepEqual(
      [multiLabel.classes, multiLabel.support, classification],
      [['bad', 'good'], [18, 18], undefined],
    );
    assert.ok(multiLabel.microF1 > 0.95, `${multiLabel.microF1}`);
    assert.deepEqual([bagOfWords.accuracy, bagOfWords.modelAccuracy], [1, multiLabel.accuracy]);
    const rows = [];
    await predict(options, (some) => rows.push(...some));
    assert.deepEqual(
      rows.slice(0, 4).map(({ prediction }) => prediction),
      ['', 'good', 'bad', 'bad|good'],
    );
    assert.ok(rows[3].probability_bad + rows[3].probability_good > 1.2);
    await saveModel({ directory: 'peer', path: 'out', kind: 'transformers' });
    assert.match(readFileSync('out/config.json', 'utf8'), /"problem_type": "multi_label_classification"/);
    assert.match(readFileSync('out/README.md', 'utf8'), /top_k=None.*micro F1.*\| label \| precision/s);
  },
);

virtualTest('several label columns train with differential privacy, and resume', async (t) => {
  const request = {
    // The ledger remembers private records, so these are others.
    ...requestIn(t, 'a'),
    labels: ['good', 'bad'],
    privacy: { epsilon: 8, delta: 1e-5, unit: 'row' },
  };
  await trainToEnd({ ...request, rounds: 2, steps: 1, context: 8 });
  const { task, run } = await planTraining(request);
  const label = { name: 'good, bad', classes: ['good', 'bad'], multiLabel: 'columns' };
  assert.deepEqual([task, run.protocol, run.data.label], ['resume', 9, label]);
});

virtualTest('sites train several labels with secure aggregation, and sum no metrics', async (t) => {
  const { model, ...options } = requestIn(t);
  const site = { ...options, directory: 'a', sites: ['a', 'b', 'c'].map(peerOf) };
  const { link, peer, plan } = await train({ ...site, model, label: 'signs', rounds: 1, steps: 1 });
  const others = await Promise.all(['b', 'c'].map((directory) => join(link, { ...site, directory })));
  await Promise.all([{ peer }, ...others].map((job) => job.peer.finished));
  assert.deepEqual([plan.run.data.label.multiLabel, plan.run.study], ['list', undefined]);
});

virtualTest('a pretrained image model learns several labels from a table of files', async (t) => {
  enterFolder(t);
  const labels = ['', 'dim', 'lit|dim', 'lit'];
  const files = Array.from({ length: 120 }, (_, at) => [`${at}.png`, 70 * (at % 4) + (at >> 2)] as const);
  const rows = files.map(([name], at) => `${name},${at === 0 ? 'NA' : labels[at % 4]}`);
  await writeFiles('scans', {
    ...Object.fromEntries(files),
    'labels.csv': ['file,label', ...rows].join('\n'),
  });
  await writeImageModel('model', tinyImages.models.vit);
  const request = { ...peerOptions, model: 'model', data: ['scans'] };
  await assert.rejects(
    planTraining({ ...request, classes: ['dim', 'lit'] }),
    /"lit\|dim" lists several labels/,
  );
  await assert.rejects(
    planTraining({ ...request, classes: ['dim', 'x'], multiLabel: true }),
    /no class "lit"/,
  );
  await trainToEnd({
    ...request,
    train: { kind: 'all' },
    rounds: 10,
    steps: 20,
    seed: 1,
    learningRate: 0.003,
  });
  const options = { directory: 'peer', data: ['scans'], threads: 1 };
  const [{ multiLabel, measured, warnings }] = await evaluate({ ...options, part: 'all' });
  assert.deepEqual([multiLabel.classes, multiLabel.support, measured], [['dim', 'lit'], [60, 60], 119]);
  assert.ok(multiLabel.microF1 > 0.9, `${multiLabel.microF1}`);
  assert.match(warnings.join(), /29 of 120 rows are empty/);
  const predicted = [];
  await predict({ ...options, data: ['scans/62.png'] }, (some) => predicted.push(...some));
  assert.equal(predicted[0].prediction, 'dim|lit');
  await saveModel({ directory: 'peer', path: 'out', kind: 'transformers' });
  assert.match(readFileSync('out/config.json', 'utf8'), /multi_label_classification/);
});

virtualTest('the command line declares several labels, and is never silent about them', async (t) => {
  const { model } = requestIn(t);
  const plan = async (...words: string[]) => {
    const { stdout, stderr } = await runMurmur('train', '--data', 'a.csv', '--dry-run', ...words);
    return `${stdout}${stderr}`.replace(/\s+/g, ' ');
  };
  const encoder = [model, '--field', 'note', '--label'];
  const declared = ['signs', '--classes', 'good|bad|sore throat'];
  assert.match(
    await plan(...encoder, ...declared, '--privacy', 'epsilon=8'),
    /3 labels, any number.*"sore throat"/,
  );
  assert.match(await plan(...encoder, 'good', '--label', 'bad'), /2 labels, any number/);
  assert.match(await plan(...encoder, 'signs', '--label', 'bad'), /predicting only "bad"/);
  assert.match(await plan('--label', 'good', '--label', 'bad'), /predicting only "bad"/);
  assert.match(await plan('--label', 'signs'), /each combination counts as one class/);
  assert.match(await plan('--label', ...declared), /Cannot predict several labels with this model/);
});
