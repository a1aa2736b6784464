/** Copies of the data directories that release 2af499b left, with what that release reported of them. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

export const strangers = {
  round: 60,
  stateRoot: '68926efe6faae4d1d52330d11df3014d4712d5b3c34b8091276a8848413f5786',
} as const;

export const privateRun = {
  round: 30,
  stateRoot: '14619f70746cfeb6150e1e290d1cae00cac4f201f4085c32a4c0a655330babc1',
  /** In its privacy ledger. The release reported ε 2.09 for them, by the RDP accountant. */
  spent: { rate: 1 / 26, noise: 1.212, steps: 62 },
} as const;

export const backupFile: string = join(import.meta.dirname, 'backup.murmur');

/** Unpacks an archive for the length of a test, with a privacy ledger inside the copy. Returns paths in that copy. */
export function unpack(
  t: TestContext,
  archive: 'strangers-two' | 'private',
  ledger = 'privacy-ledger',
): (name: string) => string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-release-'));
  execFileSync('tar', ['-xzf', join(import.meta.dirname, `${archive}.tar.gz`), '-C', folder]);
  process.env.MURMUR_PRIVACY_LEDGER = join(folder, ledger);
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return (name) => join(folder, name);
}
