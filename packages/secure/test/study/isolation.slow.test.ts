import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { readSums } from '../../src/index.ts';
import { isolatedRows } from './isolated-rows.ts';
import { category, model, number, sitesOf, sumsOf, withPlan } from './plain-sums.ts';

const random = createRandom('isolation');
const values = (of, length = 300) => Array.from({ length }, (_, row) => of(row));
const flag = (name, of) =>
  category(
    name,
    values((row) => Number(of(row))),
    ['no', 'yes'],
  );
const measured = (name, isMissing) =>
  number(
    name,
    values((row) => (isMissing(row) ? null : 20 + random.below(20))),
    30,
    6,
  );
const age = number(
  'age',
  values((row) => (row === 7 ? 90 : 30 + random.below(50))),
  55,
  15,
);
const arm = flag('arm', () => random.below(2));
const label = {
  name: 'died',
  classes: ['no', 'yes'],
  values: values((row) => Number(row === 7 || random.below(3) === 0)),
};
const tableOf = (...columns) => ({ kind: 'table', label, columns: [age, arm, ...columns] });
const study = { cellMin: 5 };

function search(data, sites = sitesOf(data)) {
  const sums = sumsOf(data, sites);
  return { ...readSums(data, sums), isolated: isolatedRows(data, sites, sums) };
}

function safely(data, sites?) {
  const findings = search(data, sites);
  assert.deepEqual(findings.isolated, { combinations: [], weights: [], bins: [] });
  return findings;
}

const omittedIn = ({ coefficients }) =>
  coefficients
    .filter(({ omitted = 'reference' }) => omitted !== 'reference')
    .map(({ column, omitted }) => `${column} ${omitted}`);

/** Only patient 7 has both. */
const stents = [
  flag('early', (row) => row % 4 === 0 || row === 7),
  flag('late', (row) => row % 4 === 3),
  flag('any', (row) => row % 4 === 0 || row % 4 === 3),
];
const [high, low] = ['high', 'low'].map((name) => measured(name, () => false));

test("the sums of format 7 give a patient's age, arm and outcome, and the search finds that patient", () => {
  const data = tableOf(...stents);
  const [, { values: first }] = sumsOf(data);
  const combined = (placeOf) => Number(first[placeOf(3)] + first[placeOf(4)] - first[placeOf(5)]) / 2 ** 44;
  const termAt = (at) => 4 * combined((term) => 7 + (term * (term + 1)) / 2 + at);
  const { cohort, isolated } = search(data);
  const { mean, std } = cohort.columns[1].numbers;
  assert.deepEqual(
    [Math.round(mean + std * termAt(1)), termAt(2), combined((term) => 1 + term) + 0.5],
    [90, arm.values[7], 1],
  );
  assert.deepEqual([isolated.combinations, isolated.weights, isolated.bins.includes(1)], [[7], [7], true]);
});

for (const [name, columns, dropped] of [
  ['three overlapping flags', stents, 'any'],
  [
    'two values that are missing together',
    [measured('urea', (row) => row % 5 === 0), measured('crp', (row) => row % 5 === 0 || row === 7)],
    'crp',
  ],
  [
    'a difference with a typo',
    [
      high,
      low,
      number(
        'gap',
        values((row) => high.values[row] - low.values[row] + Number(row === 7)),
      ),
    ],
    'gap',
  ],
  ['a near copy of the outcome', [flag('autopsy', (row) => row !== 7 && label.values[row])], 'autopsy'],
])
  test(`a study drops the one term that isolates a patient: ${name}`, () => {
    assert.deepEqual(search(tableOf(...columns)).isolated.combinations, [7]);
    for (const sites of [3, 10]) {
      const data = { ...tableOf(...columns), study };
      assert.deepEqual(omittedIn(safely(data, sitesOf(data, sites)).regression), [`${dropped} rare`]);
    }
  });

test('a study keeps a level of one patient at each of five sites, and what a whole site lacks', () => {
  const data = {
    ...tableOf(
      flag('rare', (row) => row % 60 === 7),
      measured('crp', (row) => row < 30),
      { ...arm, name: 'copy' },
    ),
    study,
  };
  assert.deepEqual(omittedIn(safely(data, sitesOf(data, 10)).regression), ['copy collinear']);
});

