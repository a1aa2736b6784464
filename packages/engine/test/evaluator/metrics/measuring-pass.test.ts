import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { SampleSettings } from '@murmuration/base';
import type { Inputs } from '@murmuration/datasets';
import {
  createGraphBuilder,
  type LossSettings,
  type Model,
  parametersKey,
  parametersOf,
  prepareTraining,
  withClassWeights,
} from '@murmuration/graph';
import { createForwardPass, openFrozenWeights, readRunModel } from '@murmuration/training';
import { settingOf } from '../../../../../test/run-setting.ts';
import { classifier } from '../../../../../test/tiny-classifier.ts';
import { createMeasuringPass } from '../../../src/evaluator/metrics/measuring-pass.ts';
import { type Metrics, measureOf } from '../../../src/evaluator/metrics/metrics-tally.ts';

interface Case {
  readonly name: string;
  readonly loss: LossSettings;
  readonly outputs: readonly (readonly number[])[];
  readonly targets: readonly number[];
  readonly mask?: readonly number[];
  readonly groups?: readonly number[];
  readonly roc?: readonly (readonly number[])[];
  readonly expected: Metrics;
}

/** By scripts/make-fixtures/metrics-reference.py. */
const { cases } = JSON.parse(
  readFileSync(new URL('fixtures/scikit-learn.json', import.meta.url), 'utf8'),
) as {
  readonly cases: readonly Case[];
};

const caseNamed = (name: string): Case => cases.find((each) => each.name === name) as Case;

/** A training model whose output is its input `x`, while its parameters are 0. */
function identity(loss: LossSettings, shape: readonly number[]): Model {
  const graph = createGraphBuilder('identity');
  const bias = graph.initializer({ name: 'bias', type: 'float32', shape: [1], data: Float32Array.of(0.5) });
  const x = graph.input('x', 'float32', ['n', ...shape]);
  graph.output(graph.node('Add', [x, bias], {}, 'y'), 'float32', ['n', ...shape]);
  const { model } = prepareTraining(graph.model(), { loss, trains: { kind: 'all' } });
  const zeros = parametersOf(model).map((each) => ({ ...each, initial: { kind: 'constant', value: 0 } }));
  return { ...model, metadata: { ...model.metadata, [parametersKey]: JSON.stringify(zeros) } };
}

async function passOf(model: Model, data: SampleSettings = { kind: 'arrays' }) {
  const { graph, run } = settingOf(model, { data: { kind: 'arrays' } });
  const runModel = readRunModel(graph, run);
  const frozen = openFrozenWeights(runModel.model);
  const parameters = new Float32Array(runModel.layout.length);
  let pass: ReturnType<typeof createForwardPass> | undefined;
  const measurement = createMeasuringPass({ run: { ...run, data }, runModel }, async (inputs, outputs) => {
    pass ??= createForwardPass({ runModel, frozen, threads: 1 }, outputs);
    return (await pass)(parameters, inputs);
  });
  return { measurement, parameters, measure: measureOf(runModel, data) };
}

function batchOf({ loss, outputs, targets, mask }: Case, start: number, end: number): Inputs {
  const rows = outputs.slice(start, end);
  const shape = [rows.length, rows[0]?.length ?? 0];
  const width = targets.length / outputs.length;
  const labels = targets.slice(start * width, end * width);
  return {
    x: { type: 'float32', shape, data: Float32Array.from(rows.flat()) },
    targets:
      loss.kind === 'cross-entropy'
        ? { type: 'int64', shape: [rows.length], data: BigInt64Array.from(labels, BigInt) }
        : { type: 'float32', shape, data: Float32Array.from(labels) },
    ...(mask && {
      mask: { type: 'float32', shape: [rows.length], data: Float32Array.from(mask.slice(start, end)) },
    }),
  };
}

async function measure(given: Case, data?: SampleSettings): Promise<Metrics> {
  const { measurement, parameters } = await passOf(
    identity(given.loss, [given.outputs[0]?.length ?? 0]),
    data,
  );
  assert.ok(measurement);
  for (let start = 0; start < given.outputs.length; start += 16)
    await measurement.run(
      parameters,
      batchOf(given, start, start + 16),
      given.groups?.slice(start, start + 16),
    );
  return measurement.metrics();
}

/** All that `expected` has is in `actual`, up to the rounding of float64. */
function assertMatches(actual: unknown, expected: unknown, path = 'metrics'): void {
  if (typeof expected === 'object' && expected !== null)
    for (const [key, value] of Object.entries(expected))
      assertMatches((actual as Record<string, unknown> | undefined)?.[key], value, `${path}.${key}`);
  else if (typeof expected === 'number' && typeof actual === 'number')
    assert.ok(Math.abs(actual - expected) < 1e-10, `${path}: ${actual} is not ${expected}`);
  else assert.equal(actual, expected, path);
}

for (const each of cases)
  test(`createMeasuringPass equals scikit-learn and statsmodels on ${each.name}`, async () => {
    assertMatches(await measure(each), each.expected);
  });

