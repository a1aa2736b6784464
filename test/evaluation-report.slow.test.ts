/** What `evaluate` writes into a report, and what it keeps out. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { parametersKey, parametersOf, prepareTraining, tableNetwork } from '@murmuration/graph';
import { evaluate, exportModel, found } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { countsInWords } from '../packages/run/src/use/eval/cohort-table.ts';
import { reportPage } from '../packages/run/src/use/eval/report-page.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-report-'));
const [directory, report] = [join(folder, 'peer'), join(folder, 'study.html')];
after(() => rmSync(folder, { recursive: true, force: true }));

/** Three visits of each patient. The first patient is an outlier in every column. */
function visits(name: string, patients: number): string {
  const random = createRandom(name);
  const rows = Array.from({ length: patients }, (_, patient) => {
    const cells = patient === 0 ? '98765,rare' : `${40 + random.below(4_000) / 100},${'ab'[patient % 2]}`;
    return `${name}-${1_000 + patient},${cells},${Number(patient < 15)},${patient % 3 ? 'no' : '<u>yes'}\n`.repeat(
      3,
    );
  });
  const path = join(folder, `${name}.csv`);
  writeFileSync(path, `patient_id,<u>age,ward,smoker,died\n${rows.join('')}`);
  return path;
}
const [own, other] = [visits('own', 60), visits('other', 30)];

function configure(config: object): void {
  const store = openStore({ directory });
  store.putSetting('peer-config', new TextEncoder().encode(JSON.stringify({ data: [own], ...config })));
  store.close();
}

before(async () => {
  const columns = [
    { name: '<u>age', type: 'number', center: 60, scale: 10 },
    { name: 'ward', type: 'category', categories: ['a', 'b', 'rare'] },
    { name: 'smoker', type: 'number', center: 0, scale: 1 },
  ];
  const data = { kind: 'table', columns, label: { name: 'died', classes: ['no', '<u>yes'] } };
  const how = { loss: { kind: 'cross-entropy' }, trains: { kind: 'all' } };
  const { model } = prepareTraining(tableNetwork(data, 'plain', createRandom('report')), how);
  const constants = parametersOf(model).map((each) => ({ ...each, initial: { kind: 'constant', value: 0 } }));
  const graph = { ...model, metadata: { ...model.metadata, [parametersKey]: JSON.stringify(constants) } };
  await found({ directory, name: '<u>ours', model: { graph, data } });
  configure({});
});

test("a report has the results by patient, with names as text and without a patient's values", async () => {
  const [{ classification, importance }] = await evaluate({ directory, data: [own], part: 'all', report });
  assert.equal(classification.clusters, 60);
  assert.equal(importance.columns.length, 3);
  const page = readFileSync(report, 'utf8');
  const interval = classification.intervals.accuracy.map((bound) => bound.toFixed(3)).join(' to ');
  for (const part of [interval, 'own.csv', '&#60;u&#62;age', 'Apparent performance', 'cluster-robust'])
    assert.ok(page.includes(part), part);
  assert.equal(page.match(/<svg/g).length, 2);
  assert.match(page, />1<\/div><\/th><td>45 \(25.0 %\)/);
  assert.match(page, /rare<\/div><\/th><td>suppressed/);
  for (const part of ['<u>', '98765', '98,765', 'own-10', folder, '://'])
    assert.ok(!page.includes(part), part);
});

test('a survival report has the counts at the horizon, its cautions, and readable quartiles', () => {
  const column = (name, [lowerQuartile, median, upperQuartile], clippedShare) => ({
    name,
    missingShare: 0,
    numbers: { lowerQuartile, median, upperQuartile, clippedShare },
  });
  const cohort = {
    count: 200,
    summaries: [column('year', [1986, 1988, 1990], 0), column('pgr', [4, 41, 198], 0.1)],
  };
  const survival = { horizon: 5, clusters: 100, atHorizon: { events: 40, censored: 20, atRisk: 140 } };
  const results = [{ data: 'test.csv', loss: 1, measured: 200, survival, cohort }];
  const page = reportPage({ run: { name: 'run', data: {} }, runId: '', round: 1, results });
  for (const part of [
    '1988 (1986 to 1990)',
    '41 (4 to 200)',
    'clipped values: pgr, 20 (10.0 %).',
    'event by 5</th><td>40',
    'at risk at 5</th><td>140',
    'Several rows per patient',
  ])
    assert.ok(page.includes(part), part);
});

test('countsInWords suppresses a small count, and one that would reveal it', () => {
  assert.deepEqual(countsInWords([80, 2, 0, 18], 1), [
    '80 (80.0 %)',
    'suppressed',
    '0 (0.0 %)',
    'suppressed',
  ]);
  assert.deepEqual(countsInWords([95, 5], 1), ['95 (95.0 %)', '5 (5.0 %)']);
});

test("a table's model card lists its columns", async () => {
  const { card } = await exportModel({ directory, file: join(folder, 'model.onnx'), round: 0 });
  assert.ok(
    readFileSync(card, 'utf8').includes(
      '| columns | \\<u\\>age (number), ward (category), smoker (number) |',
    ),
  );
});

test('a report is refused over a table, of few patients, of protected data and against the policy', async () => {
  const write = (options: object): Promise<unknown> =>
    evaluate({ directory, data: [other], report, ...options });
  rmSync(report, { force: true });
  await assert.rejects(write({ report: own }), /must be an HTML file/);
  const notes = join(folder, 'notes.html');
  writeFileSync(notes, '<p>Notes</p>');
  await assert.rejects(write({ report: notes }), /not an evaluation report/);
  await assert.rejects(write({ data: [visits('few', 12)] }), /only 12 patients/);
  configure({ privacy: { epsilon: 8, delta: 1e-6, unit: 'patient_id' } });
  await assert.rejects(write({ data: [own] }), /no noise/);
  assert.ok(!existsSync(report));
  await write({});
  assert.match(readFileSync(report, 'utf8'), /privacy guarantee of training does not cover/);
  writeFileSync(join(directory, 'policy.toml'), 'ways = ["train"]\n');
  await assert.rejects(write({}), { code: 'forbidden' });
});
