import assert from 'node:assert/strict';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { openCheckpoint } from '@murmuration/models';
import type { CheckpointErrorCode } from '../../../src/errors.ts';
import { folderOf, readFixture } from '../../setting.ts';

/** A safetensors file with this header, and so many bytes after it. */
function safetensorsOf(header: object, bytes = 0): Buffer {
  const text = Buffer.from(JSON.stringify(header));
  const length = Buffer.alloc(8);
  length.writeBigUInt64LE(BigInt(text.length));
  return Buffer.concat([length, text, Buffer.alloc(bytes)]);
}

const config = Buffer.from('{"model_type":"llama"}');
const weight = { dtype: 'F32', shape: [2, 3], data_offsets: [0, 24] };

function assertRefused(path: string, code: CheckpointErrorCode, message: RegExp): void {
  assert.throws(() => openCheckpoint(path), { name: 'CheckpointError', code, message });
}

describe('openCheckpoint of a folder', () => {
  it('reads weights from several files, and needs no tokenizer', (test) => {
    const folder = folderOf(test, [
      ['config.json', config],
      [
        'model.safetensors.index.json',
        Buffer.from('{"weight_map":{"a":"model-1.safetensors","b":"model-2.safetensors"}}'),
      ],
      ['model-1.safetensors', safetensorsOf({ __metadata__: { format: 'pt' }, a: weight }, 24)],
      ['model-2.safetensors', safetensorsOf({ b: { ...weight, dtype: 'BF16', data_offsets: [4, 16] } }, 16)],
    ]);
    const { tensors, tokenizer } = openCheckpoint(folder);
    assert.deepEqual(
      [...tensors].map(([name, { shape, storage }]) => [name, shape, storage]),
      [
        ['a', [2, 3], 'float32'],
        ['b', [2, 3], 'bfloat16'],
      ],
    );
    assert.deepEqual(tensors.get('b')?.read(), new Float32Array(6));
    assert.equal(tokenizer, undefined);

    rmSync(join(folder, 'model-2.safetensors'));
    assertRefused(folder, 'bad-checkpoint', /model-2.safetensors is missing/);
  });

  it('leaves out masks that are no weights', (test) => {
    const mask = { dtype: 'BOOL', shape: [4], data_offsets: [24, 28] };
    const folder = folderOf(test, [
      ['config.json', config],
      ['model.safetensors', safetensorsOf({ a: weight, mask }, 28)],
    ]);
    assert.deepEqual([...openCheckpoint(folder).tensors.keys()], ['a']);
  });

  it('does not read beyond a file that was cut after it was opened', (test) => {
    const folder = folderOf(test, [
      ['config.json', config],
      ['model.safetensors', safetensorsOf({ a: weight }, 24)],
    ]);
    const tensor = openCheckpoint(folder).tensors.get('a');
    writeFileSync(join(folder, 'model.safetensors'), safetensorsOf({ a: weight }, 20));
    assert.throws(() => tensor?.read(), { code: 'bad-checkpoint', message: /truncated/ });
  });
});

describe('openCheckpoint says what to do with a folder of', () => {
  const withWeights = (test: TestContext, bytes: Uint8Array, settings = config): string =>
    folderOf(test, [
      ['config.json', settings],
      ['model.safetensors', bytes],
    ]);

  it("PyTorch's own weights", (test) => {
    const folder = folderOf(test, [
      ['config.json', config],
      ['pytorch_model.bin', Buffer.alloc(9)],
    ]);
    assertRefused(folder, 'no-checkpoint', /AutoModelForCausalLM.from_pretrained\("[^"]+"\).save_pretrained/);
    renameSync(join(folder, 'pytorch_model.bin'), join(folder, 'pytorch_model-00001-of-00002.bin'));
    assertRefused(folder, 'no-checkpoint', /save_pretrained/);
    rmSync(join(folder, 'config.json'));
    assertRefused(folder, 'no-checkpoint', /has no config.json\. Download the remaining files/);
  });

  it('a GGUF file, an adapter, nothing, or no folder at all', (test) => {
    assertRefused(folderOf(test, [['tiny.gguf', config]]), 'no-checkpoint', /tiny\.gguf/);
    const adapter = folderOf(test, [['adapter_model.safetensors', safetensorsOf({})]]);
    assertRefused(adapter, 'no-checkpoint', /merge_and_unload/);
    assertRefused(folderOf(test, []), 'no-checkpoint', /has no config.json/);
    assertRefused(join(adapter, 'nothing'), 'no-checkpoint', /does not exist/);
    assertRefused(
      join(adapter, 'adapter_model.safetensors'),
      'no-checkpoint',
      /a single file.* Pass the model's folder/,
    );
  });

  it('weights that are no numbers to train', (test) => {
    const settings = Buffer.from('{"quantization_config":{"quant_method":"gptq"}}');
    assertRefused(
      withWeights(test, safetensorsOf({}), settings),
      'unknown-architecture',
      /quantized with gptq/,
    );
    const eight = safetensorsOf({ a: { ...weight, dtype: 'F8_E4M3' } }, 24);
    assertRefused(withWeights(test, eight), 'unknown-architecture', /a has the unsupported dtype F8_E4M3/);
  });

  it('files that are damaged, cut or something else', (test) => {
    const cases: readonly (readonly [Uint8Array, RegExp])[] = [
      [Buffer.alloc(0), /needs at least 8\./],
      [Buffer.from('version https://git-lfs.github.com/spec/v1\noid sha256:0'), /git lfs pull/],
      [Buffer.from('<!DOCTYPE html><html>'), /not a safetensors file/],
      [safetensorsOf({ a: weight }).subarray(0, 20), /truncated/],
      [safetensorsOf({ a: weight }, 23), /truncated/],
      [safetensorsOf({ a: { ...weight, data_offsets: [0, 20] } }, 24), /a has 20 bytes, expected 24/],
      [safetensorsOf({ a: { ...weight, shape: [2 ** 40, 2 ** 40] } }, 24), /invalid shape/],
      [safetensorsOf({ a: { ...weight, shape: [-1] } }, 24), /a has no dtype, shape/],
      [safetensorsOf({ a: 1 }, 24), /a has no dtype, shape/],
      [safetensorsOf([weight], 24), /expected a JSON object/],
    ];
    for (const [bytes, message] of cases) assertRefused(withWeights(test, bytes), 'bad-checkpoint', message);
    const noJson = withWeights(test, safetensorsOf({}), Buffer.from('{"a":'));
    assertRefused(noJson, 'bad-checkpoint', /config.json is damaged: expected JSON/);
  });

  it('shards that lie elsewhere', (test) => {
    const list = Buffer.from('{"weight_map":{"a":"../secret.safetensors"}}');
    const folder = folderOf(test, [
      ['config.json', config],
      ['model.safetensors.index.json', list],
    ]);
    assertRefused(folder, 'bad-checkpoint', /not a file name in the same folder/);
  });

  it('a tokenizer of an earlier format', (test) => {
    const files = new Map([...readFixture('gpt2')].filter(([name]) => !name.startsWith('tokenizer')));
    const folder = folderOf(test, [...files, ['vocab.json', config]]);
    assert.throws(() => openCheckpoint(folder), { name: 'TokenizerError', code: 'old-format' });
  });
});
