import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom, formatFor } from '@murmuration/base';
import { zipSync } from 'fflate';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { formatSchema, readSchema } from '../../src/tables/declared-schema.ts';
import { encodeTable } from '../../src/tables/encode-table.ts';
import { inferSchema } from '../../src/tables/infer-schema.ts';
import { tableReader } from '../../src/tables/table-samples.ts';

function saved(t, content, name = 'site.csv') {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  return [path];
}

const cycle =
  (...cells) =>
  (row) =>
    cells[row % cells.length];
const draw = (seed, row, below) => createRandom(`${seed} ${row}`).below(below);
const died = (row) => (draw('died', row, 3) ? 'no' : 'yes');
const lab = (row) => (50 + draw('lab', row, 100)) / 100;
const patient = (row) => Math.floor(row / 6);

const gridOf = (columns, length = 180) => [
  Object.keys(columns),
  ...Array.from({ length }, (_, row) => Object.values(columns).map((cell) => cell(row))),
];
const csv = (t, columns, length) =>
  saved(t, gridOf({ ...columns, died: columns.died ?? died }, length).join('\n'));
const inferred = (paths) => inferSchema(paths, { label: 'died' });
const runOf = async (paths) => ({ kind: 'table', reading: 2, ...(await inferred(paths)) });
const earlier = {
  kind: 'table',
  columns: [{ name: 'lab', type: 'number', center: 1, scale: 0.3 }],
  label: { name: 'died', classes: ['no', 'yes'] },
};
const declared = { ...earlier, reading: 2 };
const confirmScale = ['lab', 'days'];
const warningsOf = async (...given) => (await encodeTable(...given)).warnings.join('\n');

/** How many rows of each patient are held out. */
async function heldOutOf(t, identifiers, schema) {
  const paths = csv(t, { ...identifiers, lab: (row) => patient(row) / 20 });
  const data = await tableReader.read({ paths, splitSeed: 'run', batch: 1 }, schema);
  const sizesIn = async (files) => {
    const batches = await Array.fromAsync(await data.batches({ data: files, part: 'held-out', batch: 1 }));
    return Map.groupBy(batches, ({ inputs }) => inputs.features.data[0]);
  };
  const own = await sizesIn(undefined);
  assert.deepEqual(await sizesIn(paths), own);
  return { ...data.samples, sizes: Array.from(own.values(), ({ length }) => length) };
}

test('a site finds its patient column, and holds out whole patients', async (t) => {
  for (const [column, cell, named] of [
    ['PatientID', patient],
    ['hosp_no', (row) => 70_000 + patient(row)],
    ['Kennung', (row) => `K-${100 + patient(row)}`],
    ['hosp_no', (row) => (patient(row) ? `${70_000 + patient(row)}.0` : 'emergency')],
    ['chick', patient, { patient: 'Chick' }],
    ['mrn', patient, { patient: 'chick' }],
  ]) {
    const identifiers = { id: (row) => row, site_id: (row) => row % 12, [column]: cell };
    const { sizes, patients } = await heldOutOf(t, identifiers, { ...declared, ...named });
    assert.deepEqual([sizes, patients], [[6, 6, 6], { column, count: 30 }]);
  }
});

test('a split by row is warned of in an earlier run, with unit=row, and without the patient column', async (t) => {
  const { sizes, warnings } = await heldOutOf(t, { patient }, earlier);
  assert.deepEqual(sizes, (await heldOutOf(t, {}, earlier)).sizes);
  assert.match(warnings.join(), /"patient" repeats.*A new run/);
  assert.match(await warningsOf(csv(t, { patient, lab }), declared, { unit: 'row' }), /unit=patient/);
  assert.equal(await warningsOf(csv(t, { patient, lab }), declared, { unit: 'patient' }), '');
  assert.match(await warningsOf(csv(t, { lab }), { ...declared, patient: 'mrn' }), /"mrn" is missing/);
});

