/**
 * A base model may have a chat template whose end-of-turn token it never saw. All unseen tokens have nearly the same row
 * in the head, so while the head is frozen no fine-tuning can make the model prefer that one (QwenLM/Qwen3#1064).
 */
import type { TokenizerSource } from '@murmuration/tokenizer';
import type { Checkpoint, Values } from './checkpoint.ts';
import { stretchBytes, untrainedDistanceMax } from './defaults.ts';
import { decoderIn } from './graph-of.ts';
import { bordersOf } from './graphs/build-decoder.ts';
import { jsonOf } from './saving/gguf/tokenizer-values.ts';
import { endsOf } from './saving/tokenizer-files.ts';

function hasNearCopy(head: Values, token: number): boolean {
  const [rows = 0, width = 1] = head.shape;
  const whole = head.readRange ? undefined : head.read();
  function read(first: number, count: number): Float32Array {
    const values = whole?.subarray(first * width, (first + count) * width) ?? new Float32Array(count * width);
    head.readRange?.(first * width, values);
    return values;
  }
  const own = read(token, 1);
  const limit = untrainedDistanceMax ** 2 * own.reduce((sum, value) => sum + value * value, 0);
  const together = Math.ceil(stretchBytes / own.byteLength);
  for (let first = 0; first < rows; first += together) {
    const values = read(first, Math.min(together, rows - first));
    for (let row = 0; row * width < values.length; row++) {
      let squares = 0;
      for (let i = 0; i < width && squares <= limit; i++)
        squares += ((values[row * width + i] as number) - (own[i] as number)) ** 2;
      if (squares <= limit && first + row !== token) return true;
    }
  }
  return false;
}

/** Ends turns with the EOS token if the template's own token is untrained; otherwise returns `undefined`. */
export function withTrainedStop(
  checkpoint: Checkpoint,
  source: TokenizerSource,
): TokenizerSource | undefined {
  const { config, tensors } = checkpoint;
  const { chat, end } = source;
  if (chat === undefined || end === undefined) return undefined;
  const [stop = end] = endsOf(source);
  // An Instruct model names the token in its config, and may stop by a row that has moved very little.
  if ([end, config.eos_token_id].flat().includes(stop)) return undefined;
  const { head } = bordersOf(decoderIn(checkpoint), { has: (name) => tensors.has(name) }, checkpoint);
  if (!hasNearCopy(tensors.get(head) as Values, stop)) return undefined;
  const added = jsonOf(source).added_tokens;
  const [untrained, trained] = [stop, end].map((token) => added?.find(({ id }) => id === token)?.content);
  return untrained && trained && chat.includes(untrained)
    ? { ...source, chat: chat.split(untrained).join(trained) }
    : undefined;
}
