import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { saveConfig } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { runMurmur } from './simulated-murmur.ts';

test('murmur data show says what would be learned and what is left out, also as JSON', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [chat, empty] = [join(folder, 'chat.jsonl'), join(folder, 'empty.txt')];
  writeFileSync(chat, '{"text": "\\u0928\\u092e"}\n{"text": "two"}\n');
  writeFileSync(empty, '');
  // Each text has a token before and after it.
  const amount = { files: 1, documents: 2, bytes: 10, tokens: 9 + 4 };
  const json = await runMurmur('data', 'show', folder, '--json');
  assert.deepEqual(JSON.parse(json.stdout), {
    ...amount,
    formats: { 'JSON lines': amount },
    left: [{ path: empty, reason: 'empty', code: 'no-text' }],
    guesses: [],
    read: [chat],
    beginning: 'नम',
  });
  const { stdout } = await runMurmur('data', 'show', folder);
  assert.match(stdout, /JSON lines +1 +2 +10 B +13/);
  assert.ok(stdout.includes('  नम\n') && stdout.endsWith(`Skipped:\n  ${empty}: empty\n`), stdout);
  assert.equal((await runMurmur('data', 'show', empty)).code, 1);
});

test("murmur data show counts the tokens of a run's own vocabulary, in the column that was named", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [texts, table, store] = [join(folder, 'a.txt'), join(folder, 'b.csv'), join(folder, 'run')];
  const line = 'the same few words come again and again, until most of them are tokens of their own';
  writeFileSync(texts, `${line}\n`.repeat(50));
  writeFileSync(table, `question,answer\n${`why not,${line.replace(',', '')}\n`.repeat(9)}`);
  const founded = await runMurmur('init', '--store', store, '--vocabulary', '300', '--texts', texts);
  assert.match(founded.stdout, /^tokens +0\.\d+ per byte of a\.txt$/m);
  const count = async (...more: string[]): Promise<{ bytes: number; tokens: number }> => {
    const { stdout } = await runMurmur('data', 'show', table, '--field', 'answer', '--json', ...more);
    return JSON.parse(stdout) as { bytes: number; tokens: number };
  };
  const [bytes, tokens] = [await count(), await count('--store', store)];
  assert.equal(bytes.bytes, 9 * line.length - 1);
  assert.ok(tokens.tokens < bytes.tokens / 2, `${tokens.tokens} of ${bytes.tokens}`);
  const other = await runMurmur('data', 'show', table, '--field', 'anser');
  assert.match(other.stdout, /no field "anser"; there are: question, answer/);
});

test('murmur data show --privacy counts records and units without a run', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const spellings = (id: number): readonly string[] => [`943 476 ${id}`, `943-476-${id}`, `="943476${id}"`];
  const ids = [
    ...Array.from({ length: 40 }, (_, index) => spellings(1_000 + index)).flat(),
    '9434761000',
    '9.43E+09',
  ];
  writeFileSync(
    join(folder, 'notes.csv'),
    `Patient,text\n${ids.map((id, index) => `${id},Visit ${index}\n`).join('')}`,
  );
  const show = (unit: string, ...more: string[]) =>
    runMurmur('data', 'show', '--privacy', `epsilon=8,unit=${unit}`, folder, ...more);
  const { code, stdout } = await show('patient');
  assert.equal(code, 0);
  assert.match(stdout, /^121 records of 40 patients; the largest has 4$/m);
  assert.match(stdout, /notes\.csv: only its records with a rounded .*export it as text.*: 1 of 122$/m);
  assert.equal(JSON.parse((await show('patient', '--json')).stdout).unitCount.units, 40);
  const refused = await show('person', '--json');
  assert.equal(refused.code, 1);
  assert.match(JSON.parse(refused.stdout).refusal, /no field "person"; there are: Patient, text/);
});

test('murmur data show prints a file name with a line break on one line', {
  skip: process.platform === 'win32',
}, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'a\nWarning: b.txt'), '');
  const { stdout } = await runMurmur('data', 'show', folder);
  assert.ok(stdout.endsWith('a Warning: b.txt: empty\n'), stdout);
});

test('murmur data show names the speakers of a chat export, and --speaker chooses one', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const chat = join(folder, 'chat.txt');
  const said = ['Ada: Where?', 'Ben: In the loft above the wheel.', 'Ada: Thanks!'];
  writeFileSync(chat, said.map((message, minute) => `01.05.25, 10:0${minute} - ${message}\n`).join(''));
  const shown = async (...more: string[]): Promise<string> =>
    (await runMurmur('data', 'show', chat, ...more)).stdout.replace(/\s+/g, ' ');
  assert.match(await shown(), /owner is unknown; there are: "Ben", "Ada".*pass --speaker/);
  assert.match(await shown('--speaker', 'ada'), /assistant: Thanks!.* training on "Ada"/);
  assert.match(await shown('--speaker', 'Eve'), /no speaker "Eve"; there are: "Ben", "Ada"/);
});

test('murmur data show prints what a peer of the run would warn of, or refuse', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [text, store] = [join(folder, 'a.txt'), join(folder, 'run')];
  writeFileSync(text, 'The key is in the shed.');
  await runMurmur('init', '--store', store, '--width', '16', '--layers', '1', '--heads', '1');
  const shown = await runMurmur('data', 'show', text, '--store', store);
  assert.match(shown.stdout, /One epoch: 1 training sample, 24 tokens\n\nWarning: No validation split/);
  assert.equal(shown.code, 0);
});

test('murmur data show lists the files, their findings and their passages', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [path, text] = [
    join(folder, 'rules.md'),
    'The kiln must cool for twelve hours before anybody opens it.',
  ];
  writeFileSync(path, `# Pottery\n\n${text}\n\n<!-- The rent is overdue. -->\n`);
  writeFileSync(join(folder, 'draft.md'), 'The rent is overdue, and nobody must know that.');
  const show = ['data', 'show', folder, '--passages', '--exclude', 'draft*'];
  const { stdout } = await runMurmur(...show);
  for (const part of [
    `Read:\n  ${path}\n\n`,
    `Pottery]\n  - ${text}\n`,
    `Left out of training (1):\n  ${path}, line 5: `,
  ])
    assert.ok(stdout.includes(part), stdout);
  assert.doesNotMatch(stdout, /overdue/);
  const [{ titles, ...passage }, ...more] = JSON.parse((await runMurmur(...show, '--json')).stdout).passages;
  assert.deepEqual([titles.at(-1), passage, more], ['Pottery', { path, text }, []]);
});

test('murmur data show without paths reads what the peer reads', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [path, directory] = [join(folder, 'rules.jsonl'), join(folder, 'run')];
  writeFileSync(path, '{"text": "Other.", "rule": "Let the kiln cool."}\n');
  writeFileSync(join(folder, 'draft.md'), 'The rent is overdue.');
  const show = () => runMurmur('data', 'show', '--store', directory, '--json');
  assert.equal((await show()).code, 2);
  await runMurmur('init', '--store', directory, '--width', '16', '--layers', '1');
  const store = openStore({ directory });
  saveConfig(store, { data: [folder], exclude: ['draft*'], field: 'rule' });
  store.close();
  const { read, beginning } = JSON.parse((await show()).stdout);
  assert.deepEqual([read, beginning], [[path], 'Let the kiln cool.']);
});
