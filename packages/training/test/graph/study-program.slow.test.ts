import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { createPackedTraining } from '../../src/graph/packed-program.ts';
import { createStudyTraining } from '../../src/graph/study-program.ts';
import { differenceOf, fillRows, openModel, type Row } from './open-model.ts';

const openingWeights = [4, 2];
const recipe = { loss: { openingWeight: 4, adaptiveSampling: true } };

const rowOf = (length: number): Row =>
  Array.from({ length }, (_, index) => [(index * index + length) % 41, (7 * index) % 41]);

for (const [name, checkpointActivations, labelSmoothing = 0] of [
  ['llama', false],
  ['gemma2', true],
  ['llama', false, 0.2],
  ['gemma2', true, 0.5],
  ['qwen3_5', false],
] as const)
  test(`createStudyTraining weighs openings like repeated samples, and scores each row: ${name}, smoothing ${labelSmoothing}`, async () => {
    const size = { batch: 48, context: 100 };
    const open = (labelSmoothing: number) =>
      openModel(readFixture(name).checkpoint, { trains: { kind: 'lora', rank: 2 }, labelSmoothing }, size);
    const init = open(labelSmoothing);
    const [expected, gradient] = [init.parameters.slice(), init.parameters.slice()];
    const plain = await createPackedTraining({ ...init, gradient: expected });
    const unsmoothed = labelSmoothing
      ? await createPackedTraining({ ...open(0), gradient: expected })
      : plain;
    const study = await createStudyTraining({ ...init, gradient, checkpointActivations }, recipe);
    const run = (program: typeof plain, rows: readonly Row[]) => {
      fillRows(
        program.inputs,
        Array.from({ length: size.batch }, (_, at) => rows[at] ?? []),
      );
      return program.run(0);
    };
    const rows = [99, 1, 97, 96, 5].map(rowOf);
    assert.ok(Math.abs((await run(study, rows)) - (await run(plain, rows))) < 1e-4);
    for (const [at, row] of rows.entries()) {
      const score = study.scores?.[at]?.reduce((sum, each) => sum + each) ?? Number.NaN;
      assert.ok(Math.abs(score / row.length + (await run(unsmoothed, [row]))) < 1e-4, `row ${at}`);
    }
    const repeats = openingWeights.flatMap((weight, at) =>
      rows.flatMap((row) => new Array(weight - (openingWeights[at + 1] ?? 1)).fill(row.slice(0, at + 1))),
    );
    await run(plain, [...rows, ...repeats]);
    assert.ok(differenceOf(gradient, expected) < 1e-4);
  });
