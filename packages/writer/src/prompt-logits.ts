import { type LanguageModel, rowsOf } from './language-model.ts';

/** A token of one of several texts, with the logits that predict it. */
export interface Predicted {
  readonly text: number;
  readonly position: number;
  /** Absent at position 0. */
  readonly logits: Float32Array | undefined;
}

/** All tokens of texts that fit into the context, those of each text in order. */
export async function* promptLogits(
  model: LanguageModel,
  texts: readonly (readonly number[])[],
): AsyncGenerator<Predicted> {
  if (model.logitsOf) {
    for (const [text, tokens] of texts.entries()) {
      const rows = rowsOf(await model.logitsOf(tokens), tokens.length);
      for (const position of tokens.keys()) yield { text, position, logits: rows[position - 1] };
    }
    return;
  }
  // A reading has logits for its last tokens only. Texts that have ended are padded.
  const reading = model.begin();
  const longest = Math.max(...texts.map(({ length }) => length));
  for (let position = 0; position < longest; position++) {
    const rows = position === 0 ? [] : await reading.read(texts.map((tokens) => [tokens[position - 1] ?? 0]));
    for (const [text, { length }] of texts.entries())
      if (position < length) yield { text, position, logits: rows[text] };
  }
}
