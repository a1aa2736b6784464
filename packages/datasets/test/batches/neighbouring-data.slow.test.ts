/** Two data sets that differ in one unit give all other units the same marks, the same split and the same samples. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import sharp from 'sharp';
import { bytesOf, npyFile } from '../../../../test/npy-files.ts';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { createInput } from '../../src/batches/inputs.ts';
import type { SampleFiles } from '../../src/batches/reader.ts';
import { arrayReader } from '../../src/batches/rows/array-samples.ts';
import type { RunData } from '../../src/batches/samples.ts';
import { readTextData } from '../../src/batches/text/text-samples.ts';
import { withoutText } from '../setting.ts';

/** Three samples of each unit that is trained on, by its mark. A unit that is absent here is held out. */
async function samplesOf(data: RunData): Promise<ReadonlyMap<bigint, string>> {
  const units = data.units?.();
  assert.ok(units && data.sampleShapes);
  const found = new Map<bigint, string>();
  for (const [unit, mark] of units.marks.entries()) {
    const random = createRandom(`${mark}`);
    const samples: string[] = [];
    while (samples.length < 3) {
      const inputs = Object.fromEntries(
        Object.entries(data.sampleShapes).map(([name, shape]) => [
          name,
          createInput(name === 'x' ? 'float32' : 'int64', [1, ...shape]),
        ]),
      );
      try {
        await units.fill(unit, inputs, 0, () => random.unit());
        samples.push(
          Object.values(inputs)
            .map((input) => input.data.join())
            .join(' '),
        );
      } catch (error) {
        assert.equal((error as { readonly code?: string }).code, 'bad-samples');
        samples.push('none');
      }
    }
    found.set(mark, samples.join('\n'));
  }
  data.close?.();
  return found;
}

/** The records of one more unit, and where they go among the others. */
interface Added<Row> {
  readonly rows: readonly Row[];
  readonly places: readonly number[];
}

const added = <Row>(row: fc.Arbitrary<Row>, maxLength: number): fc.Arbitrary<Added<Row>> =>
  fc.record({
    // The first 100 records are those that readers look at.
    rows: fc.oneof(
      fc.array(row, { minLength: 1, maxLength }),
      row.map((one) => Array(maxLength).fill(one)),
    ),
    places: fc.oneof(fc.constant([0]), fc.array(fc.nat(), { minLength: 1 })),
  });

async function checkNeighbours<Row>(
  others: readonly Row[],
  more: fc.Arbitrary<Added<Row>>,
  read: (rows: readonly Row[]) => Promise<RunData>,
  numRuns = runsOf(100),
): Promise<void> {
  const before = await samplesOf(await read(others));
  assert.ok(new Set(before.values()).size > 10);
  await fc.assert(
    fc.property(more, async ({ rows, places }) => {
      const all = [...others];
      for (const [index, row] of rows.entries())
        all.splice((places[index % places.length] as number) % (all.length + 1), 0, row);
      const after = await samplesOf(await read(all));
      assert.deepEqual(new Map([...after].filter(([mark]) => before.has(mark))), before);
      assert.ok(after.size <= before.size + 1);
    }),
    { numRuns },
  );
}

type Fields = Readonly<Record<string, unknown>>;

const times = <Row>(length: number, row: (index: number) => Row): Row[] =>
  Array.from({ length }, (_, index) => row(index));
const chat = (answer: string): readonly Fields[] => [
  { role: 'user', content: 'And?' },
  { role: 'assistant', content: answer },
];
const noteOf = (index: number): string =>
  `Visit ${index % 50}, café, no fever, ${'sleeps well '.repeat(index % 5)}`;
const anyText = fc.oneof(
  fc.nat(60).map(noteOf),
  fc
    .array(fc.constantFrom('text', 'Привет', '12', ' ', '"', ';', ',', '\t', '|', '\n', '?', 'patient'), {
      maxLength: 30,
    })
    .map((parts) => parts.join('')),
);

