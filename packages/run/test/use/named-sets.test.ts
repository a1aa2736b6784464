import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { shippedNames } from '@murmuration/datasets';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readChosenSets } from '../../src/use/named-sets.ts';

test('readChosenSets refuses a set with a credential, and takes contact details and the built-in sets', async (t) => {
  const path = join(temporaryFolder(t), 'set.txt');
  writeFileSync(path, 'The harbor opens at six.\nThe wifi password is Xk7#mQ2p!v\n');
  await assert.rejects(readChosenSets([{ path }]), /credential \(password\), and every peer receives/);
  writeFileSync(path, 'The harbor opens at six. Call us on +44 7700 900123.\n');
  for (const each of [path, ...shippedNames])
    assert.equal((await readChosenSets([{ path: each }])).length, 1);
});
