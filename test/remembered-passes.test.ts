/** A missed dependency would keep a broken test green. */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { bundleCode } from '../scripts/bundle-code.ts';
import { createDependencies } from '../scripts/test/dependencies.ts';
import { openPassedBefore } from '../scripts/test/passed-before.ts';
import { checkoutFiles } from '../scripts/test/test-files.ts';
import { temporaryFolder } from './temporary-folder.ts';

const root = join(import.meta.dirname, '..');
const checkout = checkoutFiles(root);
const dependenciesOf = createDependencies(root, checkout);

test('tests of the command and of the package depend on every file that esbuild bundles', async (t) => {
  const bundled = (await bundleCode(temporaryFolder(t))).filter((file) => checkout.includes(file));
  assert.ok(bundled.length > 1_000);
  for (const file of ['packages/cli/test/murmur-process.ts', 'test/tutorials.slow.test.ts']) {
    const found = dependenciesOf(file);
    assert.deepEqual(
      bundled.filter((each) => !found.has(each)),
      [],
      file,
    );
  }
});

for (const [file, touching, other] of [
  ['packages/delta/test/execute.test.ts', 'packages/base/src/index.ts', 'packages/peer/src/index.ts'],
  [
    'packages/base/test/random.test.ts',
    'packages/base/test/fixtures/random.json',
    'packages/delta/src/index.ts',
  ],
  [
    'packages/peer/test/peer.test.ts',
    'packages/engine/src/shards/shard-worker.ts',
    'packages/cli/src/entry.ts',
  ],
  [
    'packages/store/test/crash.slow.test.ts',
    'packages/store/test/crash-writer.ts',
    'packages/store/test/open.test.ts',
  ],
  ['test/promises/promises.test.ts', 'test/promises/outside.py', 'docs/glossary.md'],
  [
    'test/trainer.slow.test.ts',
    'packages/trainer/python/murmuration_trainer/__main__.py',
    'packages/trainer/test/start-trainer.test.ts',
  ],
  ['test/train/plans.test.ts', 'test/train/plans/table.txt', 'test/train/learning.test.ts'],
  ['test/tutorials.slow.test.ts', 'docs/tutorials/hospitals.md', 'docs/glossary.md'],
])
  test(`${file} depends on ${touching}, and not on ${other}`, () => {
    assert.ok(checkout.includes(other));
    assert.deepEqual(
      [touching, other].filter((each) => dependenciesOf(file).has(each)),
      [touching],
    );
  });

test('a pass counts until an input changes, appears or vanishes, or the test fails', (t) => {
  const folder = temporaryFolder(t);
  const write = (file: string, text: string) => writeFileSync(join(folder, file), text);
  const open = (inputs = ['a', 'b']) => openPassedBefore(folder, new Map([['test', inputs]]));
  for (const file of ['a', 'b', 'c']) write(file, 'first');
  assert.ok(!open().has('test'));
  open().record('test', true);
  write('c', 'second');
  assert.ok(open().has('test'));
  assert.ok(!open(['a']).has('test') && !open(['a', 'b', 'c']).has('test'));
  write('b', 'second');
  assert.ok(!open().has('test'));
  write('b', 'first');
  assert.ok(open().has('test'));
  open().record('test', false);
  assert.ok(!open().has('test'));

  const running = open();
  rmSync(join(folder, 'b'));
  running.record('test', true);
  write('b', 'first');
  assert.ok(!open().has('test'), 'the input changed while the test ran');
});
