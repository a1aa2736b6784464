import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { cidOf, encodeCbor } from '@murmuration/base';
import { nextQuery, readSums, ScoreSums } from '../../src/index.ts';
import { assertNear, category, model, number, sitesOf, sumsOf, withPlan } from './plain-sums.ts';

/** By scripts/make-fixtures/study-reference.py. */
const reference = JSON.parse(readFileSync(new URL('fixtures/study.json', import.meta.url), 'utf8'));
const columns = [
  category('arm', reference.arm),
  number('age', reference.age, 60, 15),
  number('smoker', reference.smoker),
  number('stent', reference.stent),
];
const binary = {
  kind: 'table',
  columns,
  label: { name: 'died', classes: ['no', 'yes'], values: reference.died },
};
const numeric = { ...binary, label: number('stay', reference.stay) };
const survival = {
  ...binary,
  label: { name: 'status', classes: ['0', '1', '2'], values: reference.status },
  survival: { duration: number('months', reference.months, 8, 8), horizon: 12 },
};
const covariates = [{ column: 'arm', reference: 'b' }, ...model('', 'age smoker stent').covariates];
const findingsOf = (data) => readSums(data, sumsOf(data));

for (const [name, table, more] of [
  ['logistic', binary],
  ['logistic by site', binary, { adjustForSite: true }],
  ['linear by site', numeric, { adjustForSite: true }],
  ['subgroup', numeric, { subgroup: [{ column: 'age', min: 50 }] }],
  ['cox', survival],
])
  test(`a planned model equals statsmodels: ${name}`, () => {
    const [{ coefficients }] = findingsOf(withPlan(table, [model(name, '', { covariates, ...more })])).models;
    const terms = coefficients.filter(({ column, omitted }) => column && !omitted);
    assertNear(
      terms.flatMap((term) => [term.estimate, term.standardError, term.pValue]),
      reference[name].flat(),
    );
  });

test('curves and the log-rank test equal lifelines and statsmodels', () => {
  const [{ groups, logRank }] = findingsOf(
    withPlan(survival, [], { groupBy: 'arm', times: [4, 8, 12] }),
  ).survivalCurves;
  assertNear([logRank.chiSquared, logRank.pValue], reference.logRank);
  for (const [at, { points }] of groups.entries()) {
    const expected = reference.curves[at];
    assertNear(
      points.flatMap((point) => [point.survival.estimate, ...point.survival.interval]),
      expected.survival.flat(),
    );
    const incidences = points.flatMap((point) => point.cumulativeIncidence);
    assertNear(
      incidences.map(({ estimate }) => estimate),
      expected.incidence.flat(),
    );
    const errorOf = ({ estimate: p, interval: [, high] }) =>
      (Math.log(Math.log(high) / Math.log(p)) * p * Math.log(p)) / 1.959964;
    assertNear(incidences.map(errorOf), expected.incidenceError.flat());
    assert.equal(
      points[1].atRisk,
      reference.months.filter((months, row) => months > 8 && reference.arm[row] === at).length,
    );
  }
});

test('intervals with few events are merged before the groups are counted', () => {
  const times = Array.from({ length: 24 }, (_, at) => at + 1);
  const [{ groups }] = findingsOf(withPlan(survival, [], { groupBy: 'arm', times })).survivalCurves;
  const events = groups[0].points.map((_, at) =>
    groups.flatMap(({ points }) => points[at].events).reduce((sum, count) => sum + count),
  );
  assert.ok(events.length > 5 && Math.min(...events) >= 15, `${events}`);
});

test('Table 1 equals pandas and SciPy, and a plan without training has no metrics', () => {
  const data = withPlan(binary, [], { groupBy: 'arm' });
  const { tableOne, pending } = findingsOf(data);
  const [died, age] = tableOne.columns;
  assertNear(
    age.numbers.flatMap(({ mean, std }) => [mean, std]),
    reference['age by arm'].flat(),
  );
  assertNear([died.pValue, age.pValue], reference.tests);
  assert.deepEqual([pending, nextQuery(data, sumsOf(data), { round: 1, tensors: '' })], [[], undefined]);
});

