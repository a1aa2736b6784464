/**
 * Privacy ledgers recognize a document by the text that released versions read from it. This folder returns that text,
 * with its faults: a correction here would give protected documents a fresh budget. Nothing is trained on it.
 */
import { Prose } from './prose.ts';

export type ReleasedParser = (prose: Prose) => { write(markup: string): void; end?(): void };

/** For markup that was read as plain text. */
export const releasedSourceParser: ReleasedParser = (prose) => ({
  write: (markup) => prose.add(markup, true),
});

/** Of a streamed file. */
export class ReleasedText {
  readonly #prose = new Prose();
  readonly #parser: ReturnType<ReleasedParser>;
  #held = '';

  constructor(parserOf: ReleasedParser) {
    this.#parser = parserOf(this.#prose);
  }

  /** Parts are normalized one by one, so none ends between a letter and its accent. */
  write(markup: string): string {
    this.#parser.write(markup);
    const text = this.#held + this.#prose.take();
    this.#held = /\P{M}[\p{M}\u1160-\u11ff]*$/u.exec(text.slice(-64))?.[0] ?? '';
    return text.slice(0, text.length - this.#held.length);
  }

  end(): string {
    this.#parser.end?.();
    return this.#held + this.#prose.end();
  }
}
