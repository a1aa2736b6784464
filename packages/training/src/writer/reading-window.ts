import type { LanguageModel, Reading } from './language-model.ts';

/** Reads texts as they grow. Where they outgrow the context it goes on from its newer half. */
export class ReadingWindow {
  readonly #model: LanguageModel;
  #reading: Reading | undefined;
  /** Tokens that were read of the longest text. */
  #length = 0;

  constructor(model: LanguageModel) {
    this.#model = model;
  }

  /** Whole texts, each one token longer than before; gives the logits of what follows. */
  read(texts: readonly (readonly number[])[]): Promise<readonly Float32Array[]> {
    const { context } = this.#model;
    if (this.#reading && this.#length < context) {
      this.#length++;
      return this.#reading.read(texts.map((text) => text.slice(-1)));
    }
    const longest = Math.max(...texts.map(({ length }) => length));
    const kept = longest <= context ? longest : Math.ceil(context / 2);
    this.#length = kept;
    this.end();
    this.#reading = this.#model.begin();
    return this.#reading.read(texts.map((text) => text.slice(-kept)));
  }

  end(reason?: unknown): void {
    this.#reading?.end?.(reason);
  }
}
