import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { blobChunkBytes, nameBlob, type SampleSettings } from '@murmuration/base';
import { trainVocabulary } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { openRunTokenizer } from '../../../src/batches/text/run-tokenizer.ts';

const text =
  'one two three four five six seven eight nine ten, and once more from the beginning, quickly, with other words between them. ';

test('openRunTokenizer opens the file that the run names, however long it is, and no other', (t) => {
  const made = trainVocabulary({
    vocabulary: 300,
    groups: [{ name: 'numbers', texts: [Buffer.from(text.repeat(20))] }],
  });
  const path = join(temporaryFolder(t), 'tokenizer.json');
  for (const spaces of [0, blobChunkBytes]) {
    const file = Buffer.concat([made.file, Buffer.alloc(spaces, ' ')]);
    const { vocabulary } = made;
    const data: SampleSettings = {
      kind: 'text',
      context: 8,
      tokenizer: { file: nameBlob(file).cid, bytes: file.length, vocabulary },
    };
    assert.throws(() => openRunTokenizer(data, join(path, 'none')), { code: 'disk' });
    writeFileSync(path, made.file.subarray(1));
    assert.throws(() => openRunTokenizer(data, path), { code: 'bad-tokenizer' });
    writeFileSync(path, file);
    const tokenizer = openRunTokenizer(data, path);
    assert.equal(tokenizer.decode(tokenizer.encode(text)), text);
  }
});
