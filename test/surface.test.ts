import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { reconcile } from '../scripts/surface/record.ts';
import { bounded } from './bounded.ts';

test('the public surface equals its record', () => {
  const script = join(import.meta.dirname, '../scripts/surface.ts');
  const { status, stderr } = spawnSync(process.execPath, ['--conditions=murmuration-source', script], {
    encoding: 'utf8',
    timeout: bounded.timeout,
  });
  assert.ok(status === 0, stderr);
});

function recordOf(t: TestContext, text: string): { readonly folder: string; read(): string } {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-record-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.txt'), text);
  return { folder, read: () => readFileSync(join(folder, 'a.txt'), 'utf8') };
}

test('reconcile reports additions, and records them sorted on request', (t) => {
  const { folder, read } = recordOf(t, 'second\n');
  const found = { 'a.txt': ['second', 'first'] };
  assert.match(reconcile(folder, found) ?? '', /\+ a\.txt {2}first.*--record/s);
  assert.equal(read(), 'second\n');
  assert.equal(reconcile(folder, found, { record: true }), undefined);
  assert.equal(read(), 'first\nsecond\n');
});

test('reconcile records nothing while a line, one of two equal lines or a file has vanished', (t) => {
  const { folder, read } = recordOf(t, 'same\nsame\n');
  for (const found of [
    { 'a.txt': ['other'] },
    { 'a.txt': ['same', 'other'] },
    { 'b.txt': ['same', 'same'] },
  ]) {
    assert.match(reconcile(folder, found, { record: true }) ?? '', /- a\.txt {2}same.*--break/s);
    assert.equal(read(), 'same\nsame\n');
  }
});

test('reconcile drops only the vanished lines that a break names, and adds none with them', (t) => {
  const before = 'flag gone\nflag kept\nkey gone\n';
  const { folder, read } = recordOf(t, before);
  const found = { 'a.txt': ['flag kept', 'flag new'] };
  for (const request of [
    { breaks: [''] },
    { breaks: [' '] },
    { breaks: ['kept'] },
    { breaks: ['gone'], record: true },
  ]) {
    assert.match(reconcile(folder, found, request) ?? '', /^--break/);
    assert.equal(read(), before);
  }
  assert.match(reconcile(folder, found, { breaks: ['flag'] }) ?? '', /- a\.txt {2}key gone/);
  assert.equal(read(), 'flag kept\nkey gone\n');
});
