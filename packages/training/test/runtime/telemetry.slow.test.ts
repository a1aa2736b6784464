import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';

const home = mkdtempSync(join(tmpdir(), 'murmuration-home-'));
after(() => rmSync(home, { recursive: true, force: true }));
const script = fileURLToPath(new URL('../load-runtime.ts', import.meta.url));

/** Without a way out: where this test fails, nothing is to be sent. */
const withoutNetwork = (...command: string[]): ReturnType<typeof spawnSync> => {
  const { ORT_DISABLE_TELEMETRY: _, ...environment } = process.env;
  return spawnSync('unshare', ['-rn', ...command], {
    env: { ...environment, HOME: home, XDG_CACHE_HOME: join(home, '.cache'), TMPDIR: home },
    encoding: 'utf8',
    timeout: 120_000,
  });
};

test('onnxruntime keeps no telemetry, in this process or in a child', {
  skip: withoutNetwork('true').status !== 0 && 'no network namespaces here',
}, () => {
  const { status, stderr } = withoutNetwork(process.execPath, '--conditions=murmuration-source', script);
  assert.equal(status, 0, String(stderr));
  assert.deepEqual(
    readdirSync(home, { recursive: true, encoding: 'utf8' }).filter((path) =>
      /Microsoft|mat-debug/.test(path),
    ),
    [],
  );
});
