import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import { fc } from '../../../../../test/properties.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { runsOf } from '../../../../../test/thorough.ts';
import { createInput, type Inputs } from '../../../src/batches/inputs.ts';
import type { RunData } from '../../../src/batches/samples.ts';
import { readTextData, type TextDataInit } from '../../../src/batches/text/text-samples.ts';
import { fillerTarget, type UnitData } from '../../../src/batches/unit-samples.ts';
import { french } from '../../setting.ts';

const context = 24;

async function readUnits(
  t: TestContext,
  paths: readonly string[],
  changes: Partial<TextDataInit> = {},
): Promise<RunData & { readonly units: () => UnitData }> {
  const data = await readTextData({
    paths,
    directory: temporaryFolder(t),
    splitSeed: 'run',
    tokenizer: byteTokenizer,
    context,
    batch: 2,
    ignored: undefined,
    unit: 'document',
    ...changes,
  });
  t.after(() => data.close?.());
  assert.ok(data.units);
  return data as RunData & { readonly units: () => UnitData };
}

interface Sample {
  readonly text: string;
  readonly tokens: readonly number[];
  readonly targets: readonly number[];
}

/** A sample in the second place; the first must stay as it is. */
async function sampleOf(units: UnitData, unit: number, random: () => number): Promise<Sample> {
  const inputs: Inputs = {
    tokens: createInput('int64', [2, context]),
    targets: createInput('int64', [2, context]),
  };
  await units.fill(unit, inputs, 1, random);
  const [tokens, targets] = [inputs.tokens, inputs.targets].map((input) => {
    const values = Array.from(input?.data ?? [], Number);
    assert.ok(values.slice(0, context).every((value) => value === 0));
    return values.slice(context);
  }) as [number[], number[]];
  const learned = targets.indexOf(fillerTarget);
  const end = learned < 0 ? context : learned;
  return { text: byteTokenizer.decode(tokens.slice(0, end)), tokens, targets };
}

const draws = (seed: string): (() => number) => {
  const random = createRandom(seed);
  return () => random.unit();
};

/** Texts that share no two letters in a row with another. */
const textsOf = (lengths: readonly number[]): string[] =>
  lengths.map((length, index) => `<${index}>`.repeat(length));

test('a window holds text of one unit, each token with the next one as its target, and filler behind the last', async (t) => {
  let [all, heldOut] = [0, 0];
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 60, maxLength: 90 }),
      fc.string(),
      async (lengths, seed) => {
        const folder = temporaryFolder(t);
        const texts = textsOf(lengths);
        texts.forEach((text, index) => {
          writeFileSync(join(folder, `${index}.txt`), text);
        });
        const units = (await readUnits(t, [folder])).units();
        // Each unit is held out by a draw of its own, so once in 600 cases none of 61 is.
        assert.ok(units.count > texts.length / 2 && units.count <= texts.length, `${units.count}`);
        all += texts.length;
        heldOut += texts.length - units.count;
        const seen = new Set<string>();
        for (let unit = 0; unit < units.count; unit++) {
          const { text, tokens, targets } = await sampleOf(units, unit, draws(`${seed}${unit}`));
          const [, name] = /(\d+)/.exec(text.replace(/^\d*>/, '')) ?? [];
          const whole = texts[Number(name)] as string;
          assert.ok(whole.includes(text), `${text} in ${whole}`);
          seen.add(name ?? '');
          const end = targets.indexOf(fillerTarget);
          const predicted = end < 0 ? context : end;
          assert.deepEqual(targets.slice(0, predicted - 1), tokens.slice(1, predicted));
          if (whole.length < context) {
            assert.equal(text, whole);
            assert.equal(targets[predicted - 1], byteTokenizer.end);
            assert.ok(targets.slice(predicted).every((target) => target === fillerTarget));
          }
        }
        assert.equal(seen.size, units.count);
      },
    ),
    { numRuns: runsOf(50) },
  );
  assert.ok(heldOut > 0.03 * all && heldOut < 0.2 * all, `${heldOut} of ${all}`);
});

test('one unit more or less leaves the marks, the split and the samples of all others as they are', async (t) => {
  const folder = join(temporaryFolder(t), 'texts');
  mkdirSync(folder);
  textsOf(Array.from({ length: 60 }, (_, index) => 1 + index)).forEach((text, index) => {
    writeFileSync(join(folder, `${index}.txt`), text);
  });
  const directory = temporaryFolder(t);
  const samples = async (): Promise<Map<bigint, Sample>> => {
    const units = (await readUnits(t, [folder], { directory })).units();
    const found = new Map<bigint, Sample>();
    for (let unit = 0; unit < units.count; unit++) {
      const mark = units.marks[unit] as bigint;
      found.set(mark, await sampleOf(units, unit, draws(`${mark}`)));
    }
    return found;
  };
  const before = await samples();
  const marks = [...before.keys()];
  assert.deepEqual(
    marks,
    marks.toSorted((left, right) => (left < right ? -1 : 1)),
  );
  let removed = 0;
  for (let index = 0; index < 60; index += 7) {
    const path = join(folder, `${index}.txt`);
    const text = textsOf(Array(60).fill(1 + index))[index] as string;
    rmSync(path);
    const without = await samples();
    assert.ok(without.size === before.size || without.size === before.size - 1);
    removed += before.size - without.size;
    for (const [mark, sample] of without) assert.deepEqual(sample, before.get(mark));
    writeFileSync(path, text);
    writeFileSync(join(folder, 'twice.txt'), text);
    assert.deepEqual(await samples(), before);
    rmSync(join(folder, 'twice.txt'));
  }
  assert.ok(removed > 5, `${removed}`);
});

