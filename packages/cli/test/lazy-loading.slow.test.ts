import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/** `datasets` imports a CommonJS package, and Node lists those that are loaded. */
const script = `
  import { createRequire } from 'node:module';
  import { createProgram } from '../src/program.ts';
  const hasLoaded = () => Object.keys(createRequire(import.meta.url).cache).some((path) => path.includes('papaparse'));
  const listed = (await createProgram(['--help'])).helpInformation();
  const hasLoadedStore = process.moduleLoadList.some((name) => name.includes('sqlite'));
  const help = (await createProgram()).helpInformation();
  const afterHelp = hasLoaded();
  await import('@murmuration/datasets');
  console.log(JSON.stringify({ help, listed, hasLoadedStore, afterHelp, afterImport: hasLoaded() }));
`;

test('createProgram prints its help without loading the data readers', () => {
  // In a process of its own: test files share one, with all that they have loaded.
  const flags = ['--conditions=murmuration-source', '--input-type=module', '--eval', script];
  const output = execFileSync(process.execPath, flags, { cwd: import.meta.dirname, encoding: 'utf8' });
  const { help, listed, ...loaded } = JSON.parse(output);
  assert.match(help, /Usage: murmur/);
  assert.equal(listed, help);
  assert.deepEqual(loaded, { hasLoadedStore: false, afterHelp: false, afterImport: true });
});
