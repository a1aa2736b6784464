import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { cidOf, encodeCbor } from '@murmuration/base';
import { queryBytesMax, valuesMax } from '../../src/defaults.ts';
import { encodeQuery, nextQuery, problemOfQueries, readSums, ScoreSums } from '../../src/index.ts';
import { assertNear, category, number, sitesOf, sumsOf } from './plain-sums.ts';

/** By scripts/make-fixtures/regression-reference.py. */
const reference = JSON.parse(readFileSync(new URL('fixtures/statsmodels.json', import.meta.url), 'utf8'));
const columns = [
  number('year', reference.year, 2_000, 100),
  number('crp', reference.crp),
  category('ward', reference.ward),
];
const labels = {
  linear: number('stay', reference.stay),
  logistic: { name: 'died', classes: ['no', 'yes'], values: reference.died },
};
const tableOf = (label, ...more) => ({ kind: 'table', label, columns: [...columns, ...more] });

const formats = { 'format 7': {}, 'format 8': { study: { cellMin: 5 } } };
const findingsOf = (data, byPatient) => readSums(data, sumsOf(data, sitesOf(data, 3, byPatient ? 2 : 1)));
const figuresOf = ({ coefficients }) =>
  coefficients.flatMap((term) => (term.omitted ? [] : [term.estimate, term.standardError, ...term.interval]));

for (const [family, label] of Object.entries(labels))
  for (const name of [family, `${family} by patient`])
    for (const [format, settings] of Object.entries(formats))
      test(`the regression equals statsmodels: ${name}, ${format}`, () => {
        const { regression } = findingsOf({ ...tableOf(label), ...settings }, name !== family);
        assert.equal(regression.status, 'converged');
        const [actual, expected] = [figuresOf(regression), reference[name].flat()];
        if (family === 'linear' || !settings.study) return assertNear(actual, expected);
        // A ward has few missing values, so weights are rounded. That moves no estimate, and costs standard errors digits.
        for (const [term, [estimate, standardError]] of reference[name].entries()) {
          assertNear([actual[4 * term]], [estimate]);
          assertNear([actual[4 * term + 1] / standardError], [1], name === family ? 1e-6 : 2e-3);
        }
      });

test('the cohort equals NumPy, and counts clipped values', () => {
  const { cohort } = findingsOf(tableOf(labels.linear, number('typo', reference.ward.with(0, 1e30))));
  const { missing, numbers } = cohort.columns[2];
  assert.equal(missing, reference.crp.filter((value) => value === null).length);
  assertNear([numbers.mean, numbers.std], reference['crp summary'].slice(0, 2));
  assertNear(numbers.quartiles, reference['crp summary'].slice(2), numbers.resolution / 2 + 1e-9);
  assert.deepEqual([cohort.rows, numbers.clipped, cohort.columns[4].numbers.clipped], [120, 0, 1]);
});

test('constant, empty, collinear and rare terms are named, and change no estimate or length', () => {
  const rare = reference.year.map((_, row) => Number(row < 4));
  const data = tableOf(
    labels.logistic,
    number(
      'constant',
      rare.map(() => 7.3),
    ),
    number('empty', []),
    number(
      'months',
      reference.year.map((year) => 12 * (year - 1_999)),
      200,
      30,
    ),
    number('flag', rare),
    category('site', rare),
  );
  const sums = sumsOf(data);
  const { regression } = readSums(data, sums);
  assert.equal(
    regression.coefficients
      .slice(7)
      .map(({ omitted }) => omitted)
      .join(' '),
    'constant constant collinear rare reference rare rare',
  );
  assertNear(figuresOf(regression), reference.logistic.flat());
  assert.equal(new Set(sums.slice(1).map(({ values }) => values.length)).size, 1);
});

for (const [format, settings] of Object.entries(formats))
  test(`separation leaves only the finite estimates: ${format}`, () => {
    const some = reference.died.map((died, row) => died * Number(row < 30));
    const all = reference.died.map((died, row) => died + row / 200);
    for (const [column, estimates] of [
      [number('flag', some), 6],
      [category('level', some), 6],
      [number('leak', all), 0],
    ]) {
      const { regression } = findingsOf({ ...tableOf(labels.logistic, column), ...settings });
      assert.deepEqual([regression.status, figuresOf(regression).length / 4], ['separation', estimates]);
      assert.ok(regression.steps <= 25);
    }
  });

test('sums that never converge end after 25 steps', () => {
  const data = tableOf(labels.logistic);
  const sums = sumsOf(data).slice(0, 2);
  for (let query = nextQuery(data, sums); query; query = nextQuery(data, sums))
    sums.push({ ...sums[1], query: encodeQuery(data, query) });
  assert.deepEqual(readSums(data, sums).regression, {
    family: 'logistic',
    status: 'not-converged',
    steps: 25,
    coefficients: [],
  });
});

test('one outcome, few rows and three classes get no Newton step', () => {
  for (const change of [
    { values: Array(120).fill(0) },
    { values: reference.died.slice(0, 21) },
    { classes: ['a', 'b', 'c'] },
  ])
    assert.equal(sumsOf(tableOf({ ...labels.logistic, ...change })).length, 1);
});

test('the metrics come once, and every query must follow from the sums before it', () => {
  const [data, final] = [tableOf(labels.logistic), { round: 9, tensors: cidOf(new Uint8Array()) }];
  const before = sumsOf(data);
  const last = { query: encodeCbor(nextQuery(data, before, final)), values: new ScoreSums(data).answer() };
  const sums = [...before, last];
  assert.deepEqual(
    [readSums(data, before).pending, readSums(data, sums).pending, nextQuery(data, sums, final)],
    [['metrics'], [], undefined],
  );
  const changed = { ...sums[1], values: sums[1].values.with(1, 0n) };
  for (const wrong of [sums.toSpliced(2, 1), sums.with(1, changed), [...sums, last], [last]])
    assert.throws(() => readSums(data, wrong), { code: 'bad-message' });
});

test('the widest accepted tables keep the limits of a message', () => {
  const values = Array.from({ length: 402 }, (_, row) => (row % 9 ? row / 77 : null));
  const wide = (count) => ({
    kind: 'table',
    label: number('y', values.map(Number)),
    columns: Array(count).fill(number('x', values)),
  });
  assert.match(problemOfQueries(wide(175)), /351 coefficients/);
  assert.equal(problemOfQueries(wide(174)), undefined);
  for (const sum of sumsOf(wide(174)))
    assert.ok(sum.query.length + 8 * 350 <= queryBytesMax && sum.values.length <= valuesMax);
  assert.ok(new ScoreSums({ label: { classes: Array(100) } }).answer().length <= valuesMax);
});
