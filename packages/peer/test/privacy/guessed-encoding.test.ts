/** Protected data that an earlier release decoded in another code page than this one guesses. */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noteProtected, openBudget, ProtectedContents } from '@murmuration/budget';
import { createUnitCorpus, sketchData } from '@murmuration/datasets';
import { readTexts } from '@murmuration/documents';
import { parseGuarantee } from '@murmuration/privacy';
import { byteTokenizer } from '@murmuration/tokenizer';
import iconv from 'iconv-lite';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { findProtected, noteContents } from '../../src/privacy/protected-copies.ts';

const guarantee = parseGuarantee('epsilon=4');
const notesFrom = (first: number, count: number): string =>
  Array.from(
    { length: count },
    (_, at) => `{"text":"Старая мельница номер ${first + at} пустовала много лет"}\n`,
  ).join('');
/** 0.9.0 recognized this page of DOS, which chardet lacks. */
const inDos = (text: string): Buffer => iconv.encode(text, 'cp866');

async function budgetOf(t: TestContext, ledger: string, path: string) {
  const own = temporaryFolder(t);
  const init = { directory: join(own, 'texts'), seed: 'run', tokenizer: byteTokenizer, heldOut: 0 };
  const corpus = await createUnitCorpus(init, (taker) => readTexts([path], taker, { units: {} }));
  corpus.close();
  return openBudget({
    ...corpus.units,
    ledger,
    own: join(own, 'privacy'),
    paths: [path],
    guarantee,
    rate: 0.5,
    steps: 4,
  });
}

/** An account with the fingerprints of the file's bytes, and with the sketch and the marks of its true text. */
async function spentAccount(t: TestContext) {
  const ledger = temporaryFolder(t);
  const original = join(temporaryFolder(t), 'notes.jsonl');
  writeFileSync(original, notesFrom(0, 60));
  new ProtectedContents(ledger).keep([original], (await sketchData([original])).stored);
  const budget = await budgetOf(t, ledger, original);
  budget.charge(budget.stepsLeft);
  const asText = await sketchData([original]);
  writeFileSync(original, inDos(notesFrom(0, 60)));
  noteProtected(ledger, [original], guarantee);
  assert.equal(
    (await sketchData([original])).fileSharing(asText.stored),
    undefined,
    'it decodes differently',
  );
  return { ledger, original, spent: budget.spent };
}

function saved(t: TestContext, contents: string | Buffer): string {
  const path = join(temporaryFolder(t), 'copy.jsonl');
  writeFileSync(path, contents);
  return path;
}

/** As a new peer with `--privacy` opens it. */
async function spentOf(t: TestContext, ledger: string, path: string): Promise<number> {
  noteProtected(ledger, [path], guarantee);
  await noteContents(ledger, [path]);
  return (await budgetOf(t, ledger, path)).spent;
}

const cases: Readonly<Record<string, (t: TestContext, original: string) => string>> = {
  'in its place': (_, original) => original,
  'that was moved'(t, original) {
    rmSync(original);
    return saved(t, inDos(notesFrom(0, 60)));
  },
  'that was copied in part': (t) => saved(t, inDos(notesFrom(10, 40))),
  'that was converted to UTF-8'(t, original) {
    rmSync(original);
    return saved(t, notesFrom(0, 60));
  },
};

for (const [name, pathOf] of Object.entries(cases))
  test(`a file ${name} stays protected, and keeps its spent budget`, async (t) => {
    const { ledger, original, spent } = await spentAccount(t);
    const path = pathOf(t, original);
    assert.equal((await findProtected([ledger], [path]))?.path, original);
    assert.equal(await spentOf(t, ledger, path), spent);
  });

test('other data in the same code page have a budget of their own', async (t) => {
  const { ledger } = await spentAccount(t);
  const path = saved(
    t,
    inDos(notesFrom(0, 60).replaceAll('мельница номер', 'кузница у дороги').replaceAll('много', 'пять')),
  );
  assert.equal(await findProtected([ledger], [path]), undefined);
  assert.equal(await spentOf(t, ledger, path), 0);
});
