import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KiB } from '@murmuration/base';
import { createCueSearch } from '../../src/secrets/cues.ts';

test('createCueSearch finds a cue once at every offset, also across the borders of its parts', () => {
  const search = createCueSearch([{ cues: [' pw ', 'пароль', '00 00'] }]);
  for (const written of ['PW:', 'Пароль', '12-34'])
    for (const base of [0, 8 * KiB - 16])
      for (let offset = base; offset < base + 20; offset++) {
        const bytes = Buffer.from(' '.repeat(offset) + written);
        assert.deepEqual(
          search(bytes).map(({ at }) => at),
          [bytes.length - 2],
        );
        assert.deepEqual(search(bytes.subarray(0, -1)), []);
      }
});
