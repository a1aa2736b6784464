import type { Tokenizer } from '@murmuration/tokenizer';
import { createWriter, type LanguageModel } from '@murmuration/writer';
import type { Side, Task } from './side.ts';

/** The writer of `murmur generate`, with sampling and detokenization. */
export function murmurationSide(model: LanguageModel, tokenizer: Tokenizer, { prompt, tokens }: Task): Side {
  let logitsAtMs: number[] = [];
  const timed: LanguageModel = {
    context: model.context,
    begin() {
      const reading = model.begin();
      return {
        async read(texts) {
          const logits = await reading.read(texts);
          logitsAtMs.push(performance.now());
          return logits;
        },
      };
    },
    close: () => model.close(),
  };
  const writer = createWriter(timed, tokenizer);
  return {
    async turn() {
      logitsAtMs = [];
      await writer.write([{ tokens: prompt, ends: [] }], { temperature: 0, seed: '', tokensMax: tokens + 1 });
      return ((logitsAtMs[tokens] as number) - (logitsAtMs[0] as number)) / tokens;
    },
    close: () => writer.close(),
  };
}
