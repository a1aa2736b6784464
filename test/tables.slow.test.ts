/** `murmur train` on a table, from the schema to the export. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom, decodeRunConfig, encodeCbor, peerIdOf, type SettingsOf } from '@murmuration/base';
import { noteProtected } from '@murmuration/budget';
import { createInput, encodeTable } from '@murmuration/datasets';
import { type Model, prepareTraining, tableNetwork, withRawColumns, writeModel } from '@murmuration/graph';
import { createRun, freshNonce } from '@murmuration/peer';
import { describeTable, planTraining } from '@murmuration/run';
import { InferenceSession, Tensor } from 'onnxruntime-node';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { privacyLedger } from '../packages/peer/src/privacy/ledger-folder.ts';
import { schemaOf } from '../packages/run/src/train/recipes/table-schema.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** Named like values inside the graph. */
const columns: SettingsOf<'table'>['columns'] = [
  { name: 'features', type: 'number', center: 60, scale: 20 },
  { name: 'logits', type: 'category', categories: ['Nord', 'Süd', '3', '38.9', '0410.70', 'TRUE', '0'] },
];
const wards = ['Süd', 'nord', '', 'SÜD', '3.0', '3.00', '038.90', '38,9', '410.7', '1', 'False', 'Su\u0308d'];
const ages = wards.map((_, row) => [70.5, Number.NaN, 900, -900][row] ?? 60);
const usual = { rules: {}, ages, wards };
const width = 9;

function saved(t: TestContext, content: string, name = 'site.csv'): string {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  return path;
}

async function run(model: Model, feeds: Record<string, Tensor>): Promise<InferenceSession.ReturnType> {
  const session = await InferenceSession.create(writeModel(model), { intraOpNumThreads: 1 });
  return session.run(feeds).finally(() => session.release());
}

/** The model's own output on the features of training, and the outputs of its export on raw columns. */
async function bothWays(
  t: TestContext,
  label: SettingsOf<'table'>['label'],
  { rules, ages, wards } = usual,
): Promise<{ readonly own: number[]; readonly exported: InferenceSession.ReturnType }> {
  const schema = { kind: 'table', columns, label, ...rules } as const;
  const path = saved(
    t,
    `features,logits,value\n${ages.map((age, row) => `${age},"${wards[row]}",1\n`).join('')}`,
  );
  const column = (await encodeTable([path], schema, { confirmScale: ['value'] })).columns.find(
    ({ input }) => input === 'features',
  );
  const { data } = createInput('float32', [ages.length, width]);
  for (const row of ages.keys()) await column?.read(row, data, width * row);
  const model = tableNetwork(schema, 'plain', createRandom('table'));
  const [own] = Object.values(
    await run(model, { features: new Tensor(data as Float32Array, [ages.length, width]) }),
  );
  const raw = { features: new Tensor('float32', ages), logits: new Tensor('string', wards) };
  return {
    own: Array.from(own?.data as Float32Array),
    exported: await run(withRawColumns(model, schema), raw),
  };
}

function assertClose(actual: Tensor | undefined, expected: readonly number[]): void {
  const values = actual?.data as Float32Array;
  assert.equal(values.length, expected.length);
  for (const [index, value] of expected.entries())
    assert.ok(Math.abs((values[index] as number) - value) < 1e-4, `${values} is not ${expected}`);
}

test("the export of a table's classifier gives the probabilities of training, and the class name", async (t) => {
  const classes = ['gutartig', '1'];
  const { own, exported } = await bothWays(t, { name: 'value', classes });
  const second = ages.map(
    (_, row) => 1 / (1 + Math.exp((own[2 * row] as number) - (own[2 * row + 1] as number))),
  );
  assertClose(
    exported.probabilities,
    second.flatMap((share) => [1 - share, share]),
  );
  assert.deepEqual(
    exported.value?.data,
    second.map((share) => classes[Math.round(share)]),
  );
});

test("the export of a table's regression gives the value in the label's unit", async (t) => {
  const { own, exported } = await bothWays(t, { name: 'value', center: 30, scale: 4 });
  assertClose(
    exported.value,
    own.map((value) => 30 + 4 * value),
  );
});

