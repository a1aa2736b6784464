import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { torchPython } from '../../../test/torch-python.ts';
import { lookForPyTorch } from '../src/look-for-pytorch.ts';

/** Has `python3` be found in this folder first, or only there. */
function searchIn(t: TestContext, folder: string, isOnly = false): void {
  const before = process.env.PATH;
  process.env.PATH = isOnly ? folder : `${folder}${delimiter}${before}`;
  t.after(() => {
    process.env.PATH = before;
  });
}

function emptyFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-python-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const isWindows = process.platform === 'win32';

test('lookForPyTorch says that there is no Python', async (t) => {
  searchIn(t, emptyFolder(t), true);
  assert.deepEqual(await lookForPyTorch(), { kind: 'missing', what: 'python3' });
});

test('lookForPyTorch tells a Python without PyTorch from one that fails', { skip: isWindows }, async (t) => {
  const folder = emptyFolder(t);
  searchIn(t, folder);
  const says = (line: string): void =>
    writeFileSync(join(folder, 'python3'), `#!/bin/sh\necho "Traceback:\n${line}" >&2\nexit 1\n`, {
      mode: 0o755,
    });
  says("ModuleNotFoundError: No module named 'torch'");
  assert.deepEqual(await lookForPyTorch(), { kind: 'missing', what: 'torch' });
  says('OSError: libcudart.so: no such file');
  assert.deepEqual(await lookForPyTorch(), {
    kind: 'failed',
    reason: 'OSError: libcudart.so: no such file',
  });
});

test('lookForPyTorch hears what a real PyTorch sees', { skip: torchPython.skip }, async (t) => {
  searchIn(t, dirname(torchPython.path));
  const found = await lookForPyTorch({ measures: true });
  assert.ok(found.kind === 'found', JSON.stringify(found));
  assert.match(found.version, /^\d+\.\d+/);
  assert.equal(found.speed === undefined, found.devices.length === 0);
});
