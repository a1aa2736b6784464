import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import { byteTokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import {
  readCorpus,
  readCorpusOnce,
  removeOnceRead,
  type TextCorpus,
} from '../../../src/batches/text/corpus.ts';
import { french } from '../../setting.ts';

const read = async (t: TestContext, paths: readonly string[], once?: 'all'): Promise<TextCorpus> => {
  const files = { paths, seed: 'seed', tokenizer: byteTokenizer, learnsAll: true };
  const folder = temporaryFolder(t);
  const corpus = await (once ? readCorpusOnce(folder, files, 0) : readCorpus(folder, files));
  t.after(() => corpus.close());
  return corpus;
};

test('readCorpus passes on why there is no text, with the codes of the engine', async (t) => {
  const folder = temporaryFolder(t);
  await assert.rejects(read(t, [join(folder, 'missing')]), {
    name: 'EngineError',
    code: 'bad-data-path',
    message: /missing: no such file or folder/,
  });
  await assert.rejects(read(t, [folder]), { name: 'EngineError', code: 'bad-data-path' });
});

test('readCorpus trains on all of a text that is too short, or too repetitive, to hold some out', async (t) => {
  const path = join(temporaryFolder(t), 'short.txt');
  for (const text of ['hello', 'one line\n'.repeat(2_000)]) {
    writeFileSync(path, text);
    const { training, heldOut } = await read(t, [path]);
    assert.deepEqual([training.bytes, heldOut.length], [text.length, 0]);
  }
});

test('readCorpus keeps every held-out stretch out of training', async (t) => {
  const [{ training, heldOut }, all] = [await read(t, [french]), await read(t, [french], 'all')];
  assert.ok(heldOut.bytes > 4_000 && training.bytes > 8 * heldOut.bytes * 0.5);
  assert.ok(all.training.bytes >= training.bytes + heldOut.bytes);
  const text = (stream: TokenStream): string => {
    const tokens = new Uint32Array(stream.length);
    stream.read(0, tokens);
    return Buffer.from(tokens.filter((token) => token < 256)).toString('latin1');
  };
  const known = text(training);
  const windows = text(heldOut).match(/[^\n]{80,}/g) ?? [];
  assert.ok(windows.length > 10);
  for (const line of windows) assert.ok(!known.includes(line), line);
});

test('readCorpusOnce leaves nothing behind, and removeOnceRead what a killed process left', async (t) => {
  const folder = temporaryFolder(t);
  const files = { paths: [french], seed: 'seed', tokenizer: byteTokenizer, learnsAll: true };
  const first = await readCorpusOnce(folder, files, 0);
  const [left] = [await readCorpusOnce(folder, files)];
  first.close();
  assert.equal(readdirSync(folder).length, 1);
  removeOnceRead(folder);
  assert.equal(readdirSync(folder).length, 0);
  left.close();
  await assert.rejects(readCorpusOnce(folder, { ...files, paths: [folder] }), { code: 'bad-data-path' });
  assert.equal(readdirSync(folder).length, 0);
});

test('readCorpus with a limit takes the beginning of a text, whatever file it ends in', async (t) => {
  const files = {
    paths: [french],
    seed: 'seed',
    tokenizer: byteTokenizer,
    learnsAll: true,
    bytesMax: 30_000,
  };
  const { training, close } = await readCorpusOnce(temporaryFolder(t), files, 0);
  assert.ok(training.bytes >= 30_000, `${training.bytes}`);
  close();
});
