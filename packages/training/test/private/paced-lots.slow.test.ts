import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, parseRunConfig } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { createOptimizer } from '../../src/optimizers/optimizer.ts';
import { parameterRanges } from '../../src/optimizers/ranges.ts';
import { createLearnerByUnits } from '../../src/private/create-private-learner.ts';
import { LotPadding, timingNoiseFactor } from '../../src/private/lot-padding.ts';
import { createLots } from '../../src/private/lots.ts';
import { PacedLots } from '../../src/private/paced-lots.ts';
import { secretRandomness } from '../../src/private/secret-random.ts';
import { createSequenceGradients } from '../../src/private/sequence-gradients.ts';
import {
  differenceOf,
  fillRows,
  ignored,
  openModel,
  type Row,
  rowsOf,
  widened,
} from '../graph/open-model.ts';

const context = 16;
const sampleShapes = { tokens: [context], targets: [context] };
const inner = { ...parseRunConfig(exampleRun).inner, accumulate: 2 };

function open(frozenBits: number) {
  const trains = { kind: 'lora', rank: 2 };
  const model = openModel(widened('llama'), { trains, frozenBits }, { batch: 1, context });
  const optimizer = createOptimizer({ ...model.runModel, inner, threads: 1 });
  optimizer.parameters.set(model.parameters);
  return { ...model, optimizer, inner };
}

const unitsOf = (rows: readonly Row[]) => ({
  count: rows.length,
  marks: BigUint64Array.from(rows.keys(), BigInt),
  fill: (unit, inputs) => void fillRows(inputs, [rows[unit]]),
});

/** The clipped sum of all rows, and the noise that it would get. */
async function stepOf(model, rows: readonly Row[]) {
  let step: { sum: Float32Array; deviation: number } | undefined;
  const addNoise = (sum, _, deviation) => {
    step = { sum: sum.slice(), deviation };
  };
  const randomness = { ...secretRandomness, addNoise };
  const protection = {
    units: unitsOf(rows),
    rate: 1,
    lotSize: 12,
    divisor: 12,
    budget: { noise: 1 },
    randomness,
  };
  const { learner, lots } = await createLearnerByUnits({ ...model, protection, batch: 1, sampleShapes });
  learner.discard();
  let tokens = 0;
  while (!step) {
    await lots.fill(learner.inputs);
    await learner.collect(0);
    tokens += lots.tokens;
  }
  return { ...step, tokens };
}

const [rows] = await fc.sample(rowsOf({ batch: 12, context }), { seed: 1, numRuns: 1 });

test('PacedLots gives the clipped sum of padded rows, with more noise for its timing', async () => {
  const model = open(32);
  const [paced, padded] = [await stepOf(model, rows), await stepOf({ ...model, packed: undefined }, rows)];
  assert.ok(padded.sum.some(Boolean));
  assert.ok(differenceOf(paced.sum, padded.sum) < 1e-4);
  assert.ok(Math.abs(paced.deviation / padded.deviation - timingNoiseFactor) < 1e-9);
  const tokens = rows.reduce(
    (sum, row) => sum + 1 + row.findLastIndex(([, target]) => target !== ignored),
    0,
  );
  assert.deepEqual([paced.tokens, padded.tokens], [tokens, tokens]);
});

test("PacedLots changes the sum by exactly one more unit's gradient, also with int8 products", async () => {
  const model = open(8);
  const unit = [...rows[0].slice(0, 5), [7, 9]];
  const [without, alone] = [await stepOf(model, rows), await stepOf(model, [unit])];
  const { sum } = await stepOf(model, [unit, ...rows]);
  assert.ok(alone.sum.some(Boolean));
  assert.ok(
    differenceOf(
      sum.map((value, at) => value - without.sum[at]),
      alone.sum,
    ) < 1e-5,
  );
});

test('PacedLots ends its slices at times that follow from the noisy size alone', async () => {
  const model = open(32);
  const { trained } = parameterRanges(model.runModel.declarations, model.runModel.layout);
  const real = await createSequenceGradients({ ...model, trained, unitNorm: 1 });
  async function endsOf(lot: readonly Row[], noisyRows: number, slowdown = 1) {
    let nowMs = 0;
    const sleep = async (ms) => {
      nowMs += ms;
    };
    async function sum(units) {
      for (const unit of units) nowMs += (unit === real.reference ? 1 : slowdown) * (20 + unit.tokens.length);
      return real.sum(units);
    }
    const paced = new PacedLots(
      {
        lots: createLots(unitsOf(lot), { rate: 1, batch: 1 }),
        gradients: { ...real, sum },
        padding: new LotPadding({ noise: 1, rate: 1, rowsMax: 64 }, () => noisyRows),
      },
      { now: () => nowMs, sleep },
    );
    const ends = [];
    while (ends.length < 8) ends.push(await paced.run().then(() => nowMs.toFixed(6)));
    return ends;
  }
  const ends = await endsOf(rows, 14);
  for (const lot of [[], rows.slice(1), Array(12).fill(Array(context).fill([1, 2]))])
    assert.deepEqual(await endsOf(lot, 14), ends);
  assert.notDeepEqual(await endsOf(rows, 15), ends);
  assert.notDeepEqual(await endsOf(rows, 15, 10), await endsOf(rows, 14, 10));
});
