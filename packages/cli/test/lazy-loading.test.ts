import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { createProgram } from '../src/program.ts';

/** `datasets` imports this CommonJS package, and Node lists those that are loaded. */
const hasLoadedReaders = (): boolean =>
  Object.keys(createRequire(import.meta.url).cache).some((path) => path.includes('papaparse'));

test('createProgram prints its help without loading the data readers', async () => {
  assert.match(createProgram().helpInformation(), /Usage: murmur/);
  assert.equal(hasLoadedReaders(), false);
  await import('@murmuration/datasets');
  assert.equal(hasLoadedReaders(), true);
});
