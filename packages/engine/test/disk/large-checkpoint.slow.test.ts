import assert from 'node:assert/strict';
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { block } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { openCheckpoints } from '../../src/disk/checkpoint.ts';

test('load takes a damaged file of more than 2 GiB for absent, and the other one', (t) => {
  const directory = temporaryFolder(t);
  const run = block('run');
  openCheckpoints(directory, run).save({ state: 'whole', arrays: [] });
  const large = join(directory, 'checkpoint-0');
  writeFileSync(large, readFileSync(join(directory, 'checkpoint-1')));
  truncateSync(large, 2 ** 31 + 4_096);
  assert.equal(openCheckpoints(directory, run).load()?.state, 'whole');
});
