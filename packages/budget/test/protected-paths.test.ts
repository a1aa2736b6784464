import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { noteProtected, protectedPathIn } from '@murmuration/budget';
import { parseGuarantee } from '@murmuration/privacy';

test('files are known as protected, whatever path leads to them or around them', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-protected-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => join(folder, name);
  mkdirSync(at('records/2026'), { recursive: true });
  mkdirSync(at('records-of-others'));
  writeFileSync(at('records/2026/a.txt'), 'text');
  symlinkSync(at('records'), at('link'));
  const ledger = at('ledger');
  assert.equal(protectedPathIn(ledger, [at('records')]), undefined);
  noteProtected(ledger, [at('records/2026')], parseGuarantee('epsilon=4,unit=patient'));
  for (const path of ['records', 'records/2026', 'records/2026/a.txt', 'link/2026', '.'])
    assert.equal(protectedPathIn(ledger, [at(path)])?.privacy, 'epsilon=4,delta=1e-6,unit=patient');
  assert.equal(protectedPathIn(ledger, [at('records-of-others'), at('gone')]), undefined);
});

test('patterns, links that lead elsewhere later, and copies of files are protected', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-protected-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => join(folder, name);
  for (const name of ['monday', 'tuesday', 'tables']) mkdirSync(at(name));
  for (const name of ['monday/a.txt', 'tuesday/a.txt', 'tables/visits.csv', 'tables/public.txt'])
    writeFileSync(at(name), `${name}\n`.padEnd(1_000, '.'));
  symlinkSync(at('monday'), at('newest'));
  const ledger = at('ledger');
  noteProtected(ledger, [at('newest'), at('tables/*.csv')], parseGuarantee('epsilon=4'));
  rmSync(at('newest'));
  symlinkSync(at('tuesday'), at('newest'));
  writeFileSync(at('tables/later.csv'), 'text');
  for (const path of ['newest', 'monday', 'mon*/*.txt', 'tables/visits.csv', 'tables/later.csv'])
    assert.ok(protectedPathIn(ledger, [at(path)]), path);
  assert.equal(protectedPathIn(ledger, [at('tables/public.txt')]), undefined);
  cpSync(at('tables/visits.csv'), at('copies/renamed.csv'));
  assert.match(protectedPathIn(ledger, [at('copies')])?.copy ?? '', /renamed\.csv$/);
});

test('an edited copy and a new export elsewhere are protected, and other people of the same template are not', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-protected-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const write = (name: string, lines: readonly string[]): string[] => {
    writeFileSync(join(folder, name), lines.join('\n'));
    return [join(folder, name)];
  };
  const notesOf = (seed: string): string[] => {
    const { below } = createRandom(seed);
    const visit = () =>
      `aged ${below(90)} came on day ${below(365)} with a pulse of ${50 + below(70)} and weighs ${below(1_000) / 10} kg`;
    return Array.from({ length: 600 }, (_, row) => `${row % 200},Patient ${visit()}`);
  };
  const notes = notesOf('ours');
  const ledger = join(folder, 'ledger');
  for (const unit of ['patinet', 'patient'])
    noteProtected(ledger, write('notes.csv', notes), parseGuarantee(`epsilon=4,unit=${unit}`));
  for (const data of [
    write('longer.csv', [...notes, '7,One more visit']),
    write(
      'dated.csv',
      notes.map((note) => note.replace(',', ',Exported 26 Dec. ')),
    ),
    write(
      'sorted.jsonl',
      notes.toSorted().map((text) => JSON.stringify({ text })),
    ),
  ])
    assert.deepEqual(protectedPathIn(ledger, data), {
      path: realpathSync(join(folder, 'notes.csv')),
      privacy: 'epsilon=4,delta=1e-6,unit=patient',
      copy: data[0],
    });
  assert.equal(protectedPathIn(ledger, write('others.csv', notesOf('theirs'))), undefined);
});

test('a ledger that cannot be made is refused with the variable that names another', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-protected-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'home'), '');
  assert.throws(
    () => noteProtected(join(folder, 'home', 'ledger'), [folder], parseGuarantee('epsilon=4')),
    /Set MURMUR_PRIVACY_LEDGER/,
  );
});

// On Linux, set TMPDIR to a mount that ignores case, such as exFAT, to see the other outcome.
test('another spelling of a path is protected exactly where the file system takes it for the same', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-protected-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => join(folder, name);
  const name = 'Clínic/Cohort.csv';
  mkdirSync(at('Clínic'));
  writeFileSync(at(name), 'rows');
  const isProtected = (stored: string, typed: string): boolean => {
    // As every release has stored it.
    writeFileSync(at('protected.jsonl'), `${JSON.stringify({ path: at(stored), privacy: 'epsilon=4' })}\n`);
    return protectedPathIn(folder, [at(typed)]) !== undefined;
  };
  for (const other of [name.toLowerCase(), name.toUpperCase(), name.normalize('NFD')]) {
    const isSame = existsSync(at(other));
    mkdirSync(at(dirname(other)), { recursive: true });
    writeFileSync(at(other), 'other rows');
    assert.equal(isProtected(name, other), isSame, other);
    assert.equal(isProtected(other, name), isSame, other);
    assert.equal(isProtected('Clínic/*.csv', other), isSame, other);
    assert.equal(isProtected('Clínic/gone.csv', dirname(other)), isSame, other);
  }
});