const jsonLines = (rows: readonly Fields[]): string => rows.map((row) => `${JSON.stringify(row)}\n`).join('');
const cell = (value: unknown): string =>
  /[;"\n]/.test(`${value}`) ? `"${`${value}`.replaceAll('"', '""')}"` : `${value}`;
const writers = {
  'a.jsonl': jsonLines,
  'a.json': (rows: readonly Fields[]) => JSON.stringify(rows),
  'a.csv': (rows: readonly Fields[]) =>
    `patient;text\n${rows.map(({ patient, text = '', more }) => `${[patient, text, ...(more ? [more] : [])].map(cell).join(';')}\n`).join('')}`,
};

function textReader(
  t: TestContext,
  name: keyof typeof writers,
  unit: string,
  field?: string,
): (rows: readonly Fields[]) => Promise<RunData> {
  return (rows) => {
    const directory = temporaryFolder(t);
    const paths = [join(directory, name)];
    writeFileSync(join(directory, name), writers[name](rows));
    return readTextData({
      paths,
      directory,
      unit,
      field,
      splitSeed: 'run',
      tokenizer: byteTokenizer,
      context: 64,
      batch: 1,
      ignored: -100,
    });
  };
}

/** Anything that could make a reader choose another field, scale or delimiter, or give up the file. */
const anyRecord: fc.Arbitrary<Fields> = fc.record(
  {
    text: fc.oneof(anyText, fc.constant(null)),
    content: anyText,
    more: anyText,
    messages: fc.oneof(anyText.map(chat), fc.constant([{ role: 'unknown' }])),
    role: fc.constantFrom('user', { toString: 1 }),
    rating: fc.constantFrom(1, 5, 10, 100),
    chosen: anyText,
  },
  { requiredKeys: [] },
);
const ofPatient = anyRecord.map((record) => ({ patient: 'new', ...record }));
const notes = times(60, (index) => ({ patient: index % 25, text: noteOf(index) }));

for (const name of ['a.jsonl', 'a.json', 'a.csv'] as const)
  test(`one more patient in ${name} changes nothing for the others`, async (t) => {
    await checkNeighbours<Fields>(notes, added(ofPatient, 120), textReader(t, name, 'patient'));
  });

test('a first record with a role does not make a list of patients one conversation', async (t) => {
  const first = fc.constant({ rows: [{ patient: 'new', role: 'user' }], places: [0] });
  await checkNeighbours<Fields>(notes, first, textReader(t, 'a.json', 'patient'), 1);
});

test('one more patient changes nothing for the others, with --field', async (t) => {
  await checkNeighbours<Fields>(notes, added(ofPatient, 120), textReader(t, 'a.jsonl', 'patient', 'text'));
});

test('one more document changes nothing for the others', async (t) => {
  const documents = notes.map(({ text }) => ({ text }));
  await checkNeighbours<Fields>(documents, added(anyRecord, 1), textReader(t, 'a.jsonl', 'document'));
});

test('one more conversation changes nothing for the others, with or without a field of that name', async (t) => {
  const chats = times(50, (index) => ({
    ...(index % 2 && { conversation: index % 20 }),
    messages: chat(`Yes, ${index}.`),
    rating: index % 6,
  }));
  const more = fc.oneof(
    added(anyRecord, 1),
    added(
      anyRecord.map((record) => ({ conversation: 'new', ...record })),
      120,
    ),
  );
  await checkNeighbours<Fields>(chats, more, textReader(t, 'a.jsonl', 'conversation'));
});

interface Row {
  readonly patient: number;
  readonly value: number;
  readonly label: number;
}

const rows = times(
  60,
  (index): Row => ({
    patient: index % 25,
    value: index % 7 === 0 ? Number.NaN : index % 40,
    label: index % 2,
  }),
);
const anyRow: fc.Arbitrary<Row> = fc.record({
  patient: fc.constant(99),
  value: fc.oneof(fc.nat(255), fc.constant(Number.NaN)),
  label: fc.nat(1),
});

const readRows = (
  t: TestContext,
  folder: string,
  more: Pick<SampleFiles, 'inputs' | 'rules' | 'unit'>,
): Promise<RunData> =>
  arrayReader.read({
    ...withoutText,
    paths: [folder],
    splitSeed: 'run',
    batch: 1,
    directory: temporaryFolder(t),
    ...more,
  });

for (const [unit, rowsMax] of [
  ['patient', 80],
  ['row', 1],
] as const)
  test(`one more ${unit} in arrays changes nothing for the others`, async (t) => {
    await checkNeighbours(rows, added(anyRow, rowsMax), (all) => {
      const folder = temporaryFolder(t);
      const write = (name: string, type: string, values: Float32Array | BigInt64Array): void =>
        writeFileSync(join(folder, name), npyFile(type, [all.length], bytesOf(values)));
      write(
        'x.npy',
        '<f4',
        Float32Array.from(all, ({ value }) => value),
      );
      write(
        'y.npy',
        '<i8',
        BigInt64Array.from(all, ({ label }) => BigInt(label)),
      );
      write(
        'patient.npy',
        '<i8',
        BigInt64Array.from(all, ({ patient }) => BigInt(patient)),
      );
      const firstWrong = (values: ArrayLike<number | bigint>, start: number, end: number): number =>
        times(end - start, (index) => start + index).find((at) => Number.isNaN(values[at])) ?? -1;
      return readRows(t, folder, {
        unit,
        inputs: [
          { name: 'x', type: 'float32', shape: ['n'] },
          { name: 'y', type: 'int64', shape: ['n'] },
        ],
        rules: new Map([['x', { expected: 'finite values', firstWrong }]]),
      });
    });
  });

const classifier = (classes: number): Pick<SampleFiles, 'inputs' | 'rules'> => ({
  inputs: [
    { name: 'x', type: 'float32', shape: ['n', 1, 2, 2] },
    { name: 'y', type: 'int64', shape: ['n'] },
  ],
  rules: new Map([['y', { expected: 'classes', classes, firstWrong: () => -1 }]]),
});

const greyImage = (grey: number): Promise<Buffer> =>
  sharp({ create: { width: 2, height: 2, channels: 3, background: { r: grey, g: grey, b: grey } } })
    .png()
    .toBuffer();

for (const [unit, rowsMax] of [
  ['patient', 30],
  ['row', 1],
] as const)
  test(`one more ${unit} among images changes nothing for the others`, async (t) => {
    const folder = temporaryFolder(t);
    for (let grey = 0; grey < 40; grey++)
      writeFileSync(join(folder, `scan${grey}.png`), await greyImage(grey));
    // Rows without a value name a file that is missing.
    await checkNeighbours(
      rows.slice(0, 30),
      added(
        anyRow.map((row) => ({ ...row, value: 30 + (row.value % 10) })),
        rowsMax,
      ),
      (all) => {
        const table = all.map(({ patient, value, label }) => `scan${value}.png,${label},${patient}\n`);
        writeFileSync(join(folder, 'labels.csv'), `file,label,patient\n${table.join('')}`);
        return readRows(t, folder, { ...classifier(2), unit });
      },
    );
  });

test('one more image changes no other unit where only some files are checked at the start', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'scan.png'), await greyImage(0));
  // Of more than 5,000 files, only every second one is checked.
  const table = times(5_100, (index) =>
    index < 40 ? `missing.png,0,${index}` : `scan.png,1,${40 + (index % 20)}`,
  );
  const marksOf = async (lines: readonly string[]): Promise<ReadonlySet<bigint>> => {
    writeFileSync(join(folder, 'labels.csv'), ['file,label,patient', ...lines].join('\n'));
    return new Set((await readRows(t, folder, { ...classifier(2), unit: 'patient' })).units?.().marks);
  };
  const [before, after] = [await marksOf(table), await marksOf(['scan.png,0,new', ...table])];
  assert.ok([...before].every((mark) => after.has(mark)) && after.size <= before.size + 1);
});

test('one image whose class has a name cannot renumber classes that are numbers', async (t) => {
  const folder = temporaryFolder(t);
  for (const [grey, name] of [...times(40, (index) => `${2 * (index % 2)}`), 'rare'].entries()) {
    mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(join(folder, name, `${grey}.png`), await greyImage(grey));
  }
  await assert.rejects(
    readRows(t, folder, { ...classifier(3), unit: 'row' }),
    /some are numbers and some are names.*classes\.txt/,
  );
});
