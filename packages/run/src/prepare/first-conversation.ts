import type { TextPiece } from '@murmuration/documents';
import type { Tokenizer } from '@murmuration/tokenizer';

/** How much of a conversation is shown. */
const shownCharacters = 400;

/** Notes how the first conversation is learned: answers stand between » and «, and the rest is only read. */
export class FirstConversation {
  text = '';
  readonly #tokenizer: Tokenizer;

  constructor(tokenizer: Tokenizer) {
    this.#tokenizer = tokenizer;
  }

  note({ turns }: TextPiece): void {
    if (this.text !== '' || !turns) return;
    const parts = this.#tokenizer.arrange?.(turns) ?? [];
    this.text = parts
      .map(({ tokens, isLearned }) => [this.#tokenizer.decode(tokens), isLearned] as const)
      .map(([text, isLearned]) => (isLearned ? `»${text}«` : text))
      .join('')
      .slice(0, shownCharacters);
  }
}
