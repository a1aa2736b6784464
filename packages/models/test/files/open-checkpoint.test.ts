import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { type Checkpoint, openCheckpoint } from '@murmuration/models';
import { openTokenizer, type TokenizerSource } from '@murmuration/tokenizer';
import { folderOf, readFixture } from '../setting.ts';

const architectures = 'llama llama3 qwen2 qwen3 gemma2 gemma3 phi3 gpt2 gptneox olmo2'.split(' ');

/** Settings of positions as `transformers` 5 writes them; published models have them by the earlier names. */
function positionsOf(config: Checkpoint['config']): object | undefined {
  const theta = config.rope_theta ?? config.rotary_emb_base;
  const share = config.partial_rotary_factor ?? config.rotary_pct;
  const original = config.original_max_position_embeddings;
  if (theta === undefined) return undefined;
  const positions = {
    rope_type: 'default',
    rope_theta: theta,
    ...(config.rope_scaling as object | undefined),
    ...(share !== undefined && { partial_rotary_factor: share }),
    ...(original !== undefined && { original_max_position_embeddings: original }),
  };
  const local = config.rope_local_base_freq;
  return local === undefined
    ? positions
    : { full_attention: positions, sliding_attention: { rope_type: 'default', rope_theta: local } };
}

describe('openCheckpoint finds in a GGUF file what its folder of Hugging Face has', () => {
  for (const name of architectures)
    it(name, (test) => {
      const files = readFixture(name);
      const path = folderOf(test, files);
      const folder = openCheckpoint(path);
      const gguf = openCheckpoint(join(path, 'model.gguf'));

      assert.deepEqual([...gguf.tensors.keys()].sort(), [...folder.tensors.keys()].sort());
      for (const [weight, tensor] of folder.tensors) {
        assert.deepEqual(gguf.tensors.get(weight)?.shape, tensor.shape, weight);
        assert.deepEqual(gguf.tensors.get(weight)?.read(), tensor.read(), weight);
      }

      const shared = Object.keys(gguf.config).filter((key) => key in folder.config);
      assert.ok(shared.length > 10);
      for (const key of shared) assert.deepEqual(gguf.config[key], folder.config[key], key);
      assert.deepEqual(positionsOf(gguf.config), folder.config.rope_parameters);

      const { file: _, specialTokens: named, ...marks } = gguf.tokenizer as TokenizerSource;
      const { file, specialTokens, ...expected } = folder.tokenizer as TokenizerSource;
      assert.deepEqual(marks, expected);
      assert.equal(named?.eos_token, specialTokens?.eos_token);
      assert.deepEqual(Buffer.from(file), files.get('tokenizer.json'));
      const tokenizer = openTokenizer(gguf.tokenizer as TokenizerSource);
      const reference = JSON.parse(String(files.get('tokens.json'))) as readonly [
        string,
        readonly number[],
      ][];
      for (const [text, tokens] of reference) assert.deepEqual([...tokenizer.encode(text)], tokens, text);
    });
});
