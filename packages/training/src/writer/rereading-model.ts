/** A graph that knows whole texts alone: all tokens are read again for each new one. */
import { type LanguageModel, rowsOf } from './language-model.ts';

/** What is used of the evaluator's model of this name. */
interface ExportedModel {
  readonly context: number;
  logits(tokens: BigInt64Array): Promise<Float32Array>;
  release(): Promise<void>;
}

export function createRereadingModel(model: ExportedModel): LanguageModel {
  const logitsOf = (tokens: readonly number[]): Promise<Float32Array> =>
    model.logits(BigInt64Array.from(tokens, BigInt));
  return {
    context: model.context,
    async *readAll(tokens) {
      yield* rowsOf(await logitsOf(tokens), tokens.length);
    },
    begin() {
      let texts: readonly (readonly number[])[] = [];
      return {
        async read(tokens) {
          texts = tokens.map((added, text) => [...(texts[text] ?? []), ...added]);
          const logits: Float32Array[] = [];
          for (const text of texts) {
            const all = await logitsOf(text);
            logits.push(all.subarray(-all.length / text.length));
          }
          return logits;
        },
      };
    },
    close: () => model.release(),
  };
}