test('inferSchema publishes nothing of fewer than five patients, however many rows they have', async (t) => {
  const ofFour = (rare, usual) => (row) => (patient(row) < 4 ? rare : usual);
  const wer = (row) => `Erika Muster${'n'.repeat(patient(row))}`;
  const columns = { wer, finding: ofFour('kuru', 'flu'), titer: ofFour(640, ''), dose: ofFour(7_000, 0) };
  for (const identifier of [{ patient }, {}])
    assert.deepEqual((await inferred(csv(t, { ...identifier, ...columns }))).columns, [
      { name: 'finding', type: 'category', categories: ['flu'] },
      { name: 'dose', type: 'number', center: 0, scale: 1 },
    ]);
  await assert.rejects(
    inferred(csv(t, { patient, died: columns.finding })),
    /fewer than 5 patients with "kuru".*--classes/,
  );
});

test('inferSchema gives clinical columns their types, or the true reason', async (t) => {
  const long = 'in bed for more than half of the day';
  for (const [name, cell, expected] of [
    ['platelets', (row) => 150_000 + ((row * 77_773) % 250_000), 'number'],
    ['NO', lab, 'number'],
    ['case', cycle(0, 1), 'number'],
    ['visit_no', cycle(1, 2, 3), 'number'],
    ['crp', (row) => cycle('<0.5', 'not done', lab(row))(row), 'number'],
    ['band', cycle('<50', '>=50'), ['<50', '>=50']],
    ['x', cycle('038.9', '38.9', '250.0', '250.00'), ['038.9', '38.9', '250.0', '250.00']],
    ['icd9', cycle(410, 428), ['410', '428']],
    ['er', cycle('+', '–', '-', ''), ['-', '+']],
    ['sex', cycle('f', 'm', '-'), ['f', 'm']],
    ['ecog', cycle('active', long), ['active', long]],
    ['bp', (row) => `${90 + row}/80`, 'two numbers in a cell; split it into two columns'],
    ['mother_last_name', cycle('Smith', 'Jones'), 'identifier'],
  ]) {
    const { columns, leftOut } = await inferred(csv(t, { [name]: cell }));
    assert.deepEqual(columns[0]?.categories ?? columns[0]?.type ?? leftOut[0].reason, expected, name);
  }
});

test('classes neither merge nor vanish', async (t) => {
  for (const classes of [['1.1', '1.10', '1.2', '1.20'], ['-', '+', '++'], [...'0123456789']]) {
    const paths = csv(t, { lab, died: cycle(...classes) });
    const { columns } = await encodeTable(paths, await runOf(paths));
    assert.deepEqual(
      columns[0].classes,
      classes.map((name, number) => ({ name, number, count: 180 / classes.length })),
    );
  }
});

test('counts and skewed positive labels are nonnegative, also in a printed schema', async (t) => {
  for (const [cell, nonnegative] of [
    [(row) => Math.floor(-2 * Math.log((row + 1) / 180)), true],
    [(row) => (row % 20 ? 100 ** lab(row) : -999), true],
    [(row) => 100 ** lab(row) - 50, undefined],
  ]) {
    const schema = await inferred(csv(t, { patient, lab, died: cell }));
    assert.deepEqual([schema.label.classes, schema.label.nonnegative], [undefined, nonnegative]);
    assert.deepEqual(await readSchema(saved(t, formatSchema(schema))[0], {}), { ...schema, leftOut: [] });
  }
});

test('scaling ignores missing codes and typos, and keeps a real tail', async (t) => {
  const columnOf = async (cell) => (await inferred(csv(t, { lab: cell }))).columns[0];
  for (const code of [-999, -1, 999])
    assert.deepEqual(await columnOf((row) => (row % 5 ? lab(row) : code)), {
      ...earlier.columns[0],
      missing: [code],
    });
  assert.deepEqual(await columnOf((row) => (row % 60 ? lab(row) : 120)), earlier.columns[0]);
  assert.equal((await columnOf(cycle(95, 96, 97, 98, 99))).missing, undefined);
  for (const every of [10, 30]) {
    const { center, scale } = await columnOf((row) => lab(row) * (row % every ? 1 : 6));
    assert.ok(center + 6 * scale > 6, `${scale}`);
  }
});

