import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { openCheckpoint } from '@murmuration/models';
import { TokenizerError } from '@murmuration/tokenizer';
import { fc } from '../../../../../test/properties.ts';
import { CheckpointError } from '../../../src/errors.ts';
import { folderOf, readFixture } from '../../setting.ts';

const whole = readFixture('llama3').get('model.gguf') as Buffer;
const magic = Buffer.from('GGUF');
const uint32 = (value: number): Buffer => Buffer.from(Uint32Array.of(value).buffer);
const uint64 = (value: bigint): Buffer => Buffer.from(BigUint64Array.of(value).buffer);
const text = (value: string): Buffer => Buffer.concat([uint64(BigInt(value.length)), Buffer.from(value)]);

/** Opens a file with these bytes. */
function opener(test: TestContext): (bytes: Uint8Array) => void {
  const path = join(folderOf(test, []), 'model.gguf');
  return (bytes) => {
    writeFileSync(path, bytes);
    for (const tensor of openCheckpoint(path).tensors.values()) tensor.read();
  };
}

describe('openCheckpoint of a GGUF file', () => {
  it('refuses one that ends too early, wherever that is', async (test) => {
    const open = opener(test);
    assert.doesNotThrow(() => open(whole));
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: whole.length - 1 }), (length) => {
        assert.throws(() => open(whole.subarray(0, length)), CheckpointError);
      }),
      { numRuns: 100 },
    );
  });

  it('opens or refuses one with wrong bytes, and fails in no other way', async (test) => {
    const open = opener(test);
    const headerBytes = whole.length / 2;
    const change = fc.tuple(fc.integer({ min: 0, max: headerBytes }), fc.integer({ min: 0, max: 255 }));
    await fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 4 }), (changes) => {
        const bytes = Buffer.from(whole);
        for (const [at, value] of changes) bytes[at] = value;
        try {
          open(bytes);
        } catch (error) {
          assert.ok(error instanceof CheckpointError || error instanceof TokenizerError, String(error));
        }
      }),
      { numRuns: 200 },
    );
  });

  it('does not believe the sizes in its header', (test) => {
    const open = opener(test);
    const huge = 2n ** 52n;
    const start = [magic, uint32(3)];
    const list = [text('a'), uint32(9), uint32(4), uint64(huge)];
    for (const parts of [
      [...start, uint64(huge), uint64(0n)],
      [...start, uint64(0n), uint64(huge)],
      [...start, uint64(0n), uint64(1n), uint64(huge)],
      [...start, uint64(0n), uint64(1n), ...list],
      [...start, uint64(0n), uint64(2n ** 64n - 1n)],
    ])
      assert.throws(() => open(Buffer.concat(parts)), { name: 'CheckpointError', code: 'bad-checkpoint' });
  });

  it('says what is wrong, and what to do', (test) => {
    const open = opener(test);
    const said = (key: string, ...value: readonly Uint8Array[]): Buffer =>
      Buffer.concat([magic, uint32(3), uint64(0n), uint64(1n), text(key), ...value]);
    const cases: readonly (readonly [Uint8Array, string, RegExp])[] = [
      [Buffer.from('PK\u0003\u0004 and more'), 'no-checkpoint', /is not a GGUF file/],
      [Buffer.from('version https://git-lfs.github.com/spec/v1\n'), 'bad-checkpoint', /git lfs pull/],
      [
        Buffer.concat([magic, uint32(1), Buffer.alloc(16)]),
        'bad-checkpoint',
        /version 1 is not supported \(supported: 2 and 3/,
      ],
      [
        said('split.count', uint32(4), uint32(3)),
        'bad-checkpoint',
        /one of 3 shards.*llama-gguf-split --merge/,
      ],
      [
        said('general.architecture', uint32(8), text('mamba')),
        'unknown-architecture',
        /mamba is not supported.*llama/,
      ],
      [said('general.architecture', uint32(4), uint32(7)), 'bad-checkpoint', /expected a string/],
    ];
    for (const [bytes, code, message] of cases)
      assert.throws(() => open(bytes), { name: 'CheckpointError', code, message });
  });
});
