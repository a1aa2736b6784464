import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from './temporary-folder.ts';

const isolated = ['-rm', 'sh', '-c', 'mount -t tmpfs -o size=1g tmpfs "$0" && exec "$@"'];
const skip = spawnSync('unshare', [...isolated, '/mnt', 'true']).status !== 0;

for (const [name, promise] of [
  ['keep', 'a keeper serves and withdraws, and continues when there is room'],
  ['rescue', 'the model can be exported and backed up to another disk'],
])
  test(`on a full disk ${promise}`, { skip }, (t) => {
    const disk = temporaryFolder(t);
    const node = [
      process.execPath,
      '--conditions=murmuration-source',
      join(import.meta.dirname, 'on-full-disk.ts'),
    ];
    const { status, stderr } = spawnSync(
      'unshare',
      [...isolated, disk, ...node, name, disk, temporaryFolder(t)],
      { encoding: 'utf8', timeout: 240_000 },
    );
    assert.equal(status, 0, stderr);
  });