test('odd cells keep their rows in a new run, and are read as before in an earlier one', async (t) => {
  const paths = csv(t, { lab: cycle(1, '<0.5', '≥ 9', -999, 'hemolyzed', '') });
  for (const unit of [undefined, 'row']) {
    const { rows, summaries, warnings } = await encodeTable(paths, declared, { unit, confirmScale });
    const numbers = {
      median: 1,
      lowerQuartile: 0.5,
      upperQuartile: 9,
      min: 0.5,
      max: 9,
      clippedShare: 1 / 6,
    };
    assert.deepEqual([rows, summaries], [180, [{ name: 'lab', missingShare: 0.5, numbers }]]);
    assert.match(warnings.join(), /"hemolyzed" in 30 of.*"-999" in 30 of.*in 60 of 180 rows: censored/);
  }
  const { rows, summaries } = await encodeTable(paths, earlier, { badRowsMax: 1, confirmScale });
  assert.deepEqual([rows, summaries[0].numbers.min], [90, -999]);
});

test('a column without any known category is refused with a remedy that keeps its rows', async (t) => {
  const schema = await runOf(csv(t, { sex: cycle('F', 'M') }));
  assert.match(await warningsOf(csv(t, { sex: cycle('F', 'X') }), schema), /"X" in 90 of 180 rows/);
  const paths = csv(t, { sex: cycle('female', 'male') });
  await assert.rejects(encodeTable(paths, schema), /"female", "male".*--bad-rows 100/);
  for (const options of [{ badRowsMax: 1 }, { unit: 'row' }, { isTestSet: true }])
    assert.equal((await encodeTable(paths, schema, options)).rows, 180);
});

test('a column without a valid cell is accepted within --bad-rows', async (t) => {
  const paths = csv(t, { lab: (row) => (row < 20 ? 'pending' : '') }, 2_000);
  assert.match(await warningsOf(paths, declared), /"pending"/);
  await assert.rejects(encodeTable(paths, declared, { badRowsMax: 0.005 }), /"pending"/);
});

test('rare categories of many columns make one warning', async (t) => {
  const cell = (row) => (row ? 'usual' : 'rare');
  const paths = csv(t, { a: cell, b: cell, c: cell, d: cell });
  assert.match(await warningsOf(paths, await runOf(paths)), /^The columns "a", "b", "c", "d" .*$/);
});

test('larger and smaller units are refused, also with privacy, and a sicker site is not', async (t) => {
  for (const cell of [lab, (row) => 50 ** lab(row)]) {
    const schema = await runOf(csv(t, { lab: cell }));
    for (const factor of [88, 10, 0.1, 1.4, 0.7]) {
      const paths = csv(t, { lab: (row) => factor * cell(row) });
      for (const unit of [undefined, 'row']) {
        const read = encodeTable(paths, schema, { unit });
        await (factor > 2 || factor < 0.5 ? assert.rejects(read, /another unit/) : read);
      }
      await encodeTable(paths, schema, { confirmScale });
    }
  }
});

test('a column that gives the label away is warned of', async (t) => {
  const byLabel = (yes, no) => (row) => (died(row) === 'yes' ? yes : no)(row);
  const paths = csv(t, {
    cause: byLabel(cycle('heart', 'lung'), cycle('')),
    score: byLabel((row) => 2 + lab(row), lab),
    futime: lab,
    marker: byLabel((row) => 0.5 + lab(row), lab),
  });
  assert.match(
    await warningsOf(paths, await runOf(paths)),
    /^.*"cause".*missing.*\n.*"score" nearly.*\n.*"futime".*follow-up.*$/,
  );
});

