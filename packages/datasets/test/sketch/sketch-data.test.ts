import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { mill, zipOf } from '../../../documents/test/setting.ts';
import { sketchData } from '../../src/sketch/sketch-data.ts';

test('the sketch of a named ZIP recognizes its unpacked text', async (t) => {
  const [text, folder, other] = [Object.values(mill).join(''), temporaryFolder(t), temporaryFolder(t)];
  writeFileSync(join(folder, 'a.zip'), zipOf({ 'a.txt': text }));
  writeFileSync(join(other, 'a.txt'), text);
  const unpacked = await sketchData([other]);
  assert.notEqual(unpacked.fileSharing((await sketchData([join(folder, 'a.zip')])).stored), undefined);
  assert.equal(unpacked.fileSharing((await sketchData([folder])).stored), undefined);
});
