import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  fileSystem,
  flushFolder,
  flushFolderSync,
  removeFile,
  removeTree,
  whenFree,
  whenFreeSync,
  writeWholeFile,
} from '@murmuration/system';
import type { FileSystem } from '../../src/files/file-system.ts';

function temporaryFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-files-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const held = (code = 'EPERM'): Error => Object.assign(new Error(`${code}: held`), { code });

/** A system where another program holds each file for so many attempts. */
function heldFor(attempts: number, platform: NodeJS.Platform = 'win32'): FileSystem {
  let left = attempts;
  const once =
    <Parameters extends string[]>(work: (...paths: Parameters) => void) =>
    (...paths: Parameters): void => {
      if (left-- > 0) throw held('EBUSY');
      work(...paths);
    };
  return { platform, rename: once(fileSystem.rename), unlink: once(fileSystem.unlink) };
}

test('writeWholeFile replaces a file as a whole and leaves nothing else', (context) => {
  const folder = temporaryFolder(context);
  const [path, temporary] = [join(folder, 'note'), join(folder, 'note.tmp')];
  writeFileSync(temporary, 'what a crash has left, longer than what comes');
  for (const text of ['first', 'second']) {
    writeWholeFile(path, text, { temporary });
    assert.equal(readFileSync(path, 'utf8'), text);
  }
  assert.deepEqual(readdirSync(folder), ['note']);
});

test('writeWholeFile waits for a file that another program holds on Windows', (context) => {
  const folder = temporaryFolder(context);
  const path = join(folder, 'note');
  writeWholeFile(path, 'text', { temporary: `${path}.tmp` }, heldFor(3));
  assert.equal(readFileSync(path, 'utf8'), 'text');
});

test('writeWholeFile fails at once elsewhere, and leaves the old file', (context) => {
  const folder = temporaryFolder(context);
  const path = join(folder, 'note');
  writeFileSync(path, 'old');
  const write = (): void => writeWholeFile(path, 'new', { temporary: `${path}.tmp` }, heldFor(1, 'linux'));
  assert.throws(write, { code: 'EBUSY' });
  assert.equal(readFileSync(path, 'utf8'), 'old');
  assert.deepEqual(readdirSync(folder), ['note']);
});

test('whenFree and whenFreeSync give up after about a second, and on other errors at once', async (t) => {
  const waited = { async: 0, sync: 0 };
  t.mock.method(globalThis, 'setTimeout', (wake: () => void, ms: number) => {
    waited.async += ms;
    wake();
  });
  t.mock.method(Atomics, 'wait', (_array: Int32Array, _index: number, _value: number, ms: number) => {
    waited.sync += ms;
  });
  let attempts = 0;
  const fail = (code: string) => (): never => {
    attempts++;
    throw held(code);
  };
  await assert.rejects(whenFree(fail('EACCES'), 'win32'), { code: 'EACCES' });
  assert.throws(() => whenFreeSync(fail('EPERM'), 'win32'), { code: 'EPERM' });
  assert.equal(attempts, 18);
  assert.deepEqual(waited, { async: 955, sync: 955 });
  attempts = 0;
  await assert.rejects(whenFree(fail('ENOSPC'), 'win32'), { code: 'ENOSPC' });
  await assert.rejects(whenFree(fail('EPERM'), 'darwin'), { code: 'EPERM' });
  assert.throws(() => whenFreeSync(fail('EPERM'), 'linux'), { code: 'EPERM' });
  assert.equal(attempts, 3);
});

test('whenFree lets others run, so that who holds the file can let go', async () => {
  let isOpen = true;
  setImmediate(() => {
    isOpen = false;
  });
  const work = (): string => {
    if (isOpen) throw held();
    return 'done';
  };
  assert.equal(await whenFree(work, 'win32'), 'done');
});

test('flushFolder opens no folder on Windows', async (context) => {
  const folder = temporaryFolder(context);
  const missing = join(folder, 'missing');
  await flushFolder(missing, 'win32');
  flushFolderSync(missing, 'win32');
  await flushFolder(folder);
  flushFolderSync(folder);
  await assert.rejects(flushFolder(missing, 'darwin'), { code: 'ENOENT' });
  assert.throws(() => flushFolderSync(missing, 'linux'), { code: 'ENOENT' });
});

test('removeFile does not mind a missing file, nor a held one on Windows', (context) => {
  const path = join(temporaryFolder(context), 'Zoë');
  removeFile(path);
  writeFileSync(path, 'text');
  removeFile(path, heldFor(1));
  assert.ok(existsSync(path));
  assert.throws(() => removeFile(path, heldFor(1, 'linux')), { code: 'EBUSY' });
  removeFile(path);
  assert.ok(!existsSync(path));
});

test('removeTree removes folders with all that is in them, and waits for held files', (context) => {
  const path = join(temporaryFolder(context), 'Zoë');
  removeTree(path);
  mkdirSync(join(path, 'within'), { recursive: true });
  writeFileSync(join(path, 'within', 'file'), 'text');
  writeFileSync(join(path, 'file'), 'text');
  removeTree(path, heldFor(2));
  assert.ok(!existsSync(path));
});
