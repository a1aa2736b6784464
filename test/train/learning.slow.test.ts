import assert from 'node:assert/strict';
import { basename, dirname } from 'node:path';
import { test } from 'node:test';
import { evaluate, predict, train } from '@murmuration/run';
import { seed } from '../seed.ts';
import { initialLoss, kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

async function assertPredictsAsEvaluated(label: string | undefined) {
  const request = { directory: 'peer', data: [label ? 'test' : 'mislabeled'] };
  const [{ loss, measured }] = await evaluate(request);
  let sum = 0;
  const { rows } = await predict({ ...request, id: label && [label] }, (some) => {
    for (const row of some)
      sum -= Math.log(row[`probability_${label ? row[label] : basename(dirname(row.file))}`]);
  });
  assert.equal(rows, measured);
  assert.ok(Math.abs(sum / rows - loss) < 1e-6 + 1e-4 * loss, `eval has ${loss}, predict ${sum / rows}`);
}

async function assertPredictsTrueRisks(evaluated: number) {
  const rows = [];
  await predict({ directory: 'peer', data: ['test'], id: ['stage'] }, (some) => rows.push(...some));
  const meanOf = (some) => some.reduce((sum, { prediction }) => sum + prediction, 0) / some.length;
  assert.ok(Math.abs(meanOf(rows) - evaluated) < 1e-6);
  for (const [stage, meanDays] of [
    ['early', 2_000],
    ['late', 100],
  ] as const) {
    const risk = meanOf(rows.filter((row) => row.stage === stage));
    assert.ok(Math.abs(risk - (1 - Math.exp(-200 / meanDays))) < 0.15, `${stage}: ${risk}`);
  }
}

for (const [name, kind] of Object.entries(kinds))
  test(`train lowers the test loss of ${name}`, async (t) => {
    const folder = enterFolder(t);
    await writeInputs(folder, kind);
    const enough = new AbortController();
    const { peer } = await train({
      ...peerOptions,
      ...kind.job,
      ...kind.quick,
      seed,
      data: ['train'],
      signal: enough.signal,
      onEvent: ({ kind, round }) =>
        (kind === 'converged' || (kind === 'certified' && round >= 30)) && enough.abort(),
    });
    await peer.finished;
    const before = await initialLoss(folder);
    const [{ loss, classification, survival }] = await evaluate({ directory: 'peer', data: ['test'] });
    t.diagnostic(`the loss went from ${before} to ${loss}`);
    assert.ok(loss < 0.8 * before, `the loss went only from ${before} to ${loss}`);
    if (classification) await assertPredictsAsEvaluated(kind.job.label);
    else if (survival) await assertPredictsTrueRisks(survival.meanPredicted);
    else if (name !== 'speech')
      await assert.rejects(predict({ directory: 'peer', data: ['test'] }, assert.fail), /murmur generate/);
  });
