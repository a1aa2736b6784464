import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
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

test('a ledger that cannot be made is refused with the variable that names another', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-protected-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'home'), '');
  assert.throws(
    () => noteProtected(join(folder, 'home', 'ledger'), [folder], parseGuarantee('epsilon=4')),
    /Set MURMUR_PRIVACY_LEDGER/,
  );
});
