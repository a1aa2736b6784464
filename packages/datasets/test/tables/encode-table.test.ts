import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { createRandom, type SettingsOf } from '@murmuration/base';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { createInput } from '../../src/batches/inputs.ts';
import { markOfCopy } from '../../src/batches/rows/row-marks.ts';
import { splitByUnits } from '../../src/batches/rows/row-units.ts';
import { type EncodedTable, encodeTable, type TableOptions } from '../../src/tables/encode-table.ts';

const schema: SettingsOf<'table'> = {
  kind: 'table',
  columns: [
    { name: 'age', type: 'number', center: 60, scale: 20 },
    { name: 'cost', type: 'number', center: 1_000, scale: 1_000 },
    { name: 'share', type: 'number', center: 0.5, scale: 0.25 },
    { name: 'ward', type: 'category', categories: ['Nord', 'Süd'] },
    { name: 'smoker', type: 'category', categories: ['false', 'true'] },
  ],
  label: { name: 'outcome', classes: ['0', '1'] },
};

const clean = `patient,age,cost,share,ward,smoker,outcome
1001,70,1234.5,0.125,Süd,true,1
1001,,250.25,0.5,Nord,false,0
1002,40,,0.75,,,0
1003,55,12000,,Süd,true,1
`;

const expected = {
  targets: [1, 0, 0, 1],
  features: [
    [0.5, 0, 0.2345, 0, -1.5, 0, 0, 1, 0, 1],
    [0, 1, -0.74975, 0, 0, 0, 1, 0, 1, 0],
    [-1, 0, 0, 1, 1, 0, 0, 0, 0, 0],
    [-0.25, 0, 6, 0, 0, 1, 0, 1, 0, 1],
  ]
    .flat()
    .map(Math.fround),
};

/** By scripts/make-fixtures/table-files.py. */
const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

function saved(t: TestContext, content: string | Buffer): string {
  const path = join(temporaryFolder(t), 'site.csv');
  writeFileSync(path, content);
  return path;
}

const encoded = (t: TestContext, content: string, options?: TableOptions): Promise<EncodedTable> =>
  encodeTable([saved(t, content)], schema, options);

const tensorsOf = ({ columns, rows }: EncodedTable): Record<string, number[]> =>
  Object.fromEntries(
    columns.map(({ input, type, sample, read }) => {
      const { data } = createInput(type, [rows, ...sample]);
      for (let row = 0; row < rows; row++) void read(row, data, row * (sample[0] ?? 1));
      return [input, Array.from<number | bigint, number>(data, Number)];
    }),
  );

const german = `Kohorte 2024;;

OUTCOME;Extra;Smoker; Ward ;Share;Cost;AGE;Patient
1,0;x;TRUE;SÜD;12,5 %;1.234,50 €;70;1001
01;y;1;süd;n/a;12.000;55,0;1003
`
  .replace('01;y', '0;;FALSE;nord;0,5;250,25;NA;1001\n0;;;#N/A;75%;-;40;1002\n01;y')
  .replaceAll('\n', '\r\n');

const variants: Readonly<Record<string, string | Buffer>> = {
  'a clean file': clean,
  'a German export with a title, other order, case and columns': german,
  'UTF-16': Buffer.from(`\ufeff${german}`, 'utf16le'),
  'Windows-1252': Buffer.from(german.replace('€', '\x80'), 'latin1'),
  'thousands separators': clean.replace('1234.5', '"$1,234.50"').replace('12000', '"12,000"'),
  'tabs, compressed': gzipSync(clean.replaceAll(',', '\t')),
  'a repeated header': clean.replace('1002', `${clean.split('\n')[0]}\n1002`),
};

for (const [name, content] of Object.entries(variants))
  test(`encodeTable gives the same tensors for ${name}`, async (t) => {
    assert.deepEqual(tensorsOf(await encodeTable([saved(t, content)], schema)), expected);
  });

for (const name of ['cohort.parquet', 'report.xlsx', 'inline.xlsx'])
  test(`encodeTable gives the same tensors and privacy units for ${name}`, async (t) => {
    const table = await encodeTable([fixture(name)], schema, { unit: 'patient' });
    assert.deepEqual(tensorsOf(table), expected);
    assert.deepEqual(table.marks?.marks, (await encoded(t, clean, { unit: 'patient' })).marks?.marks);
    assert.equal(new Set(table.marks?.marks).size, 3);
  });

test('encodeTable reads the tables of a folder, each by its own header, and no other files', async (t) => {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, 'b'));
  for (const [name, content] of [
    ['a.csv', clean],
    ['b/c.CSV', german],
    ['README.md', '# Cohort'],
  ] as const)
    writeFileSync(join(folder, name), content);
  const { features } = tensorsOf(await encodeTable([folder], schema));
  assert.deepEqual(features, [...expected.features, ...expected.features]);
});

test('encodeTable does not take a formula without a value for a missing value', async () => {
  await assert.rejects(encodeTable([fixture('uncomputed.xlsx')], schema, { badRowsMax: 0 }), {
    message: /sheet "Sheet", row 2: column "age" has "=\(formula without a saved value\)"/,
  });
});