test('createMeasuringPass counts all samples equally where the loss weights classes', async () => {
  const given = caseNamed('a rare second class');
  const { measurement, parameters } = await passOf(withClassWeights(identity(given.loss, [2]), [1, 9]));
  await measurement?.run(parameters, batchOf(given, 0, given.outputs.length));
  assertMatches(measurement?.metrics(), given.expected);
});

test('createMeasuringPass names the classes as the run does, or by their indices', async () => {
  const named = await measure(caseNamed('one logit'), { kind: 'arrays', classes: ['benign', 'malignant'] });
  assert.deepEqual(named.classification?.classes, ['benign', 'malignant']);
  assert.deepEqual((await measure(caseNamed('one logit'))).classification?.classes, ['0', '1']);
});

test("createMeasuringPass gives the errors on a table in the label's unit", async () => {
  const given = caseNamed('one output');
  const { rmse = 0, mae = 0, r2 } = given.expected.regression ?? {};
  const label = { name: 'days', center: 100, scale: 7 };
  const { regression } = await measure(given, { kind: 'table', columns: [], label });
  assertMatches(regression, { rmse: 7 * rmse, mae: 7 * mae, r2 });
});

test('createMeasuringPass gives no metrics of a model that has diverged', async () => {
  const given = caseNamed('four classes');
  assert.deepEqual(await measure({ ...given, outputs: given.outputs.with(20, [0, Number.NaN, 0, 0]) }), {});
});

test('createMeasuringPass finds the logits and labels of a graph with its own loss', async () => {
  const { measurement, parameters } = await passOf(classifier());
  const [loss = 0] =
    (await measurement?.run(parameters, {
      pixels: { type: 'float32', shape: [4, 6], data: new Float32Array(24) },
      label: { type: 'int64', shape: [4], data: BigInt64Array.of(0n, 2n, 2n, 1n) },
    })) ?? [];
  assert.ok(Math.abs(loss - Math.log(3)) < 1e-6);
  assertMatches(measurement?.metrics(), { classification: { accuracy: 0.25, auc: 0.5, support: [1, 1, 2] } });
});

test('createMeasuringPass leaves out models with several labels per sample', async () => {
  assert.equal((await passOf(identity({ kind: 'cross-entropy' }, [5, 3]))).measure, undefined);
  assert.equal((await passOf(identity({ kind: 'bce' }, [3]))).measure, undefined);
});

test("createMeasuringPass keeps few points of scikit-learn's ROC curve, with its area", async () => {
  const given = caseNamed('risks');
  const { curves, auc } = (await measure(given)).classification;
  const { points } = curves[0];
  assert.ok(points.length <= 52);
  for (const [x, y] of points) assert.ok(given.roc.some(([a, b]) => Math.hypot(a - x, b - y) < 1e-3));
  const area = points
    .slice(1)
    .reduce((sum, [x, y], at) => sum + ((x - points[at][0]) * (y + points[at][1])) / 2, 0);
  assert.ok(Math.abs(area - auc) < 0.005);
});

const ofRisks = async (logits: readonly number[], targets: readonly number[], groups?: readonly number[]) =>
  (await measure({ ...caseNamed('risks'), outputs: logits.map((logit) => [logit]), targets, groups }))
    .classification;
const quarter = Array.from({ length: 40 }, (_, row) => Number(row < 10));

test('createMeasuringPass has no calibration slope with one class, separation or constant predictions', async () => {
  const none = { calibrationSlope: null, intervals: { calibrationSlope: undefined, auc: undefined } };
  assertMatches(await ofRisks([...quarter.keys()], Array(40).fill(0)), {
    ...none,
    calibrationIntercept: null,
  });
  assertMatches(await ofRisks(quarter, quarter), { ...none, auc: 1 });
  assertMatches(await ofRisks(quarter.with(0, 0), quarter), { calibrationSlope: null });
  assertMatches(await ofRisks(Array(40).fill(50), quarter), {
    ...none,
    calibrationIntercept: -50 - Math.log(3),
  });
  const { regression } = await measure({ ...caseNamed('values'), outputs: Array(150).fill([0.1]) });
  assertMatches(regression, none);
});

test('createMeasuringPass returns nothing that JSON lacks', async () => {
  for (const each of cases)
    JSON.stringify(await measure(each), (key, value) => {
      assert.ok(typeof value !== 'number' || Number.isFinite(value), `${each.name}: ${key}`);
      return value;
    });
});

test('createMeasuringPass gives a single patient no point of a curve, and few patients no interval', async () => {
  const outlier = await ofRisks(
    quarter.map((each) => 9 * each),
    quarter,
    quarter.map((each, row) => (each ? 0 : row)),
  );
  assertMatches(outlier, { clusters: 31, curves: [{}, { points: { length: 1 } }] });
  assert.deepEqual(
    (
      await ofRisks(
        quarter,
        quarter,
        quarter.map((_, row) => row % 9),
      )
    ).intervals,
    {},
  );
});