test('a Cox model converges where full Newton steps overshoot, and omits what only the site determines', () => {
  const shock = reference.months.map((months, row) =>
    Number(reference.status[row] === 1 && months <= 2 && row % 4 === 0),
  );
  const more = [
    number('shock', shock),
    number(
      'beds',
      reference.site.map((site) => 130 + 77 * site * site),
      200,
      100,
    ),
  ];
  const [{ status, coefficients }] = findingsOf(
    withPlan({ ...survival, columns: more }, [model('', 'shock beds')]),
  ).models;
  assert.deepEqual(
    [status, coefficients[0].hazardRatio > 5, coefficients[1].omitted],
    ['converged', true, 'collinear'],
  );
});

test("a cross-validated prediction does not depend on the patient's own outcome", () => {
  const row = 7;
  const [before, after] = [0, 20].map((more) => {
    const label = number(
      'stay',
      reference.stay.map((stay, at) => stay + (at === row ? more : 0)),
    );
    const data = withPlan({ ...numeric, label }, [model('', 'arm age', { adjustForSite: true })]);
    const ofSites = [];
    sumsOf(data, sitesOf(data), (_, __, predictions) => {
      ofSites.push(predictions.toSorted((one, other) => one.row - other.row).map(({ value }) => value));
      return new ScoreSums(data).answer();
    });
    return ofSites[0];
  });
  const unchanged = [...before.keys()].filter((at) => Math.abs(before[at] - after[at]) < 1e-9);
  assert.deepEqual([before.length, unchanged.length, unchanged.includes(row)], [100, 10, true]);
});

test('patients without an arm are a group, but no part of a test', () => {
  const testsOf = (data, sites?) => {
    const {
      tableOne,
      survivalCurves: [{ logRank, groups }],
    } = readSums(data, sumsOf(data, sites));
    return [
      groups.length,
      logRank.freedom,
      logRank.pValue,
      ...tableOne.columns.flatMap(({ pValue }) => pValue ?? []),
    ];
  };
  const arm = category(
    'arm',
    reference.arm.map((each, row) => (row % 100 < 80 ? each : null)),
  );
  const data = withPlan({ ...survival, columns: columns.with(0, arm) }, [], { groupBy: 'arm' });
  assertNear(
    testsOf(data),
    testsOf(
      data,
      sitesOf(data).map((site) => ({ ...site, count: 80 })),
    ).with(0, 4),
  );
});

test('format 8 keeps its queries, without which stored sums would not verify', {
  skip: process.arch !== 'x64' && "the sites' answers use Math.exp, whose last bit differs",
}, () => {
  const age = { ...columns[1], values: reference.age.with(3, null) };
  const models = [
    model('', '', { covariates }),
    model('', 'age', { subgroup: [{ column: 'arm', levels: ['a'] }] }),
  ];
  const queries = [binary, numeric, survival]
    .flatMap((table) =>
      sumsOf(withPlan({ ...table, columns: columns.with(1, age) }, models, { groupBy: 'arm' })),
    )
    .map(({ query, values }) => [query, values.length]);
  assert.equal(cidOf(encodeCbor(queries)), 'bafkreicevl4aegpihcygnuh367dvbaojlzre36rv4r4wt5lsbfbruhrt7y');
});

test('a site with another Math.exp and Math.log derives the same queries from the sums', (t) => {
  const models = [false, true].map((adjustForSite) => model('', '', { covariates, adjustForSite }));
  const planned = [binary, numeric, survival].map((table) => withPlan(table, models, { groupBy: 'arm' }));
  const studies = [binary, numeric, ...planned].map((data) => [data, sumsOf(data)]);
  for (const name of ['exp', 'expm1', 'log', 'log1p', 'log2']) t.mock.method(Math, name, () => Number.NaN);
  for (const [data, sums] of studies) assert.equal(nextQuery(data, sums), undefined);
});

test('Table 1 has no test that involves a censored outcome', () => {
  const untested = (more) =>
    findingsOf(withPlan(survival, [], more)).tableOne.columns.flatMap(({ name, pValue }) =>
      pValue === undefined ? name : [],
    );
  const duration = survival.survival.duration.name;
  assert.deepEqual(untested({ groupBy: 'arm' }), [survival.label.name, duration]);
  assert.deepEqual(untested({}), [...columns.map(({ name }) => name), duration]);
});
