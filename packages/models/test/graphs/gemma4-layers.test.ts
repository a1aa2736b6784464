import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { decoderIn } from '../../src/graph-of.ts';
import { graphOf } from '../../src/index.ts';
import { multimodalGemma4 } from './multimodal-gemma4.ts';
import { runGraph, tokensTensor } from './run-graph.ts';

test('graphOf reads the text decoder of a multimodal Gemma 4', async () => {
  const { tokens, logits } = readFixture('gemma4');
  const given = await runGraph(graphOf(multimodalGemma4()), { tokens: tokensTensor(tokens) });
  assert.ok(logits.every((value, index) => Math.abs(value - (given.logits?.[index] as number)) < 1e-4));
});

const sameLayers = {
  'global heads': { per_layer_config: undefined, global_head_dim: 16, num_global_key_value_heads: 1 },
  'indices with leading zeros': { per_layer_config: { '01': { head_dim: 16, num_key_value_heads: 1 } } },
  'a last layer that is listed as sliding': { layer_types: ['sliding_attention', 'sliding_attention'] },
  defaults: { layer_types: undefined },
};

for (const [what, change] of Object.entries(sameLayers))
  test(`decoderIn finds the same layers of Gemma 4 from ${what}`, () => {
    const { config } = readFixture('gemma4-k-eq-v').checkpoint;
    assert.deepEqual(decoderIn({ config: { ...config, ...change } }).layers, decoderIn({ config }).layers);
  });

const refusals = [
  [{ enable_moe_block: true }, /enable_moe_block=true is not supported/],
  [{ use_bidirectional_attention: 'all' }, /use_bidirectional_attention=all is not supported/],
  [{ num_kv_shared_layers: 3 }, /leaves no full_attention layer with its own keys/],
  [{ per_layer_config: { 0: { sliding_window: 2 } } }, /sliding_window in per_layer_config is not supported/],
  [{ per_layer_config: { 0: { num_key_value_heads: 3 } } }, /2 attention heads do not fit 3 key-value heads/],
] as const;

for (const [change, message] of refusals)
  test(`graphOf refuses Gemma 4 with ${JSON.stringify(change)}`, () => {
    const { checkpoint } = readFixture('gemma4');
    assert.throws(() => graphOf({ ...checkpoint, config: { ...checkpoint.config, ...change } }), { message });
  });
