import assert from 'node:assert/strict';
import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { runsOf } from '../../../../test/thorough.ts';
import type { TextTaker } from '../../../documents/src/text-taker.ts';
import type { UnitCorpus, UnitCorpusInit } from '../../src/corpus/corpus.ts';
import { createUnitCorpus, recallUnitCorpus } from '../../src/corpus/create-unit-corpus.ts';
import { takeUnits } from '../../src/corpus/take-units.ts';
import { TokenStore } from '../../src/corpus/token-store.ts';
import { type UnitColumn, unitColumns } from '../../src/corpus/unit-texts.ts';
import { withoutStale } from '../../src/corpus/without-stale.ts';
import { unitFormatVersion } from '../../src/defaults.ts';
import { corpusOf, readInto, seed, type TestFile, textOf, tokensOf } from './setting.ts';

/** 300 short texts in three files. */
const files: readonly TestFile[] = ['a', 'b', 'c'].map((path) => ({
  path,
  texts: Array.from({ length: 100 }, (_, index) => textOf(path, 1 + (index % 4), 10 * index)),
}));

async function unitsOf(
  t: TestContext,
  directory: string,
  given: readonly TestFile[] = files,
  changes: Partial<UnitCorpusInit> = {},
): Promise<UnitCorpus<string[]>> {
  const corpus = await createUnitCorpus({ directory, seed, tokenizer: byteTokenizer, ...changes }, (taker) =>
    readInto(taker, given),
  );
  t.after(() => corpus.close());
  return corpus;
}

/** The text of each unit by its mark. */
function textsByMark({
  units: { marks, begins },
  training,
}: UnitCorpus<unknown>): ReadonlyMap<bigint, string> {
  const tokens = tokensOf(training);
  return new Map(
    Array.from(marks, (mark, unit) => {
      const text = byteTokenizer.decode(tokens.slice(begins[unit], begins[unit + 1]));
      return [mark, text];
    }),
  );
}

test('createUnitCorpus puts each text on one side as a whole, by itself alone', async (t) => {
  const whole = textsByMark(await unitsOf(t, temporaryFolder(t)));
  const all = new Set(files.flatMap(({ texts }) => texts));
  assert.ok(whole.size > 250 && whole.size < 290, `${whole.size}`);
  for (const text of whole.values()) assert.ok(all.delete(text));
  const { heldOut } = await unitsOf(t, temporaryFolder(t));
  const measured = byteTokenizer.decode(tokensOf(heldOut));
  assert.equal(heldOut.bytes, Buffer.byteLength(measured));
  assert.equal(measured.length, [...all].join('').length);
  for (const text of all) assert.ok(measured.includes(text));

  const [a, b, c] = files as [TestFile, TestFile, TestFile];
  const others = { ...b, texts: [...c.texts.slice(0, 50), ...b.texts] };
  const some = textsByMark(await unitsOf(t, temporaryFolder(t), [others, a]));
  const kept = new Set([...a.texts, ...others.texts]);
  assert.deepEqual(some, new Map([...whole].filter(([, text]) => kept.has(text))));
  assert.notDeepEqual(textsByMark(await unitsOf(t, temporaryFolder(t), files, { seed: 'other' })), whole);
});

test('createUnitCorpus reads a file once, whatever is read beside it, and again what is damaged', async (t) => {
  const directory = temporaryFolder(t);
  const whole = textsByMark(await unitsOf(t, directory));
  const large = [{ path: 'large', texts: [textOf('large', 2_000)] }];
  await corpusOf(t, directory, large);
  const again = await unitsOf(t, directory, files, { seed: 'other run' });
  assert.deepEqual(again.report, []);
  assert.deepEqual((await corpusOf(t, directory, large)).report, []);
  assert.deepEqual(readdirSync(directory).toSorted(), ['tokens', 'unit-tokens']);
  truncateSync(join(directory, 'unit-tokens', 'texts'), 3_000);
  const mended = await unitsOf(t, directory);
  assert.deepEqual(mended.report, ['b', 'c']);
  assert.deepEqual(textsByMark(mended), whole);
  const left = await unitsOf(t, directory, files.slice(1));
  assert.deepEqual([left.missing, left.report], [['a'], []]);
  assert.deepEqual((await unitsOf(t, directory, files.slice(1))).missing, []);
});

test('recallUnitCorpus gives the units of known files, and none where one is new', async (t) => {
  const directory = temporaryFolder(t);
  const recall = (given: readonly TestFile[]) =>
    recallUnitCorpus({ directory, seed, tokenizer: byteTokenizer }, (taker) => readInto(taker, given));
  assert.equal(await recall(files), undefined);
  const whole = textsByMark(await unitsOf(t, directory));
  const recalled = await recall(files);
  assert.ok(recalled);
  assert.deepEqual(textsByMark(recalled), whole);
  recalled.close();
  assert.equal(await recall([...files, { path: 'new', texts: ['new'] }]), undefined);
});

const { vocabulary, begin, end } = byteTokenizer;
const making = { vocabulary, begin, end, learnsAll: false, unitFormat: unitFormatVersion, unitField: null };
const openStore = (directory: string): TokenStore<UnitColumn> =>
  TokenStore.open(join(directory, 'unit-tokens'), making, unitColumns);

