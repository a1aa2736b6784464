import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { batchBytes } from '../../src/defaults.ts';
import { tidyLines } from '../../src/formats/tidy-lines.ts';
import { mill, readAs, reasonFor } from '../setting.ts';

test('a text is the same however editors end its lines and its last one', async (t) => {
  const text = `${mill.hebrew}\n${mill.turkish}`;
  for (const written of [
    text,
    text.trimEnd(),
    `${text}\n \n\t\n`,
    text.replaceAll('\n', ' \r\n'),
    `\ufeff${text}`,
    text.replace('\n\n', '\n\r'),
  ])
    assert.deepEqual(await readAs(t, 'a.txt', written), { format: 'text', texts: [text] });
  assert.deepEqual((await readAs(t, 'a.md', 'one  \ntwo \n  \n')).texts, ['one  \ntwo\n']);
  assert.equal(await reasonFor(t, 'a.txt', ' \n\n'), 'contains no text');
});

test('tidyLines gives the same wherever its chunks end', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: fc.constantFrom('a', ' ', '\t', '\n', 'é') })), async (chunks) => {
      async function* each(): AsyncGenerator<Buffer> {
        for (const chunk of chunks) yield Buffer.from(chunk);
      }
      const tidy = Buffer.concat(await Array.fromAsync(tidyLines(each(), false))).toString();
      const text = chunks.join('');
      const end = text.trim() === '' || !text.includes('\n') ? '' : '\n';
      assert.equal(tidy, `${text.replace(/[ \t]+$/gm, '').trimEnd()}${end}`);
    }),
  );
});

test('tidyLines keeps no endless white space in memory', async () => {
  let given = 0;
  async function* endless(): AsyncGenerator<Buffer> {
    for (; given < 10; given++) yield Buffer.alloc(batchBytes, '\n');
  }
  for await (const some of tidyLines(endless(), false)) {
    assert.ok(some.length <= 2 * batchBytes);
    assert.ok(given < 3);
    return;
  }
});