test('the rows of one patient count once, and a run can require more than five', () => {
  const data = { ...tableOf(flag('ward', (row) => row < 8)), study };
  assert.deepEqual(omittedIn(search(data).regression), []);
  assert.deepEqual(omittedIn(search(data, sitesOf(data, 3, 2)).regression), ['ward rare']);
  assert.deepEqual(omittedIn(search({ ...data, study: { cellMin: 10 } }).regression), ['ward rare']);
});

test('the check spans the terms of all models, also where no single site sees the overlap', () => {
  const late = flag('late', (row) => row === 7 || (row >= 100 && row % 4 === 3));
  const hidden = [stents[0], late, flag('any', (row) => stents[0].values[row] || late.values[row])];
  for (const columns of [stents, hidden]) {
    const { models } = safely(
      withPlan(tableOf(...columns), [model('a', 'age early late'), model('b', 'age any')]),
    );
    assert.deepEqual(models.map(omittedIn), [[], ['any rare']]);
  }
});

test('a model is withheld whose rows differ from others by a few patients or events', () => {
  const aged = (bounds) => model('', 'arm', { subgroup: [{ column: 'age', ...bounds }] });
  const statusesOf = (table, ...models) =>
    safely(withPlan(table, models))
      .models.map(({ status }) => status)
      .join(' ');
  assert.equal(
    statusesOf(tableOf(), aged({ max: 89 }), aged({ max: 59 }), aged({ min: 60 })),
    'withheld converged converged',
  );
  assert.equal(statusesOf(tableOf(), aged({ max: 59 }), aged({ min: 60, max: 89 })), 'converged withheld');
  const crp = measured('crp', (row) => row === 7 || (row % 3 === 0 && !label.values[row]));
  assert.equal(statusesOf(tableOf(crp), model('', 'age'), model('', 'age crp')), 'converged withheld');
});

test("a model's rows count beside the other models' terms, also beside one that names a site", () => {
  safely(
    withPlan(tableOf(...stents), [
      model('', 'age early late'),
      model('', 'age', { subgroup: [{ column: 'any', levels: ['no'] }] }),
    ]),
  );
  const table = tableOf(
    flag('west', (row) => row >= 200),
    measured('crp', (row) => row >= 200 || row === 7),
  );
  safely(withPlan(table, [model('', 'age west'), model('', 'age crp')]));
});

test('a few incomplete patients leave all analyses, and many only their model', () => {
  const table = tableOf(
    measured('bmi', (row) => row === 7),
    measured('crp', (row) => row >= 200),
  );
  const { models, exclusions } = safely(
    withPlan(table, [model('', 'age arm'), model('', 'age arm bmi crp')]),
  );
  assert.deepEqual(
    models.map(({ rows, excluded }) => [rows, excluded.missingValues]),
    [
      [299, 0],
      [199, 100],
    ],
  );
  assert.deepEqual(
    [exclusions.incomplete, exclusions.incompleteColumns, models.flatMap(omittedIn)],
    [1, ['bmi'], []],
  );
});

test('the usual crude and adjusted models keep all terms, and all patients that they can', () => {
  const table = tableOf(
    stents[0],
    high,
    low,
    measured('bmi', (row) => row % 15 === 1),
  );
  const adjusted = model('', 'arm age early high low bmi');
  for (const [first, rows] of [
    ['arm', 300],
    ['arm age early high low', 280],
  ]) {
    const { models, tableOne } = safely(withPlan(table, [model('', first), adjusted], { groupBy: 'arm' }));
    assert.deepEqual(
      [models.map((each) => each.rows), models.flatMap(omittedIn), tableOne.columns.length],
      [[rows, 280], [], 6],
    );
  }
});

