import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { evaluate, join, planTraining, predict, saveModel, train } from '@murmuration/run';
import { whoMustBeOnline } from '../../packages/cli/src/words/absence-in-words.ts';
import { seed } from '../seed.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

function writeTable(
  name: string,
  header: string,
  rows: number,
  rowOf: (draw: () => number, row: number) => unknown[],
) {
  const random = createRandom(name);
  const draw = () => Number(random.unit().toFixed(4));
  writeFileSync(name, [header, ...Array.from({ length: rows }, (_, row) => rowOf(draw, row))].join('\n'));
  return [name];
}

async function converge(request: object) {
  const enough = new AbortController();
  const onEvent = ({ kind }) => kind === 'converged' && enough.abort();
  await (await train({ ...peerOptions, ...request, seed, signal: enough.signal, onEvent })).peer.finished;
}

test('a survival model is refused unless its event and duration are clear', async (t) => {
  enterFolder(t);
  const data = writeTable('site.csv', 'age,days,status,censored,cause', 60, (draw, row) => [
    draw(),
    draw(),
    ['deceased', 'living'][row % 2],
    row % 2,
    row % 3,
  ]);
  const plan = (request: object) => planTraining({ ...peerOptions, data, duration: 'days', ...request });
  for (const label of ['status', 'censored'])
    await assert.rejects(plan({ label }), /--classes CENSORED,EVENT/);
  await assert.rejects(plan({ label: 'cause' }), /needs two values.*overstates.*cumulative incidence/);
  const clear = { label: 'status', classes: ['living', 'deceased'] };
  await assert.rejects(plan({ ...clear, duration: 'weeks' }), /no such column/);
  await assert.rejects(plan({ ...clear, duration: undefined, horizon: 1 }), /--duration TIME/);
  assert.deepEqual(
    (await plan(clear)).run.data.columns.map(({ name }) => name),
    ['age', 'censored', 'cause'],
  );
});

test('a plan warns of skipped rows', async (t) => {
  enterFolder(t);
  const data = writeTable('site.csv', 'age,died', 60, (draw, row) => [draw(), row < 3 ? '' : row % 2]);
  const notices = [];
  await planTraining({
    ...peerOptions,
    data,
    label: 'died',
    onProgress: ({ message }) => notices.push(message),
  });
  assert.match(notices.join(), /Skipped 3 of 60 rows.*"died" is missing/);
});

test('the sites of a table are not told that they can take turns', async (t) => {
  enterFolder(t);
  const data = writeTable('site.csv', 'age,died', 60, (draw, row) => [draw(), row % 2]);
  const { run } = await planTraining({ ...peerOptions, data, label: 'died' });
  assert.ok(run.trusted);
  assert.match(whoMustBeOnline(run), /Rounds need a quorum of its members online\.$/);
});

virtualTest('the export of a table model to a folder is refused with the format that works', async (t) => {
  enterFolder(t);
  const data = writeTable('site.csv', 'age,died', 60, (draw, row) => [draw(), row % 2]);
  await (await train({ ...peerOptions, data, label: 'died' })).peer.stop();
  await assert.rejects(saveModel({ directory: 'peer', path: 'out', kind: 'transformers' }), {
    code: 'not-text',
    message: /needs a language model.*murmur export model\.onnx/s,
  });
});

virtualTest('a skewed cost is fitted, and never negative', async (t) => {
  enterFolder(t);
  const rowOf = (draw: () => number) => {
    const [dose, weight] = [draw(), draw()];
    return [dose, weight, (1_000 * dose ** 4 * weight).toFixed(2)];
  };
  await converge({ data: writeTable('site.csv', 'dose,weight,cost', 2_000, rowOf), label: 'cost' });
  const request = { directory: 'peer', data: writeTable('test.csv', 'dose,weight,cost', 500, rowOf) };
  const [{ regression }] = await evaluate(request);
  assert.ok(regression.r2 > 0.99, `R² is ${regression.r2}`);
  await predict(request, (rows) => assert.ok(rows.every(({ prediction }) => prediction > 0)));
});

virtualTest('a hundred rows of noise are not memorized', async (t) => {
  enterFolder(t);
  const rowOf = (draw: () => number, row: number) => [draw(), draw(), draw(), draw(), row % 2];
  await converge({ data: writeTable('site.csv', 'a,b,c,d,died', 100, rowOf), label: 'died' });
  const [{ loss }] = await evaluate({
    directory: 'peer',
    data: writeTable('test.csv', 'a,b,c,d,died', 2_000, rowOf),
  });
  assert.ok(loss < 1.1 * Math.LN2, `the loss is ${loss}`);
});

virtualTest('a site that joins a converged run counts fully', async (t) => {
  enterFolder(t);
  const enough = new AbortController();
  t.after(() => enough.abort());
  let converged = Promise.withResolvers<void>();
  const options = { ...peerOptions, signal: enough.signal };
  const site = (name: string, tenths: number) =>
    writeTable(name, 'age,died', 1_000, (draw, row) => [draw(), Number(row % 10 < tenths)]);
  const data = site('first.csv', 1);
  const first = await train({
    ...options,
    data,
    label: 'died',
    serves: true,
    onEvent: ({ kind }) => kind === 'converged' && converged.resolve(),
  });
  await converged.promise;
  converged = Promise.withResolvers();
  const late = await join(first.link, { ...options, directory: 'late', data: site('late.csv', 9) });
  await converged.promise;
  enough.abort();
  await Promise.all([first.peer.finished, late.peer.finished]);
  const [{ classification }] = await evaluate({ directory: 'peer', data: site('test.csv', 5) });
  assert.ok(
    Math.abs(classification.meanPredicted - 0.5) < 0.025,
    `the risk is ${classification.meanPredicted}`,
  );
});