test('the export reads missing codes, codes as written and unknown categories as training does', async (t) => {
  const { own, exported } = await bothWays(
    t,
    { name: 'value', center: 0, scale: 1 },
    {
      rules: {
        reading: 2,
        columns: [
          { ...columns[0], missing: [99.9] },
          { ...columns[1], categories: ['-', '+', '250.1', '250.10', '038.9', 'V45', '1'] },
        ],
      },
      ages: [99.9, -999, -99, 999, 60, 60, 60, 60],
      wards: ['–', '-', '250.1', '250.10', '250.100', '38.9', 'v45', 'other'],
    },
  );
  assertClose(exported.value, own);
});

const cohortOf = (ward: string): string =>
  `age,ward,outcome\n${Array.from({ length: 30 }, (_, row) => `${40 + (row % 9)},${ward}${row % 3},${row % 2}\n`).join('')}`;
const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };

test('a schema is never inferred from data that --privacy, a policy or a budget protects', async (t) => {
  const [own, example] = [saved(t, cohortOf('secret')), saved(t, cohortOf('public'))];
  const store = temporaryFolder(t);
  const schemaWith = (options: object): Promise<unknown> =>
    schemaOf({ directory: store, data: [own], label: 'outcome', ...options });
  assert.match(JSON.stringify(await schemaWith({})), /secret1/);
  await assert.rejects(schemaWith({ privacy }), { message: /differential privacy.*--schema FILE/ });
  await assert.rejects(schemaWith({ privacy, schema: own }), { message: /differential privacy/ });
  assert.doesNotMatch(JSON.stringify(await schemaWith({ privacy, schema: example })), /secret/);

  const governed = join(store, 'governed');
  mkdirSync(governed);
  writeFileSync(join(governed, 'policy.toml'), 'privacy = "epsilon=8,unit=row"\n');
  await assert.rejects(schemaWith({ directory: governed }), { message: /policy\.toml requires/ });

  noteProtected(privacyLedger(), [own], privacy);
  await assert.rejects(schemaWith({}), { message: /site\.csv is protected/ });
  await assert.rejects(schemaWith({ data: [example], schema: own }), { message: /site\.csv is protected/ });
  assert.match(JSON.stringify(await schemaWith({ schema: example })), /public1/);
});

test('an example table must not share records or people with private data', async (t) => {
  const rowsOf = (seed: string, length: number): (string | number)[][] => {
    const random = createRandom(seed);
    return Array.from({ length }, (_, row) => [
      row + 1,
      `P${random.uint32()}`,
      random.below(90),
      random.below(9_000) / 100,
      row % 2,
    ]);
  };
  const names = ['serial', 'patient', 'age', 'dose', 'outcome'];
  const tableOf = (rows: unknown[][], from = 0): string =>
    saved(t, [names, ...rows].map((row) => row.slice(from)).join('\n'));
  const [own, others] = [rowsOf('own', 300), rowsOf('others', 60)];
  const options = { directory: temporaryFolder(t), data: [tableOf(own)], label: 'outcome' };
  const schemaWith = (schema: string, unit: string) =>
    schemaOf({ ...options, schema, privacy: { ...privacy, unit } });
  const examples = {
    copy: tableOf(own),
    'three rows': tableOf(own.slice(70, 73)),
    'an excerpt without ids': tableOf(own.slice(200, 240), 2),
    'some rows among others': tableOf([...others, ...own.slice(100, 110)]),
    'other visits': tableOf(others.map((row, at) => row.with(1, own[at][1]))),
  };
  for (const [name, example] of Object.entries(examples))
    await assert.rejects(schemaWith(example, 'patient'), /has records or people of --data/, name);
  for (const unit of ['patient', 'serial', 'row']) await schemaWith(tableOf(others), unit);
});

