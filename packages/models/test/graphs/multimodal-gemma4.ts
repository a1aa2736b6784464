import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import type { Checkpoint, CheckpointTensor } from '../../src/index.ts';

/** The fixture `gemma4` beside towers, with `global_head_dim` and with unused weights in a layer that shares keys. */
export function multimodalGemma4(): Checkpoint {
  const { checkpoint } = readFixture('gemma4');
  const { per_layer_config: _, ...text } = checkpoint.config;
  const unused: CheckpointTensor = { shape: [2], storage: 'float32', read: () => Float32Array.of(1, 2) };
  const beside = [
    'vision_tower.x',
    'audio_tower.x',
    'embed_vision.x',
    'embed_audio.x',
    'language_model.layers.4.self_attn.k_norm',
  ];
  return {
    ...checkpoint,
    config: {
      model_type: 'gemma4',
      architectures: ['Gemma4ForConditionalGeneration'],
      text_config: { ...text, global_head_dim: 16 },
      vision_config: {},
      audio_config: {},
    },
    tensors: new Map([
      ...[...checkpoint.tensors].map(
        ([name, tensor]) => [name.replace('model.', 'model.language_model.'), tensor] as const,
      ),
      ...beside.map((name) => [`model.${name}.weight`, unused] as const),
    ]),
  };
}