/** `edit` changes the XML of each sheet. Style 1 is a duration. */
function workbook(t, sheets, edit = (xml) => xml) {
  const each = (item) => Object.keys(sheets).map(item).join('');
  const cellOf = (cell) => `<c${typeof cell === 'number' ? '' : ' t="str"'}><v>${cell}</v></c>`;
  const xmlOf = (grid) => edit(grid.map((row) => `<row>${row.map(cellOf).join('')}</row>`).join(''));
  const files = [
    ['workbook.xml', `<sheets>${each((name) => `<sheet name="${name}" r:id="${name}"/>`)}</sheets>`],
    [
      '_rels/workbook.xml.rels',
      `<Relationships>${each((name) => `<Relationship Id="${name}" Target="${name}"/>`)}</Relationships>`,
    ],
    ['styles.xml', '<cellXfs><xf numFmtId="0"/><xf numFmtId="46"/></cellXfs>'],
    ...Object.entries(sheets).map(([name, grid]) => [name, `<worksheet>${xmlOf(grid)}</worksheet>`]),
  ];
  return saved(
    t,
    zipSync(Object.fromEntries(files.map(([name, xml]) => [`xl/${name}`, Buffer.from(xml)]))),
    'site.xlsx',
  );
}

test('a series of sheets is read, without the codebook, a copy and rows of units', async (t) => {
  const grid = gridOf({ lab, died, site: cycle('north') }, 40);
  const paths = workbook(t, {
    Codebook: [
      ['variable', 'meaning'],
      ['died', 'in hospital'],
      ['lab', 'mg/dL'],
    ],
    Y2023: grid,
    Y2024: grid.toSpliced(1, 0, ['mg/dL', 'yes/no', 'north']),
    Copy: grid,
  });
  assert.deepEqual((await inferred(paths)).label, declared.label);
  for (const unit of [undefined, 'row'])
    assert.equal((await encodeTable(paths, declared, { unit })).rows, 80);
  assert.match(await warningsOf(paths, declared), /not "Copy".*row 2 is skipped/s);
  assert.match(await warningsOf(paths, earlier), /"Y2023" is read, and not "Y2024", "Copy"/);
});

test('merged cells are filled and durations are hours, without changing privacy marks', async (t) => {
  const grid = gridOf(
    { ward: (row) => ({ 0: 'east', 20: 'west' })[row] ?? '', stay: cycle(2, 3), ratio: cycle(7), lab, died },
    40,
  );
  const paths = workbook(t, { Data: grid }, (xml) =>
    `${xml}<mergeCell ref="A2:A21"/><mergeCell ref="A22:A31"/>`
      .replace(/<c>(?=<v>[23]<)/g, '<c s="1">')
      .replaceAll('<v>7</v>', '<f>B2</f>')
      .replace('</row><row>', '</row><row hidden="1">'),
  );
  const schema = await runOf(paths);
  const {
    summaries: [ward, stay],
    warnings,
    marks,
  } = await encodeTable(paths, schema, { unit: 'row' });
  assert.deepEqual([ward.categories.map(({ count }) => count), stay.numbers.max], [[20, 10], 72]);
  assert.match(schema.leftOut[0].reason, /formulas without saved values/);
  assert.match(warnings.join(), /hidden rows/);
  assert.deepEqual(marks.marks, (await encodeTable(paths, earlier, { unit: 'row' })).marks.marks);
});

test('formatFor gives format 7 to each table setting that format 6 lacks', () => {
  const number = { name: 'days', center: 1, scale: 1 };
  for (const setting of [
    { patient: 'mrn' },
    { columns: [{ ...number, type: 'number', missing: [9] }] },
    { label: { ...number, missing: [9] } },
    { label: { ...number, nonnegative: true } },
    { survival: { duration: number, times: [1], horizon: 1 } },
  ])
    assert.equal(formatFor({ data: { ...earlier, ...setting } }), 7);
});

test('readSchema keeps the rare values of a made-up example, and not those of a cohort', async (t) => {
  const columns = { lab, ward: (row) => (row ? 'north' : 'burns'), died: cycle('no', 'yes') };
  const read = (rows) => readSchema(csv(t, columns, rows)[0], { label: 'died' });
  assert.deepEqual((await read(4)).columns[1].categories, ['burns', 'north']);
  assert.deepEqual((await read(31)).columns[1].categories, ['north']);
  await assert.rejects(inferred(csv(t, columns, 4)), /fewer than 5 patients/);
});