test('no random plan on nearly dependent columns isolates a patient', () => {
  let [exposed, estimates] = [0, 0];
  for (let trial = 0; trial < 12; trial++) {
    const pick = (items) => items[random.below(items.length)];
    const sets = [3, 12, 40].map((odds) => values(() => random.below(odds) === 0));
    sets.push(values((row) => row < 100));
    while (sets.length < 8) {
      const [one, other] = [pick(sets), pick(sets)];
      sets.push(values((row) => (one[row] || other[row]) !== (random.below(300) === 0)));
    }
    const table = tableOf(
      ...sets.map((set, at) => pick([flag, flag, measured])(`x${at}`, (row) => set[row])),
    );
    const models = values(() => {
      const names = table.columns
        .filter((column) => column === age || random.below(3) === 0)
        .map(({ name }) => name);
      const subgroup = random.below(3)
        ? []
        : [{ column: pick(table.columns.filter(({ categories }) => categories)).name, levels: ['no'] }];
      return model('', names.join(' '), { missing: pick(['indicator', 'complete-cases']), subgroup });
    }, 3);
    exposed += search(table).isolated.combinations.length;
    const findings = safely(
      withPlan(table, models, { groupBy: pick(['arm', 'died']) }),
      sitesOf(table, pick([3, 10])),
    );
    estimates += findings.models.filter(({ coefficients }) => coefficients.length > 0).length;
  }
  assert.ok(exposed > 5 && estimates > 20, `${exposed} ${estimates}`);
});

const scores = ['70', '80', '90', '100'];
function withScore(of, models, more = {}) {
  const data = withPlan(
    tableOf(
      category('score', values(of), scores),
      flag('early', (row) => row % 100 < 50),
    ),
    models,
    more,
  );
  return { ...data, study: { ...data.study, ordered: [{ column: 'score', levels: scores }] } };
}
const onScore = (reference, more = {}) =>
  model('', '', { covariates: [{ column: 'age' }, { column: 'score', reference }], ...more });
const mergedIn = ({ coefficients }) =>
  coefficients
    .filter(({ omitted }) => omitted === 'rare')
    .map(({ level, mergedWith }) => [level, mergedWith].sort().join());
const estimatesIn = ({ coefficients }) => coefficients.flatMap(({ estimate }) => estimate ?? []);
const early = { subgroup: [{ column: 'early', levels: ['yes'] }] };

test('a rare ordered level joins its neighbor, as if the sites had recoded it', () => {
  for (const [rare, neighbor] of [
    [0, 1],
    [1, 2],
    [3, 2],
  ]) {
    const others = [0, 1, 2, 3].filter((level) => level !== rare);
    const [found, recoded] = [rare, neighbor].map((level) =>
      safely(withScore((row) => (row === 7 ? level : others[row % 3]), [onScore('100')])),
    );
    const pair = scores.filter((_, at) => at === rare || at === neighbor);
    assert.deepEqual(mergedIn(found.models[0]), [pair.toSorted().join()]);
    assert.deepEqual(estimatesIn(found.models[0]), estimatesIn(recoded.models[0]));
    const { levels } = found.tableOne.columns.find(({ name }) => name === 'score');
    assert.deepEqual(
      levels.flatMap(({ merged = [] }) => merged),
      pair,
    );
  }
});

test('an ordered level that a subgroup would isolate joins its neighbor, whichever is the reference', () => {
  const of = (row) => (row % 100 < 3 || row === 70 ? 0 : 1 + (row % 3));
  for (const [first, second] of [
    ['100', '100'],
    ['70', '70'],
    ['70', '100'],
  ]) {
    const { models } = safely(withScore(of, [onScore(first), onScore(second, early)]));
    assert.deepEqual(models.map(mergedIn), [[], ['70,80']]);
  }
});

test('merged levels isolate no patient, however rare levels fall into a subgroup', () => {
  const drawn = createRandom('ordered');
  for (let trial = 0; trial < 12; trial++) {
    const common = [drawn.below(4), drawn.below(4)];
    const models = [onScore(scores[drawn.below(4)]), onScore(scores[drawn.below(4)], early)];
    const of = (row) => (drawn.below(16) ? common[row % 2] : drawn.below(4));
    safely(withScore(of, trial % 2 ? models : models.toReversed()));
  }
});