test('withoutStale keeps the units of the files that count', async (t) => {
  const directory = temporaryFolder(t);
  const store = openStore(directory);
  const taker = takeUnits(store, { directory, seed, tokenizer: byteTokenizer });
  await readInto(taker, files);
  store.commit();
  const smaller = withoutStale(store, taker.kept.slice(1, 2), making, 0);
  assert.ok(smaller !== store);
  smaller.close();
  const left = await unitsOf(t, directory, files.slice(1, 2));
  assert.deepEqual(left.report, []);
  assert.deepEqual(textsByMark(left), textsByMark(await unitsOf(t, temporaryFolder(t), files.slice(1, 2))));
});

test('createUnitCorpus goes on in the middle of a file', async (t) => {
  const whole = textsByMark(await unitsOf(t, temporaryFolder(t)));
  const killed = new Error('killed');
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 280 }), async (pieces) => {
      const directory = temporaryFolder(t);
      const store = openStore(directory);
      const taker = takeUnits(store, { directory, seed, tokenizer: byteTokenizer }, 0);
      let left = pieces;
      const dying: TextTaker = {
        recall: (mark) => taker.recall(mark),
        keep: (file) => taker.keep(file),
        drop: (double) => taker.drop(double),
        async take(piece) {
          if (left-- === 0) throw killed;
          await taker.take(piece);
        },
      };
      await assert.rejects(readInto(dying, files, 100), killed);
      store.close();
      let encoded = 0;
      const encode = (text: string | Uint8Array): Uint8Array => {
        encoded += text.length;
        return byteTokenizer.encode(text);
      };
      const resumed = await unitsOf(t, directory, files, { tokenizer: { ...byteTokenizer, encode } });
      assert.deepEqual(textsByMark(resumed), whole);
      const bytes = Buffer.byteLength(files.flatMap(({ texts }) => texts).join(''));
      assert.ok(pieces < 20 || encoded < bytes, `${encoded} of ${bytes}`);
    }),
    { numRuns: runsOf(40) },
  );
});

test('createUnitCorpus puts together what belongs to one, whatever files it is in', async (t) => {
  const directory = temporaryFolder(t);
  const read = async (taker: TextTaker): Promise<void> => {
    for (const path of ['a', 'b']) {
      for (let visit = 0; visit < 200; visit++)
        await taker.take({ bytes: Buffer.from(`${path}${visit} `), unit: `${visit % 50}` });
      const file = { path, size: 1, modifiedMs: 0, format: '', documents: 200, bytes: 1 };
      taker.keep({ ...file, beginning: '', digest: path });
    }
  };
  const init = { directory, seed, tokenizer: byteTokenizer, unitField: 'patient' };
  const corpus = await createUnitCorpus(init, read);
  t.after(() => corpus.close());
  const visits = ['a', 'b'].map((path) => ({
    path,
    texts: Array.from({ length: 200 }, (_, visit) => `${path}${visit} `),
  }));
  const single = await unitsOf(t, temporaryFolder(t), visits, { heldOut: 0 });
  assert.equal(single.units.contents, single.units.marks);
  const { contents } = corpus.units;
  assert.deepEqual([contents.length, ...contents], [8 * corpus.units.marks.length, ...contents.toSorted()]);
  const all = new Set(single.units.marks);
  assert.ok(contents.every((mark) => all.delete(mark)));
  const texts = [...textsByMark(corpus).values()];
  assert.ok(texts.length > 35 && texts.length < 50, `${texts.length}`);
  for (const text of texts) {
    const first = Number(/^a(\d+)/.exec(text)?.[1]);
    const visits = [0, 50, 100, 150].map((more) => first + more);
    assert.equal(text, ['a', 'b'].flatMap((path) => visits.map((visit) => `${path}${visit} `)).join(''));
  }
  await assert.rejects(
    createUnitCorpus({ ...init, unitField: undefined }, read),
    /expected a text with no unit/,
  );
});

test('createUnitCorpus refuses a single unit, and trains on few of which none is held out', async (t) => {
  await assert.rejects(unitsOf(t, temporaryFolder(t), [{ path: 'one', texts: ['one'] }]), {
    code: 'too-little-text',
    message: /1 for training and 0 for validation/,
  });
  for (const changes of [{}, { heldOut: 0 }]) {
    const { units, heldOut } = await unitsOf(
      t,
      temporaryFolder(t),
      [{ path: 'few', texts: ['one', 'two'] }],
      changes,
    );
    assert.deepEqual([units.marks.length, heldOut.length], [2, 0]);
  }
});

test('createUnitCorpus marks a text by its identity, where it has one', async (t) => {
  const { units } = await unitsOf(t, temporaryFolder(t));
  const init = { directory: temporaryFolder(t), seed, tokenizer: byteTokenizer };
  const changed = await createUnitCorpus(init, (taker) => {
    const renaming: TextTaker = {
      recall: (mark) => taker.recall(mark),
      take: ({ bytes }) =>
        taker.take({ bytes: Buffer.from('other'), identity: Buffer.from(bytes).toString() }),
      keep: (file) => taker.keep(file),
      drop: () => taker.drop(),
    };
    return readInto(renaming, files);
  });
  t.after(() => changed.close());
  assert.deepEqual(changed.units.marks, units.marks);
});
