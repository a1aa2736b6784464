/** Folders and texts that the tests of all folders share. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { byteTokenizer } from '@murmuration/tokenizer';

export const french: string = fileURLToPath(
  new URL('../../engine/test/fixtures/french.txt', import.meta.url),
);

/** What a reader is told that has no text to read. */
export const withoutText = { tokenizer: byteTokenizer, directory: '', ignored: undefined };

/** A folder that is removed after the test. */
export function temporaryFolder(test: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-datasets-'));
  test.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
