/** A Whisper with random weights and a token for each byte, in the layout of large-v3: 128 mel bins, and stacks of unequal depth. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { letterOfByte, writeByteLevelFile } from '@murmuration/tokenizer';
import { encodings } from '../packages/models/src/saving/encodings.ts';
import { writeSafetensors } from '../packages/models/src/saving/write-safetensors.ts';
import { toneOf, wavOf } from './tones.ts';

const specials =
  'endoftext startoftranscript en zh yue translate transcribe startoflm startofprev nospeech notimestamps'.split(
    ' ',
  );
const texts = [
  ...letterOfByte,
  ...[...specials, ...Array.from({ length: 1_501 }, (_, at) => (at / 50).toFixed(2))].map(
    (name) => `<|${name}|>`,
  ),
];
const [width, inner, melBins] = [32, 64, 128];
const layers = { encoder: 1, decoder: 2 };

export async function writeTinyWhisper(folder: string): Promise<void> {
  const random = createRandom('whisper');
  const tensors = new Map();
  function add(name: string, shape: number[], size: number, mean = 0) {
    const values = Float32Array.from(
      { length: shape.reduce((a, b) => a * b) },
      () => mean + size * (2 * random.unit() - 1),
    );
    tensors.set(`model.${name}`, { shape, read: () => values });
  }
  function addLayer(name: string, shape: number[], size = 0.2, mean = 0) {
    add(`${name}.weight`, shape, size, mean);
    if (!name.endsWith('k_proj')) add(`${name}.bias`, shape.slice(0, 1), 0.05);
  }
  addLayer('encoder.conv1', [width, melBins, 3]);
  addLayer('encoder.conv2', [width, width, 3]);
  add('encoder.embed_positions.weight', [1_500, width], 0.1);
  add('decoder.embed_positions.weight', [448, width], 0.5);
  add('decoder.embed_tokens.weight', [texts.length, width], 0.7);
  for (const [stack, count] of Object.entries(layers)) {
    addLayer(`${stack}.layer_norm`, [width], 0.1, 1);
    for (let index = 0; index < count; index++) {
      const layer = `${stack}.layers.${index}`;
      for (const attention of stack === 'decoder' ? ['self_attn', 'encoder_attn'] : ['self_attn']) {
        addLayer(`${layer}.${attention}_layer_norm`, [width], 0.1, 1);
        for (const name of ['q', 'k', 'v', 'out'])
          addLayer(`${layer}.${attention}.${name}_proj`, [width, width]);
      }
      addLayer(`${layer}.final_layer_norm`, [width], 0.1, 1);
      addLayer(`${layer}.fc1`, [inner, width]);
      addLayer(`${layer}.fc2`, [width, inner]);
    }
  }
  const config = {
    model_type: 'whisper',
    architectures: ['WhisperForConditionalGeneration'],
    vocab_size: texts.length,
    d_model: width,
    num_mel_bins: melBins,
    max_source_positions: 1_500,
    max_target_positions: 448,
    ...Object.fromEntries(
      Object.entries(layers).flatMap(([stack, count]) => [
        [`${stack}_layers`, count],
        [`${stack}_attention_heads`, 2],
        [`${stack}_ffn_dim`, inner],
      ]),
    ),
    ...Object.fromEntries(['bos', 'eos', 'pad'].map((name) => [`${name}_token_id`, 256])),
    decoder_start_token_id: 257,
  };
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  writeFileSync(
    join(folder, 'tokenizer.json'),
    writeByteLevelFile({ texts, isSpecial: (id) => id >= 256, merges: [] }),
  );
  await writeSafetensors(join(folder, 'model.safetensors'), { tensors, encoding: encodings.float16 });
}

/** A language in which the pitch of a tone is a word. */
export const pitches = { wa: 300, ke: 700, ʃõ: 1_500, मी: 3_200 };

/** Clips with a text file beside each. */
export function spokenWords(): Record<string, string | Uint8Array> {
  const words = Object.entries(pitches);
  const clips = Object.entries({ train: 32, test: 8 }).flatMap(([folder, count]) =>
    Array.from({ length: count }, (_, at) => {
      const [word, hertz] = words[at % words.length];
      return [
        [`${folder}/${at}.wav`, wavOf(toneOf(hertz, 0.3 + at / 100))],
        [`${folder}/${at}.txt`, at < words.length && folder === 'train' ? `${word} ${at}` : word],
      ];
    }),
  );
  return Object.fromEntries(clips.flat());
}
