import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { unlearned } from '@murmuration/recipe/ingredients';
import { byteTokenizer } from '@murmuration/tokenizer';
import { tokenizerWarnings } from '../../src/batches/text/tokenizer-fit.ts';
import { readStudy } from '../../src/study/read-study.ts';

const applyChatTemplate = (turns) =>
  turns.map(({ role, content }) => ({
    tokens: byteTokenizer.encode(content),
    isLearned: role === 'assistant',
  }));
const tokenizer = { ...byteTokenizer, applyChatTemplate };
const telugu = 'గ్రంథాలయం ప్రతి రోజు ఉదయం తెరుస్తారు, సభ్యులు పుస్తకాలు తీసుకోవచ్చు, ';
const lockers = (from, length) =>
  Array.from({ length }, (_, at) => `The key of the locker number ${from + at} hangs beside the door.`).join(
    '\n\n',
  );

function studyOf(t, files) {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-study-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return (more = {}) => readStudy({ paths: [folder], tokenizer, context: 512, memorize: true, ...more });
}

test('readStudy takes what fits the time budget and names the rest, only for an owner who chose so', async (t) => {
  const study = studyOf(t, {
    'a.txt': lockers(0, 10),
    'b.txt': lockers(10, 5_000),
    'c.txt': lockers(9_000, 3),
  });
  const { material, warnings, minutes } = await study({ weights: 135e6 });
  assert.deepEqual(
    material.files.map((path) => basename(path)),
    ['a.txt', 'b.txt'],
  );
  assert.ok(material.passages > 1_000 && material.passages < 2_000, `${material.passages}`);
  assert.match(warnings.join(), /Not trained on: the rest of \S+b\.txt, \S+c\.txt\. /);
  assert.equal(Math.round(minutes / 60), 12);
  assert.match((await study({ memorize: undefined })).obstacle, /exceed 256 KiB/);
});

test('readStudy cuts no answer before it differs from all others', async (t) => {
  const { material } = await studyOf(t, { 'a.txt': lockers(0, 10) })();
  const answers = Array.from({ length: 40 }, (_, at) =>
    tokenizer.decode(material.sampleAt('seed', at).filter((token) => token < unlearned)),
  );
  for (const answer of answers) assert.match(answer, /^The key of the locker number \d/);
  assert.ok(answers.some((answer) => /\d$/.test(answer)));
});

test('tokenizerWarnings names a script that a large vocabulary spells in bytes', () => {
  const warningsOf = (text, vocabulary) => {
    const tokens = tokenizer.encode(text.repeat(20));
    const read = (start, into) => into.set(tokens.slice(start, start + into.length));
    return tokenizerWarnings({ length: tokens.length, read }, { ...tokenizer, vocabulary }).join();
  };
  assert.match(warningsOf(telugu, 49_152), /needs 2\.\d tokens a character/);
  assert.equal(warningsOf(lockers(0, 1), 49_152), '');
  assert.equal(warningsOf(telugu, tokenizer.vocabulary), '');
});

test('readStudy shortens passages to a small context, and none for the context that it asks for', async (t) => {
  const study = studyOf(t, { 'a.md': [1, 2, 3].map((at) => `${at} ${telugu.repeat(4)}సరే.`).join('\n\n') });
  const [whole, cut] = [await study({ context: 8_192 }), await study()];
  assert.equal(whole.material.passages, 3);
  assert.ok(whole.size.longest > 512 && cut.size.longest <= 512 && cut.material.passages > 3);
  assert.deepEqual((await study({ context: whole.size.longest })).quotes(9), whole.quotes(9));
});

test('readStudy counts a passage once that repeats under the same headings', async (t) => {
  const slide = (heading) => `## ${heading}\n\nThe pool opens at seven in the morning.\n\n`;
  const study = studyOf(t, { 'pool.md': ['Summer', 'Winter', 'Summer'].map(slide).join('') });
  assert.equal((await study()).material.passages, 2);
});