const visits = Array.from({ length: 80 }, (_, index) => ({
  patient: index % 40,
  text: `Visit ${index} of the young José Müller`,
}));
const csvOf = (delimiter: string, lineEnd: string): string =>
  [['Patient', 'text'], ...visits.map(({ patient, text }) => [`00${patient}`, text])]
    .map((cells) => cells.join(delimiter) + lineEnd)
    .join('');

test('the same records are the same units, however a program saves them', async (t) => {
  const saved: Readonly<Record<string, string | Uint8Array>> = {
    'a.jsonl': visits.map((visit) => `${JSON.stringify(visit)}\n`).join(''),
    'a.json': JSON.stringify(visits, null, 2),
    'a.csv': Buffer.from(csvOf(',', '\n').replaceAll('é', 'e\u0301')),
    'b.csv': `\ufeff${csvOf(';', '\r\n')}`,
    'c.csv': Buffer.from(csvOf(';', '\r\n'), 'latin1'),
    'a.txt': Buffer.from(`\ufeff${csvOf('\t', '\r\n')}`, 'utf16le'),
  };
  const marksOf = async (name: string, unit: string): Promise<readonly bigint[]> => {
    const path = join(temporaryFolder(t), name);
    writeFileSync(path, saved[name] as string | Uint8Array);
    return [...(await readUnits(t, [path], { unit })).units().marks];
  };
  for (const unit of ['patient', 'row']) {
    const marks = await marksOf('a.jsonl', unit);
    assert.ok(marks.length > (unit === 'row' ? 60 : 30), `${marks.length}`);
    for (const name of Object.keys(saved)) assert.deepEqual(await marksOf(name, unit), marks, name);
  }
});

test('a patient’s records in two files are one unit, held out or trained on as a whole', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'old.csv'), csvOf(',', '\n'));
  const later = visits.map(({ patient }) => ({ patient: `${patient}`, text: `Later, patient ${patient}` }));
  writeFileSync(join(folder, 'new.jsonl'), later.map((visit) => `${JSON.stringify(visit)}\n`).join(''));
  const data = await readUnits(t, [folder], { unit: 'patient', context: 400 });
  const units = data.units();
  assert.ok(units.count > 30 && units.count < 40, `${units.count}`);
  const trained = new Set<string>();
  for (let unit = 0; unit < units.count; unit++) {
    const tokens = createInput('int64', [1, 400]);
    await units.fill(unit, { tokens }, 0, () => 0);
    const text = byteTokenizer.decode(tokens.data as BigInt64Array).replace(/\0+$/, '');
    const [, patient = ''] = /Later, patient (\d+)/.exec(text) ?? [];
    const own = visits.filter((visit) => visit.patient === Number(patient)).map((visit) => visit.text);
    const all = [`Later, patient ${patient}`, `Later, patient ${patient}`, ...own];
    assert.equal(text, all.join(''));
    trained.add(patient);
  }
  const request = { data: undefined, part: 'held-out', batch: 1, bytesMax: undefined } as const;
  const measured = await Array.fromAsync(await data.batches(request), ({ inputs }) =>
    byteTokenizer.decode(inputs.tokens?.data as BigInt64Array),
  );
  const heldOut = new Set(Array.from(measured.join('').matchAll(/patient (\d+)/g), ([, patient]) => patient));
  assert.equal(heldOut.size, 40 - trained.size);
  assert.ok([...heldOut].every((patient) => !trained.has(patient ?? '')));
});

test('unit=conversation groups by a column of that name, and counts held-out records too', async (t) => {
  const [folder, directory] = [temporaryFolder(t), temporaryFolder(t)];
  writeFileSync(join(folder, 'chats.csv'), csvOf(',', '\n').replace('Patient', 'Conversation'));
  for (const name of ['a.txt', 'copy.txt']) writeFileSync(join(folder, name), 'A text without a column.');
  for (const reading of ['first', 'from the cache']) {
    const data = await readUnits(t, [folder], { unit: 'conversation', directory });
    const counted = { records: 82, units: 41, largest: 2, isByField: true, hasLongNumbers: false };
    assert.deepEqual(data.report?.unitCount, { unit: 'conversation', ...counted }, reading);
    assert.ok(data.units().count > 30 && data.units().count < 41, reading);
  }
});

test('records keep the content hashes of 0.5.0, by which its budgets are found', async (t) => {
  const path = join(temporaryFolder(t), 'visits.csv');
  writeFileSync(path, csvOf(',', '\n').replace(/^00/gm, 'P-'));
  const markOf = (text: string): bigint => hash('sha256', text, 'buffer').readBigUInt64LE();
  const released = new Set(visits.map(({ text }) => markOf(text.replaceAll(' ', ''))));
  const { contents } = (await readUnits(t, [path], { unit: 'patient' })).units();
  assert.ok(contents.length > 60 && contents.every((mark) => released.has(mark)));
  writeFileSync(path, csvOf(',', '\n'));
  const plain = new Set(visits.map(({ patient }) => markOf(`patient=${patient}`)));
  assert.ok((await readUnits(t, [path], { unit: 'patient' })).units().marks.every((mark) => plain.has(mark)));
});

test('text of which nothing says whose it is ends the reading, with the file and its fields', async (t) => {
  const path = join(temporaryFolder(t), 'visits.csv');
  writeFileSync(path, csvOf(',', '\n'));
  await assert.rejects(readUnits(t, [path], { unit: 'person' }), {
    name: 'EngineError',
    code: 'bad-privacy',
    message: `Cannot use ${path}: no field "person"; there are: Patient, text`,
  });
  await assert.rejects(readUnits(t, [french], { unit: 'person' }), /text files have no field "person"/);
  await assert.rejects(readUnits(t, [french]), {
    code: 'too-little-text',
    message: /too few privacy units: [01] for training and [01] for /,
  });
});