test('a site is warned of a clipped and an empty column, and refused a recoded one', async (t) => {
  const warned = (cell, center = 1) =>
    warningsOf(csv(t, { lab: cell }), { ...declared, columns: [{ ...declared.columns[0], center }] });
  assert.match(await warned((row) => (row < 9 ? 3 : lab(row))), /clipped in 9 of 180 rows.*declare a range/);
  assert.match(await warned(cycle('')), /No row has a value for "lab"/);
  await assert.rejects(warned(cycle(1, 1, 2), 0.1), /coded 1\/2/);
  await assert.rejects(warned(cycle(0, 1), 1.1), /coded 0\/1/);
  assert.equal(await warned(cycle(0, 1), 0.1), '');
  assert.equal(await warned(cycle(1, 1, 2)), '');
});

test('survival needs one row for each patient, and the follow-up of the censored', async (t) => {
  const schema = { ...declared, survival: { duration: { name: 'days', center: 1, scale: 0.3 } } };
  const visits = csv(t, { patient, lab, days: lab });
  const repeated = /30 patients in 180 rows.*Keep one row/;
  for (const options of [{}, { unit: 'patient' }])
    await assert.rejects(encodeTable(visits, schema, options), repeated);
  assert.match(await warningsOf(visits, schema, { isTestSet: true }), repeated);
  assert.match(await warningsOf(visits, await runOf(visits)), /train --duration "days"/);
  const blank = (count) =>
    csv(t, { lab, days: (row) => (row < count ? '' : 1), died: (row) => (row < 9 ? 'no' : 'yes') });
  await assert.rejects(encodeTable(blank(9), schema), /9 of 9 censored rows.*follow-up time/);
  assert.match(await warningsOf(blank(9), schema, { unit: 'row' }), /9 of 9 censored rows/);
  assert.match((await encodeTable(blank(1), schema)).skipped.first, /the duration "days" is missing/);
});

const survivalOf = (classes) => ({
  ...declared,
  label: { name: 'died', classes },
  survival: { duration: { name: 'days', center: 1, scale: 0.3 } },
});

test('shifted event codes are refused with both mappings, and one alone draws a warning', async (t) => {
  for (const [classes, codes, advice, half, rest, warning] of [
    [['0', '1'], [1, 2], /1=0 --map-class 2=1/, { 2: '1' }, { 1: '0' }, /nobody is censored/],
    [['1', '2'], [0, 1], /0=1 --map-class 1=2/, { 0: '1' }, { 1: '2' }, /nobody has the event/],
  ]) {
    const [paths, schema] = [csv(t, { lab, days: lab, died: cycle(...codes) }), survivalOf(classes)];
    await assert.rejects(encodeTable(paths, schema), advice);
    assert.match(await warningsOf(paths, schema, { classMap: half }), warning);
    assert.match(
      await warningsOf(paths, { ...schema, survival: undefined }, { classMap: half }),
      /"1" in all 180 rows\./,
    );
    assert.equal(await warningsOf(paths, schema, { classMap: { ...half, ...rest } }), '');
    await assert.rejects(
      encodeTable(csv(t, { lab, days: lab, died: cycle(1, 9) }), schema),
      /LABEL=CLASS\.$/,
    );
  }
});

test('dates as durations draw a warning, and long durations do not', async (t) => {
  const warned = (days) => warningsOf(csv(t, { lab, days }), survivalOf(['no', 'yes']), { confirmScale });
  for (const days of [
    cycle(44_001, 44_362),
    cycle(15_000, 19_000),
    cycle(2009, 2021),
    cycle(1.6e9, 1.7e9),
    (row) => row || 44_001,
  ])
    assert.match(await warned(days), /may contain dates/);
  for (const days of [(row) => 250 * row, (row) => (row ? 3_650 : 40), cycle(300, 365)])
    assert.doesNotMatch(await warned(days), /dates/);
});
