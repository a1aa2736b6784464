import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const mainModule = JSON.stringify(new URL('../src/entry.ts', import.meta.url).href);

/** What becomes of `main` when standard output fails with this code. */
function endAfter(code: string) {
  const script = `const { main } = await import(${mainModule});
    void main(['--help']);
    process.stdout.emit('error', Object.assign(new Error('write ${code}'), { code: '${code}' }));`;
  return spawnSync(
    process.execPath,
    [
      '--conditions=murmuration-source',
      '--disable-warning=ExperimentalWarning',
      '--input-type=module',
      '-e',
      script,
    ],
    { cwd: import.meta.dirname, encoding: 'utf8', timeout: 60_000 },
  );
}

test('main ends quietly when its reader has seen enough, as each system says it', () => {
  for (const code of ['EPIPE', 'EOF']) {
    const { status, stderr } = endAfter(code);
    assert.deepEqual({ code, status, stderr }, { code, status: 0, stderr: '' });
  }
  assert.match(endAfter('EIO').stderr, /write EIO/);
});
