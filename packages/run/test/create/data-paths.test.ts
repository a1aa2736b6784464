import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { settledDataPaths } from '../../src/create/data-paths.ts';

test('settledDataPaths gives paths that mean the same in every folder', () => {
  const here = process.cwd();
  assert.deepEqual(settledDataPaths(['.', here, 'no-such-folder/*.md']), [
    here,
    here,
    join(here, 'no-such-folder/*.md'),
  ]);
});

test('settledDataPaths refuses a path where nothing is', () => {
  assert.throws(() => settledDataPaths(['.', 'no-such-file']), {
    name: 'RunError',
    code: 'bad-option',
    message: 'Cannot read the data: there is no file or folder at no-such-file',
  });
});
