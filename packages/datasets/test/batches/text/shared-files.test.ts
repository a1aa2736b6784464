import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { shareFiles } from '../../../src/batches/text/shared-files.ts';

test('shareFiles knows a file by its folder, a pattern, a link, and another way to write it', (t) => {
  const folder = temporaryFolder(t);
  const [french, other] = [join(folder, 'texts', 'fr'), join(folder, 'texts-2')];
  mkdirSync(french, { recursive: true });
  mkdirSync(other);
  const [a, b] = [join(french, 'a.txt'), join(french, '..b.txt')];
  for (const path of [a, b, join(other, 'c.txt')]) writeFileSync(path, 'text');
  symlinkSync(french, join(folder, 'link'));
  const same: readonly (readonly [string, string])[] = [
    [a, a],
    [a, join(folder, 'texts')],
    [b, french],
    [join(folder, 'texts'), a],
    [join(french, '*.txt'), a],
    [join(folder, 'link', 'a.txt'), french],
    [`${folder}/texts/../texts/fr/a.txt`, a],
    [join(folder, 'gone'), join(folder, 'gone')],
  ];
  for (const [path, trained] of same) assert.ok(shareFiles([path], [trained]), `${path}, ${trained}`);
  const different: readonly (readonly [string, string])[] = [
    [other, join(folder, 'texts')],
    [a, b],
    [join(other, '*.txt'), a],
  ];
  for (const [path, trained] of different) assert.ok(!shareFiles([path], [trained]), `${path}, ${trained}`);
  assert.equal(shareFiles([a], []), false);
});

test('shareFiles ignores letter case where the file system does', (t) => {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, 'Texts'));
  const isSame = mkdirSync(join(folder, 'texts'), { recursive: true }) === undefined;
  assert.equal(shareFiles([join(folder, 'texts')], [join(folder, 'Texts')]), isSame);
});
