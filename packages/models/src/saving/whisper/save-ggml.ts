/** The file of whisper.cpp, as its `convert-h5-to-ggml.py` writes it. That is not GGUF. */
import { windowPositions, windowTokens } from '@murmuration/base';
import { letterOfByte } from '@murmuration/tokenizer';
import type { Checkpoint } from '../../checkpoint.ts';
import { frequencyBins, melFilters } from '../../speech/log-mel.ts';
import { vocabularyOf, whisperOf } from '../../speech/whisper.ts';
import { encodings } from '../encodings.ts';
import { writeOutput } from '../output.ts';

const magic = 0x67_67_6d_6c;

/** From the names of `transformers` to OpenAI's. */
const renamings: readonly (readonly [RegExp | string, string])[] = [
  [/^model\./, ''],
  ['.layers.', '.blocks.'],
  ['.self_attn', '.attn'],
  ['.encoder_attn', '.cross_attn'],
  ['attn_layer_norm', 'attn_ln'],
  ['final_layer_norm', 'mlp_ln'],
  ['encoder.layer_norm', 'encoder.ln_post'],
  ['decoder.layer_norm', 'decoder.ln'],
  ['q_proj', 'query'],
  ['k_proj', 'key'],
  ['v_proj', 'value'],
  ['out_proj', 'out'],
  ['fc1', 'mlp.0'],
  ['fc2', 'mlp.2'],
  ['embed_positions.weight', 'positional_embedding'],
  ['embed_tokens', 'token_embedding'],
];

const integers = (...values: readonly number[]): Uint8Array => new Uint8Array(Int32Array.from(values).buffer);

function tokenBytes({ tokenizer }: Checkpoint): Uint8Array {
  const byteOf = new Map(Array.from({ length: 256 }, (_, byte) => [letterOfByte[byte], byte]));
  const tokens = Object.entries(vocabularyOf(tokenizer).tokens).sort(([, one], [, other]) => one - other);
  const entries = tokens.flatMap(([token]) => {
    const bytes = [...token].map((letter) => byteOf.get(letter) ?? 0);
    return [...integers(bytes.length), ...bytes];
  });
  return Uint8Array.from([...integers(tokens.length), ...entries]);
}

/** Matrices are float16. */
export function saveGgml(path: string, checkpoint: Checkpoint, signal?: AbortSignal): Promise<void> {
  const { vocabulary, width, melBins, encoder, decoder } = whisperOf(checkpoint.config);
  return writeOutput(path, signal, async (output) => {
    await output.write(integers(magic, vocabulary, windowPositions, width, encoder.heads, encoder.layers));
    await output.write(integers(windowTokens, width, decoder.heads, decoder.layers, melBins, 1));
    await output.write(integers(melBins, frequencyBins));
    await output.write(new Uint8Array(melFilters(melBins).buffer));
    await output.write(tokenBytes(checkpoint));
    for (const [own, tensor] of checkpoint.tensors) {
      const name = renamings.reduce((each, [from, to]) => each.replace(from, to), own);
      const isHalf = tensor.shape.length > 1 && !name.endsWith('positional_embedding');
      const shape = /conv\d\.bias/.test(name) ? [...tensor.shape, 1] : tensor.shape;
      await output.write(integers(shape.length, name.length, Number(isHalf), ...shape.toReversed()));
      await output.write(new TextEncoder().encode(name));
      await output.writeTensor(own, tensor, encodings[isHalf ? 'float16' : 'float32']);
    }
  });
}
