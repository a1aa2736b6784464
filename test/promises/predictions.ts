import assert from 'node:assert/strict';
import { basename, dirname, join } from 'node:path';
import { evaluate, predict } from '@murmuration/run';

async function assertPredictsAsEvaluated(request, label: string | undefined) {
  const [{ loss, measured }] = await evaluate(request);
  let sum = 0;
  const { rows } = await predict({ ...request, id: label && [label] }, (some) => {
    for (const row of some)
      sum -= Math.log(row[`probability_${label ? row[label] : basename(dirname(row.file))}`]);
  });
  assert.equal(rows, measured);
  assert.ok(Math.abs(sum / rows - loss) < 1e-6 + 1e-4 * loss, `eval has ${loss}, predict ${sum / rows}`);
}

async function assertPredictsTrueRisks(request) {
  const [[{ survival }], rows] = [await evaluate(request), []];
  await predict({ ...request, id: ['stage'] }, (some) => rows.push(...some));
  const meanOf = (some) => some.reduce((sum, { prediction }) => sum + prediction, 0) / some.length;
  assert.ok(Math.abs(meanOf(rows) - survival.meanPredicted) < 1e-6);
  for (const [stage, meanDays] of [
    ['early', 2_000],
    ['late', 100],
  ] as const) {
    const risk = meanOf(rows.filter((row) => row.stage === stage));
    assert.ok(Math.abs(risk - (1 - Math.exp(-200 / meanDays))) < 0.15, `${stage}: ${risk}`);
  }
}

/** Of the run in the folder's `peer`. A language model refuses, and `test/speech` checks transcripts. */
export async function assertPredicts(folder: string, { job, declared, unit, exported: [, , data = 'test'] }) {
  const request = { directory: join(folder, 'peer'), data: [join(folder, data)] };
  if (job.duration) await assertPredictsTrueRisks(request);
  else if (declared) await assertPredictsAsEvaluated(request, job.label);
  else if (unit) await assert.rejects(predict(request, assert.fail), /murmur generate/);
}
