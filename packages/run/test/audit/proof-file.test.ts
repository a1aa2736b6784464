import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { checkProofFile } from '../../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-proof-'));
after(() => rmSync(directory, { recursive: true }));

test('checkProofFile says what it expected where a file is none', async () => {
  const file = join(directory, 'notes.txt');
  for (const text of ['', 'my notes', 'été', '{"json": true}']) {
    writeFileSync(file, text);
    await assert.rejects(checkProofFile(file), {
      name: 'RunError',
      code: 'bad-file',
      message: /notes\.txt is not a proof/,
    });
  }
  await assert.rejects(checkProofFile(join(directory, 'missing')), { code: 'bad-file' });
});
