import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { currentProcess } from '../world/process.ts';

const { MURMUR_PRIVACY_LEDGER: usualLedger } = process.env;

/** Unpacks an archive for the length of a test, with a privacy ledger inside the copy. Returns paths in that copy. */
export function unpack(t: TestContext, archive: string, ledger = 'privacy-ledger'): (name: string) => string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-release-'));
  execFileSync('tar', ['-xzf', join(import.meta.dirname, `${archive}.tar.gz`), '-C', folder]);
  process.env.MURMUR_PRIVACY_LEDGER = join(folder, ledger);
  const machine = currentProcess()?.machine;
  // A world removes its files, and its variables end with it.
  if (machine) machine.env.MURMUR_PRIVACY_LEDGER = process.env.MURMUR_PRIVACY_LEDGER;
  else
    t.after(() => {
      rmSync(folder, { recursive: true, force: true });
      if (usualLedger === undefined) delete process.env.MURMUR_PRIVACY_LEDGER;
      else process.env.MURMUR_PRIVACY_LEDGER = usualLedger;
    });
  return (name) => join(folder, name);
}
