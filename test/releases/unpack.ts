import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** Unpacks an archive for the length of a test, with a privacy ledger inside the copy. Returns paths in that copy. */
export function unpack(t: TestContext, archive: string, ledger = 'privacy-ledger'): (name: string) => string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-release-'));
  execFileSync('tar', ['-xzf', join(import.meta.dirname, `${archive}.tar.gz`), '-C', folder]);
  process.env.MURMUR_PRIVACY_LEDGER = join(folder, ledger);
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return (name) => join(folder, name);
}
