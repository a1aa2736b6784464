/** Translations are read in another way than before, which must not give them a new privacy budget. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noteProtected, openBudget } from '@murmuration/budget';
import { byteTokenizer } from '@murmuration/tokenizer';
import { readCorpus, type TextFiles } from '../packages/datasets/src/batches/text/corpus.ts';
import { releasedCorpusOf } from '../packages/datasets/test/corpus/released-corpus.ts';
import { csvOf, foldersOf, type Pair, tmxOf } from '../packages/documents/test/translations/samples.ts';
import { findProtected, noteContents } from '../packages/peer/src/privacy/protected-copies.ts';
import { temporaryFolder } from './temporary-folder.ts';

const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };

const pairs = Array.from(
  { length: 60 },
  (_, at): Pair => [
    `On day ${at} the miller of village ${at + 7} carried ${at + 2} sacks of flour over the old bridge.`,
    `Am Tag ${at} trug der Müller aus Dorf ${at + 7} genau ${at + 2} Säcke Mehl über die alte Brücke.`,
  ],
);

function saved(t: TestContext, files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

/** That of a new peer. */
async function budgetOf(
  t: TestContext,
  ledger: string,
  folder: string,
  how: Partial<TextFiles> | 'released',
) {
  const paths = [folder];
  const files = { paths, seed: 'run', tokenizer: byteTokenizer, learnsAll: true, unit: 'document' };
  const { units, close } = await (how === 'released'
    ? releasedCorpusOf(t, folder)
    : readCorpus(temporaryFolder(t), { ...files, ...how }));
  close();
  assert.ok(units);
  return openBudget({ ...units, ledger, own: temporaryFolder(t), guarantee, paths, rate: 0.1, steps: 20 });
}

test('what was spent on files as plain text counts for them as translations', async (t) => {
  const table = { 'a.csv': csvOf([['text', 'translation'], ...pairs]) };
  const memories = saved(t, Object.fromEntries(pairs.map((pair, at) => [`${at}.tmx`, tmxOf([pair])])));
  const moves = [
    [saved(t, table), saved(t, table)],
    [memories, memories],
  ] as const;
  for (const [before, after] of moves) {
    const ledger = temporaryFolder(t);
    const earlier = await budgetOf(t, ledger, before, 'released');
    earlier.charge(10);
    const later = await budgetOf(t, ledger, after, { languages: { text: 'en', translation: 'de' } });
    assert.ok(earlier.spent > 1);
    assert.equal(later.spent, earlier.spent);
  }
});

test('a copy of protected translations is recognized in each of their formats', async (t) => {
  const missed: string[] = [];
  for (const [at, files] of foldersOf(pairs).entries()) {
    const [ledger, original] = [temporaryFolder(t), saved(t, files)];
    noteProtected(ledger, [original], guarantee);
    await noteContents(ledger, [original]);
    if (!(await findProtected([ledger], [saved(t, files)]))) missed.push(`${at}: ${Object.keys(files)}`);
  }
  assert.deepEqual(missed, []);
});
