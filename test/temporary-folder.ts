import '../scripts/no-public-dht.ts';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** A folder that is removed after the test. */
export function temporaryFolder(test: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-test-'));
  test.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