test('encodeTable names a missing column, a doubled one, and a missing privacy unit', async (t) => {
  await assert.rejects(encoded(t, clean.replace('cost', 'price')), {
    code: 'bad-data-path',
    message: /no column "cost"\. Its unused columns are "patient", "price"/,
  });
  await assert.rejects(encoded(t, clean.replace('patient', 'age')), {
    message: /two columns are named "age"/,
  });
  await assert.rejects(encoded(t, clean, { unit: 'person' }), { code: 'bad-privacy' });
});

test('encodeTable refuses many rows of an unknown category, and skips them if that is allowed', async (t) => {
  const other = clean.replaceAll('Süd', 'West');
  await assert.rejects(encoded(t, other), {
    code: 'bad-samples',
    message: /row 2 and 1 more: column "ward" has "West", .*"Nord", "Süd".*--bad-rows 50/,
  });
  const { rows, skipped } = await encoded(t, other, { badRowsMax: 0.5 });
  assert.deepEqual([rows, skipped?.count], [2, 2]);
});

test('encodeTable refuses a single unknown class unless it is mapped, and skips rows without a label', async (t) => {
  const other = clean.replace('true,1', 'true,Died');
  await assert.rejects(encoded(t, other, { badRowsMax: 1 }), {
    message: /row 2: .* no class "Died".*--map-class/,
  });
  assert.deepEqual(tensorsOf(await encoded(t, other, { classMap: { died: '1' } })), expected);
  const { rows, skipped } = await encoded(t, clean.replaceAll('true,1', 'true,'));
  assert.deepEqual([rows, skipped?.count], [2, 2]);
});

test('encodeTable lets other rows decide an ambiguous number, but never with a privacy unit', async (t) => {
  const header = 'patient;age;cost;share;ward;smoker;outcome\n';
  const [ambiguous, telling] = ['1;70;1.500;;;;1\n', '2;70;2.25;;;;1\n'];
  const costIn = async (rows: string, unit?: string): Promise<number> =>
    Math.round(
      1_000 + 1_000 * (tensorsOf(await encoded(t, header + rows, { unit })).features?.[2] as number) + 0.1,
    );
  assert.equal(await costIn(ambiguous), 1_500);
  assert.equal(await costIn(ambiguous + telling), 2);
  assert.equal(await costIn(ambiguous + telling, 'patient'), 1_500);
});

test("encodeTable keeps a row's privacy mark when other rows, the index, the notation or the schema change", async (t) => {
  const [header, ...rows] = clean.trimEnd().split('\n');
  const indexed = (some: readonly string[]): string =>
    [`,${header}`, ...some.map((row, at) => `${at},${row}`)].join('\n');
  const all = (await encoded(t, indexed(rows), { unit: 'row' })).marks?.marks;
  const fewer = saved(t, indexed(rows.slice(1)).replace('250.25', '"250,25"'));
  const other = await encodeTable([fewer], { ...schema, columns: schema.columns.slice(1) }, { unit: 'row' });
  assert.equal(new Set(all).size, 4);
  assert.deepEqual(other.marks?.marks, all?.slice(1));
});

test("encodeTable scales a regression's label, and skips a row of totals", async (t) => {
  const regression = {
    ...schema,
    columns: schema.columns.slice(1),
    label: { name: 'age', center: 60, scale: 20 },
  };
  assert.deepEqual(
    tensorsOf(await encodeTable([saved(t, `${clean}Total,165,,,,,\n`)], regression)).targets,
    [0.5, -1, -0.25],
  );
});

for (const width of [3, 5, 16])
  test(`the private split of ${width} yes/no columns is even, keeps the marks, and one row moves no other`, async (t) => {
    const random = createRandom('answers');
    const classes = ['yes', 'no'];
    const [label, ...names] = Array.from({ length: width }, (_, at) => `q${at}`);
    const columns = names.map((name) => ({ name, type: 'category', categories: classes }));
    const lines = Array.from({ length: 600 }, () =>
      [label, ...names].map(() => classes[random.below(2)]).join(),
    );
    const path = join(temporaryFolder(t), 'answers.csv');
    async function splitOf(rows: string[]) {
      writeFileSync(path, [[label, ...names], ...rows].join('\n'));
      const { marks } = await encodeTable(
        [path],
        { kind: 'table', columns, label: { name: label, classes } },
        { unit: 'row' },
      );
      const split = splitByUnits(marks, { seed: 'run', bad: new Set() });
      const groups = Map.groupBy(marks.marks, (mark) => mark);
      const stored = new Set([...groups.values()].flatMap((equal) => equal.map(markOfCopy)));
      assert.ok(split.marks.every((mark) => stored.has(mark)));
      return Array.from({ length: split.heldOut }, (_, index) => rows[split.rowOf(index)]);
    }
    const heldOut = await splitOf(lines);
    assert.ok(heldOut.length > 30 && heldOut.length < 90, `${heldOut.length}`);
    assert.ok(new Set(heldOut.map(({ length }) => length)).size > 3);
    const others = (rows: string[]): string[] => rows.filter((row) => row !== lines[0]).sort();
    assert.deepEqual(others(await splitOf(lines.slice(1))), others(heldOut));
  });
