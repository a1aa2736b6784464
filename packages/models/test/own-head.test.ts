/** Folders whose config ties the head to the embedding, and that contain a head all the same. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import {
  type Checkpoint,
  type CheckpointTensor,
  graphOf,
  openCheckpoint,
  saveFolder,
  saveGguf,
} from '../src/index.ts';
import { adapted } from './adapted.ts';
import { temporaryFolder } from './setting.ts';

const [embedding, head] = ['model.embed_tokens.weight', 'lm_head.weight'];

/** Both tables are larger than one piece of the comparison; the head's last value is `last`, all others are 1. */
async function opened(t: TestContext, last: number, configOf: (tied: object) => object): Promise<Checkpoint> {
  const { checkpoint } = readFixture('gemma3');
  const table = (value: number): CheckpointTensor => ({
    shape: [20_000, 16],
    storage: 'float32',
    read: () => new Float32Array(320_000).fill(1).fill(value, -1),
  });
  const tensors = new Map([...checkpoint.tensors, [embedding, table(1)], [head, table(last)]]);
  const folder = temporaryFolder(t);
  await saveFolder(folder, {
    ...checkpoint,
    config: { ...checkpoint.config, tie_word_embeddings: false },
    tensors,
  });
  const path = join(folder, 'config.json');
  const tied = { ...JSON.parse(readFileSync(path, 'utf8')), tie_word_embeddings: true };
  writeFileSync(path, JSON.stringify(configOf(tied)));
  return openCheckpoint(folder);
}

const headIn = (checkpoint: Checkpoint): number | bigint | undefined =>
  graphOf(checkpoint)
    .graph.initializers.find(({ name }) => name === head)
    ?.data.at(-1);

const configs: Readonly<Record<string, (tied: object) => object>> = {
  'by its config': (tied) => tied,
  'by default': (tied) => ({ ...tied, tie_word_embeddings: undefined }),
  'in text_config': (tied) => ({ model_type: 'gemma3', text_config: tied }),
};

for (const [where, configOf] of Object.entries(configs))
  test(`a head that is tied ${where} is kept if it differs from the embedding`, async (t) => {
    assert.equal(headIn(await opened(t, 1, configOf)), undefined);
    assert.equal(headIn(await opened(t, 2, configOf)), 2);
  });

test('such a head is in the exports of a fine-tuned model', async (t) => {
  const { merged } = adapted(
    await opened(t, 2, (tied) => ({
      ...tied,
      layer_types: ['sliding_attention', 'sliding_attention'],
      rope_parameters: undefined,
      query_pre_attn_scalar: 8,
    })),
  );
  const folder = temporaryFolder(t);
  await saveFolder(folder, merged);
  await saveGguf(join(folder, 'model.gguf'), merged);
  for (const path of [folder, join(folder, 'model.gguf')]) {
    assert.equal(openCheckpoint(path).config.tie_word_embeddings, false);
    assert.equal(headIn(openCheckpoint(path)), 2);
  }
});