test('murmur data show prints a schema, by which murmur train refuses other data before it creates a run', async (t) => {
  const shown = await runMurmur('data', 'show', saved(t, cohortOf('a')), '--label', 'outcome');
  assert.match(shown.stdout, /^# 30 rows: 0 \(15\), 1 \(15\)$/m);
  assert.match(shown.stdout, /^# age +43\.5 +40 to 48 +0\.0 % +0\.0 %$/m);
  const store = join(temporaryFolder(t), 'run');
  const schema = saved(t, shown.stdout, 'schema.toml');
  const { code, stderr } = await runMurmur(
    'train',
    '--store',
    store,
    '--schema',
    schema,
    '--data',
    saved(t, cohortOf('b')),
  );
  assert.notEqual(code, 0);
  assert.match(
    stderr.replace(/\s+/g, ' '),
    /column "ward" has other values .* in 30 of 30 rows, expected .*"a0", "a1", "a2"/,
  );
  assert.ok(!existsSync(store));
});

test('describeTable gives a schema to edit despite a rare class, with a warning', async (t) => {
  const paths = [saved(t, `ward,died\n${'north,no\nsouth,no\n'.repeat(20)}north,yes\n`)];
  const table = await describeTable({ paths, label: 'died' });
  assert.deepEqual(
    [table?.schema.label, table?.refusal],
    [{ name: 'died', classes: ['no', 'yes'] }, undefined],
  );
  assert.match(String(table?.warnings), /fewer than 5 patients with "yes"/);
});

test('a run reads the columns of describeTable as they were inferred, and declared ones as format 6', async (t) => {
  const paths = [saved(t, `${cohortOf('a')}44,rare,1\n45,rarer,0\n`)];
  async function runOf(schema?: string) {
    const table = await describeTable({ paths, label: 'outcome', schema });
    const { columns, label } = JSON.parse(JSON.stringify(table?.schema));
    const data = { kind: 'table', columns, label } as const;
    const { model: graph, parameters } = prepareTraining(tableNetwork(data, 'plain', createRandom('table')), {
      loss: { kind: 'cross-entropy' },
      trains: { kind: 'all' },
    });
    const founders = [peerIdOf(new Uint8Array(32))];
    const { run } = createRun({
      name: 'table',
      nonce: freshNonce(),
      founders,
      model: { graph, parameters, data },
    });
    if (!schema) assert.throws(() => decodeRunConfig(encodeCbor({ ...run, data })), /reading/);
    return run;
  }
  assert.equal((await encodeTable(paths, (await runOf()).data)).rows, 32);
  assert.equal((await runOf(saved(t, '[columns]\nward = ["a0"]\noutcome = [0, 1]'))).protocol, 6);
});

test('a new run keeps the rows, the index and the name of a declared rare class, as does the map of 0.7.0', async (t) => {
  const data = [
    saved(t, `ward,icd\n${'north,250.1\nsouth,V45\n'.repeat(20)}north,250.10\nnorth,kuru\nsouth,typo\n`),
  ];
  const request = { directory: temporaryFolder(t), data, label: 'icd', classMap: { typo: 'kuru' } };
  async function countsOf(schema: SettingsOf<'table'>, classMap: object) {
    const [targets] = (await encodeTable(data, schema, { classMap })).columns;
    return targets.classes.map(({ name, count }) => `${name} ${count}`).join(', ');
  }
  const label = { name: 'icd', classes: ['250.1', 'rare-1', 'rare-2', 'V45'] };
  const neutral = { '250.10': 'rare-1', kuru: 'rare-2', typo: 'rare-2' };
  for (const classWeights of ['balanced', [['kuru', 9]]]) {
    const { run } = await planTraining({
      ...request,
      classes: ['250.1', '250.10', 'kuru', 'V45'],
      classWeights,
    });
    assert.equal(await countsOf(run.data, request.classMap), '250.1 20, 250.10 1, kuru 2, V45 20');
    assert.equal(await countsOf({ ...run.data, label }, neutral), '250.1 20, rare-1 1, rare-2 2, V45 20');
  }
});

test('describeTable checks a duration as training does, and keeps it in the schema', async (t) => {
  const paths = [saved(t, `${cohortOf('a').replace('age', 'days')},a0,1\n`)];
  const table = await describeTable({ paths, label: 'outcome', duration: 'days' });
  assert.match(String(table?.skipped?.first), /the duration "days" is missing/);
  assert.equal(table?.schema.columns[0]?.name, 'days');
  assert.equal(table?.schema.duration, 'days');
  await assert.rejects(describeTable({ paths, duration: 'days' }), /--label/);
});
