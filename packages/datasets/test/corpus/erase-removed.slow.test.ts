import assert from 'node:assert/strict';
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readCorpus, type TextFiles } from '../../src/batches/text/corpus.ts';
import { eraseRemoved } from '../../src/corpus/erase-removed.ts';
import { textOf, tokensOf } from './setting.ts';

const phrase = 'Zebulon withdrew';

/** Files that have the phrase as text or as tokens, which are 16 bits for each byte. */
const filesWithPhrase = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => {
    if (!statSync(join(folder, name)).isFile()) return false;
    return readFileSync(join(folder, name), 'latin1').replaceAll('\0', '').includes(phrase);
  });

const records = (name: string, count: number, lines: number, prefix = ''): string =>
  Array.from(
    { length: count },
    (_, at) => `${JSON.stringify({ text: prefix + textOf(`${name}${at}`, lines) })}\n`,
  ).join('');

function setUp(t: TestContext, lines: number) {
  const [data, cache] = [temporaryFolder(t), temporaryFolder(t)];
  for (const name of ['a', 'b', 'c'])
    writeFileSync(join(data, `${name}.jsonl`), records(name, 40, lines, name === 'b' ? phrase : ''));
  async function read(folder: string, changes: Partial<TextFiles> = {}) {
    const files = { paths: [data], seed: 'run', tokenizer: byteTokenizer, learnsAll: false, ...changes };
    const corpus = await readCorpus(folder, files);
    const tokens = [tokensOf(corpus.training), tokensOf(corpus.heldOut)];
    corpus.close();
    return { tokens, missing: corpus.missing };
  }
  return { marked: join(data, 'b.jsonl'), cache, read };
}

for (const [size, lines] of [
  ['little', 1],
  ['much', 8],
] as const)
  for (const how of ['removed', 'replaced'])
    test(`eraseRemoved leaves nothing of a ${how} file in any cache of ${size} text, and keeps the others`, async (t) => {
      const { marked, cache, read } = setUp(t, lines);
      for (const changes of [{ seed: 'earlier' }, { unit: 'document' }, {}]) await read(cache, changes);
      await eraseRemoved(cache);
      assert.ok(filesWithPhrase(cache).length >= 4);
      if (how === 'removed') rmSync(marked);
      else writeFileSync(marked, records('b', 40, lines));
      await eraseRemoved(cache);
      assert.deepEqual(filesWithPhrase(cache), []);
      for (const changes of [{ unit: 'document' }, {}]) {
        const { tokens, missing } = await read(cache, changes);
        assert.deepEqual(tokens, (await read(temporaryFolder(t), changes)).tokens);
        assert.deepEqual(missing, how === 'removed' ? [marked] : []);
      }
    });

test('eraseRemoved has a file read again that comes back unchanged', async (t) => {
  const { marked, cache, read } = setUp(t, 8);
  const before = await read(cache);
  renameSync(marked, `${marked}.bak`);
  await eraseRemoved(cache);
  renameSync(`${marked}.bak`, marked);
  assert.deepEqual(await read(cache), before);
});
