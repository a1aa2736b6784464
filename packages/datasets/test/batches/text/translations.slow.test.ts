import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { readFiles } from '../../../../documents/test/setting.ts';
import {
  alignedOf,
  csvOf,
  foldersOf,
  licensed,
  pairsOf,
  tmxOf,
} from '../../../../documents/test/translations/samples.ts';
import { readCorpus, type TextCorpus, type TextFiles } from '../../../src/batches/text/corpus.ts';
import { eraseRemoved } from '../../../src/corpus/erase-removed.ts';
import { releasedCorpusOf } from '../../corpus/released-corpus.ts';

type Files = Readonly<Record<string, string | Uint8Array>>;

function folderOf(t: TestContext, files: Files): string {
  const folder = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

async function corpusOf(
  t: TestContext,
  folder: string,
  more: Partial<TextFiles> = {},
  store = temporaryFolder(t),
): Promise<TextCorpus> {
  const corpus = await readCorpus(store, {
    paths: [folder],
    seed: 'run',
    tokenizer: byteTokenizer,
    learnsAll: true,
    ...more,
  });
  t.after(() => corpus.close());
  return corpus;
}

function textOf(stream: TokenStream, start = 0, end = stream.length): string {
  const tokens = new Uint32Array(end - start);
  stream.read(start, tokens);
  return byteTokenizer.decode([...tokens].map((token) => token & 0xffff).filter((token) => token < 256));
}

/** The number of each example's pair. */
const gatesIn = (text: string): number[] =>
  Array.from(text.matchAll(/gate (\d+)/g), ([, gate]) => Number(gate));

const chatTokenizer: Tokenizer = {
  ...byteTokenizer,
  applyChatTemplate: (turns) =>
    turns.map(({ role, content }) => ({
      tokens: byteTokenizer.encode(`${content}\n`),
      isLearned: role === 'assistant',
    })),
};

test('both directions of a pair are on one side of the split, in small and large data', async (t) => {
  for (const count of [40, 400])
    for (const files of [{ 'a.tmx': tmxOf(pairsOf(count)) }, alignedOf(pairsOf(count))])
      for (const tokenizer of [byteTokenizer, chatTokenizer]) {
        const { training, heldOut } = await corpusOf(t, folderOf(t, files), { tokenizer });
        const [trained, held] = [gatesIn(textOf(training)), gatesIn(textOf(heldOut))];
        assert.ok(new Set(trained).isDisjointFrom(new Set(held)));
        assert.equal(trained.length + held.length, 2 * count);
        assert.ok(count === 40 ? held.length === 8 : held.length > 40, String(held.length));
      }
});

test('both directions of a pair are one privacy unit, in whatever file and however often', async (t) => {
  const folders = foldersOf(pairsOf(40));
  const marks = new Set<string>();
  for (const files of [...folders, Object.assign({}, ...folders)]) {
    const { training, units } = await corpusOf(t, folderOf(t, files), { unit: 'document' });
    assert.ok(units && units.marks.length > 30);
    marks.add(units.marks.join());
    for (const at of units.marks.keys()) {
      const text = textOf(training, units.begins[at], units.begins[at + 1]);
      const [gate] = gatesIn(text);
      assert.deepEqual(gatesIn(text), [gate, gate]);
      assert.deepEqual(text.match(/from \w+/g)?.sort(), ['from English', 'from German']);
    }
  }
  assert.equal(marks.size, 1);
});

test('a unit field groups translations, and a budget knows them by the text that it protected', async (t) => {
  const rows = pairsOf(60).map((pair, at) => [`p${at % 20}`, ...pair]);
  const folder = folderOf(t, { 'a.csv': csvOf([['patient', 'text', 'translation'], ...rows]) });
  const languages = { text: 'en', translation: 'de' };
  const now = await corpusOf(t, folder, { unit: 'patient', languages });
  const before = await corpusOf(t, folder, { unit: 'patient', field: 'text' });
  assert.deepEqual([now.unitCount?.units, now.unitCount?.largest, before.unitCount?.largest], [20, 6, 3]);
  assert.deepEqual(now.units?.marks, before.units?.marks);
  assert.ok(new Set(before.units?.contents).isSubsetOf(new Set(now.units?.contents)));
});

const srtOf = (text: string): string => `1\n00:00:01,000 --> 00:00:02,000\n${text}\n`;

test('subtitles keep the privacy marks that they had as plain text', async (t) => {
  const folder = folderOf(t, Object.fromEntries(pairsOf(20).map(([en], at) => [`${at}.srt`, srtOf(en)])));
  const now = await corpusOf(t, folder, { unit: 'document' });
  const before = await releasedCorpusOf(t, folder);
  t.after(() => before.close());
  assert.deepEqual(
    [now, before].map(({ training }) => textOf(training).includes('-->')),
    [false, true],
  );
  assert.deepEqual(now.units?.marks, before.units?.marks);
});

const pairs = pairsOf(30);
const earlier = {
  'a.csv': csvOf([['text', 'translation'], ...pairs]),
  'deu.txt': licensed(pairs),
  'a.srt': srtOf('The mill stood empty.'),
  ...alignedOf(pairs),
};

test('sketches have the texts of earlier releases', async (t) => {
  const [book] = foldersOf(pairs).filter((files) => 'a.xlsx' in files);
  const { texts, reasons } = await readFiles(
    t,
    { ...earlier, ...book },
    { isAsReleased: true, units: {}, languages: { text: 'en', translation: 'de' } },
  );
  const whole = (['a.srt', 'corpus.de', 'corpus.en', 'deu.txt'] as const).map(
    (name) => `${String((earlier as Files)[name]).trimEnd()}\n`,
  );
  assert.deepEqual(texts, [...pairs.map(([en]) => en), ...whole]);
  assert.match(reasons.join(), /^a spreadsheet: save/);
});

test('the cache of an aligned file follows its partner, and is erased with it', async (t) => {
  const [folder, store] = [folderOf(t, alignedOf(pairsOf(400))), temporaryFolder(t)];
  await corpusOf(t, folder, {}, store);
  writeFileSync(
    join(folder, 'corpus.de'),
    readFileSync(join(folder, 'corpus.de'), 'utf8').replaceAll('Tür', 'Pforte'),
  );
  const corpus = await corpusOf(t, folder, {}, store);
  assert.doesNotMatch(textOf(corpus.training), /Tür/);
  rmSync(join(folder, 'corpus.de'));
  await eraseRemoved(store);
  assert.equal(readFileSync(join(store, 'tokens', 'training')).length, 0);
});
