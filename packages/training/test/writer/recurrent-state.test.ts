import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { createRememberingModel } from '../../src/writer/remembering-model.ts';

for (const name of ['lfm2', 'qwen3_5', 'gemma4', 'gemma4-k-eq-v'])
  test(`texts of unlike lengths keep their states while the KV cache grows: ${name}`, async (t) => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const model = await createRememberingModel(checkpoint, { threads: 1, bits: 32 });
    t.after(() => model.close());
    const reading = model.begin();
    const length = tokens[0]?.length ?? 0;
    const vocabulary = logits.length / tokens.length / length;
    for (let end = 1; end < 10; end++) {
      const given = await reading.read(
        tokens.map((text, at) => text.slice(end > 1 ? end + 2 * at - 1 : 0, end + 2 * at)),
      );
      for (const [at, row] of given.entries()) {
        const from = (at * length + end + 2 * at - 1) * vocabulary;
        assert.ok(
          row.every((value, index) => Math.abs(value - (logits[from + index] as number)) < 1e-4),
          `text ${at}, step ${end}`,
        );
      }
    }
  });
