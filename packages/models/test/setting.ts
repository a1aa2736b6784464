import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';

export function temporaryFolder(test: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-checkpoints-'));
  test.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The files of a fixture: a JSON object with their bytes as characters. */
export function readFixture(name: string): ReadonlyMap<string, Buffer> {
  const packed = readFileSync(new URL(`fixtures/${name}.json.gz`, import.meta.url));
  const files = JSON.parse(gunzipSync(packed).toString()) as Readonly<Record<string, string>>;
  return new Map(Object.entries(files).map(([file, bytes]) => [file, Buffer.from(bytes, 'latin1')]));
}

/** A folder with these files, which is removed after the test. */
export function folderOf(
  test: TestContext,
  files: Iterable<readonly [name: string, bytes: Uint8Array]>,
): string {
  const folder = temporaryFolder(test);
  for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes);
  return folder;
}
