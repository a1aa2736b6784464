import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { FactError } from '@murmuration/base';
import { readTokenizerFiles } from '@murmuration/tokenizer';
import { evaluate, exportModel, found, generate, modelFromFile } from '../../src/index.ts';

const fixture = fileURLToPath(new URL('./fixtures/small-gpt2', import.meta.url));
const text = fileURLToPath(new URL('../../../engine/test/fixtures/french.txt', import.meta.url));
const expected = JSON.parse(readFileSync(join(fixture, 'expected.json'), 'utf8')) as {
  readonly context: number;
  readonly tokens: number;
  readonly bytes: number;
  readonly loss: number;
};

describe('a model of text from PyTorch, with its own tokenizer', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-text-'));
  const folder = join(directory, 'gpt2');
  cpSync(fixture, folder, { recursive: true });
  const file = join(folder, 'model.onnx');
  writeFileSync(file, gunzipSync(readFileSync(join(fixture, 'model.onnx.gz'))));
  after(() => rmSync(directory, { recursive: true, force: true }));

  const read = (tokenizer?: string) =>
    modelFromFile({
      file,
      text: {},
      loss: { kind: 'cross-entropy' },
      context: expected.context,
      ...(tokenizer && { tokenizer }),
    });

  test("has PyTorch's loss on a text, in a peer's folder and exported", async () => {
    const store = join(directory, 'peer');
    const { model, batch } = await read(folder);
    await found({ directory: store, name: 'text', model, batch });
    const exported = join(directory, 'exported.onnx');
    const { tokenizer = '' } = await exportModel({ directory: store, file: exported });
    assert.deepEqual(readTokenizerFiles(tokenizer), readTokenizerFiles(folder));
    for (const place of [{ directory: store, part: 'all' }, { file: exported }] as const) {
      const [result] = await evaluate({ ...place, data: [text] });
      assert.equal(result?.measured, expected.tokens);
      assert.equal(result?.bytes, expected.bytes);
      assert.ok(Math.abs((result?.loss ?? 0) - expected.loss) < 1e-4, `${result?.loss}, ${expected.loss}`);
      const bits = (expected.loss * expected.tokens) / Math.LN2 / expected.bytes;
      assert.ok(Math.abs((result?.bitsPerByte ?? 0) - bits) < 1e-3);
    }
    const options = { prompt: 'La ', bytes: 40, temperature: 0 };
    const written = await generate({ directory: store, ...options });
    assert.match(written, /\p{L}{2}/u);
    assert.equal(await generate({ file: exported, ...options }), written);
  });

  test('is refused for more tokens than it knows positions of', async () => {
    const how = { file, text: {}, tokenizer: folder, loss: { kind: 'cross-entropy' } } as const;
    await assert.rejects(modelFromFile({ ...how, context: expected.context + 1 }), {
      code: 'bad-option',
      message: `context: must be at most ${expected.context} (the model's maximum sequence length), got ${expected.context + 1}`,
    });
  });

  test('is refused without its tokenizer, or with another one', async () => {
    const isRefused = (error: unknown): boolean =>
      error instanceof FactError && error.code === 'bad-tokenizer' && error.message.includes('600 tokens');
    await assert.rejects(read(), isRefused);
    const other = join(directory, 'other.json');
    const json = JSON.parse(readFileSync(join(folder, 'tokenizer.json'), 'utf8'));
    json.added_tokens.push({ ...json.added_tokens[0], id: 600, content: '<|one more|>' });
    writeFileSync(other, JSON.stringify(json));
    await assert.rejects(read(other), isRefused);
  });
});
