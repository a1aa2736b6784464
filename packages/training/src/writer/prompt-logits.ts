import { type LanguageModel, rowsOf } from './language-model.ts';

/** A token of one of several texts, with the logits that predict it. */
export interface Predicted {
  readonly text: number;
  readonly position: number;
  /** Absent at position 0. */
  readonly logits: Float32Array | undefined;
}

/** The logits after each token, in as few passes as the model allows. */
async function* logitsAfter(model: LanguageModel, tokens: readonly number[]): AsyncGenerator<Float32Array> {
  if (tokens.length === 0) return;
  if (model.logitsOf) return yield* rowsOf(await model.logitsOf(tokens), tokens.length);
  const reading = model.begin();
  if (reading.readAll) return yield* reading.readAll(tokens);
  for (const token of tokens) yield* await reading.read([[token]]);
}

/** All tokens of texts that fit into the context, those of each text in order. */
export async function* promptLogits(
  model: LanguageModel,
  texts: readonly (readonly number[])[],
): AsyncGenerator<Predicted> {
  for (const [text, tokens] of texts.entries()) {
    let position = 0;
    if (tokens.length > 0) yield { text, position, logits: undefined };
    for await (const logits of logitsAfter(model, tokens.slice(0, -1)))
      yield { text, position: ++position, logits };
  }
}
