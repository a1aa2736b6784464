import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from '../temporary-folder.ts';
import { privacyMutants } from './privacy-mutants.ts';

const program = fileURLToPath(new URL('privacy-mutants.ts', import.meta.url));
const audit = (t, name: string) =>
  promisify(execFile)(process.execPath, [
    '--conditions=murmuration-source',
    program,
    name,
    temporaryFolder(t),
  ]);

test('a language model passes the audit', (t) => audit(t, 'none'));

for (const { name, shows } of privacyMutants)
  test(`the audit of a language model catches ${name}`, (t) =>
    assert.rejects(audit(t, name), { stderr: new RegExp(`^Error: .*${shows.source}`, 'm') }));
