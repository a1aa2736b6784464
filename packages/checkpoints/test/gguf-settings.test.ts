import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { decoderIn } from '../src/graph-of.ts';
import { openCheckpoint, saveGguf } from '../src/index.ts';
import { temporaryFolder } from './setting.ts';

test('a GGUF file of Gemma 3 has the RoPE settings of each kind of layer', async (t) => {
  const { checkpoint } = readFixture('gemma3');
  const layers = [...checkpoint.tensors].filter(([name]) => name.includes('.0.'));
  const more = [2, 3, 4, 5].flatMap((layer) =>
    layers.map(([name, tensor]) => [name.replace('.0.', `.${layer}.`), tensor] as const),
  );
  const config = {
    ...checkpoint.config,
    num_hidden_layers: 6,
    layer_types: undefined,
    query_pre_attn_scalar: 8,
  };
  const path = join(temporaryFolder(t), 'model.gguf');
  await saveGguf(path, { ...checkpoint, config, tensors: new Map([...checkpoint.tensors, ...more]) });
  assert.deepEqual(decoderIn(openCheckpoint(path)).layers, decoderIn({ config }).layers);
});

for (const name of [
  'olmo3',
  'smollm3',
  'granite',
  'granitemoehybrid',
  'ministral',
  'ministral3',
  'apertus',
  'lfm2',
])
  test(`an architecture without a GGUF form is refused: ${name}`, (t) =>
    assert.rejects(saveGguf(join(temporaryFolder(t), 'model.gguf'), readFixture(name).checkpoint), {
      code: 'unfit',
      message: /Export a folder/,
    }));
