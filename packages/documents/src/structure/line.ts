import { inlineCharactersMax, linkShareMin } from './defaults.ts';
import type { Role } from './role.ts';

/** The text of the block that is being read. */
export class Line {
  length = 0;
  isLeftOut = false;
  /** Whether all of its words are. */
  isBold = true;
  #linked = 0;
  #unlinked = 0;
  #pieces: string[] = [];

  get isLink(): boolean {
    return this.#linked >= linkShareMin * (this.#linked + this.#unlinked);
  }

  get end(): string {
    return this.#pieces.at(-1)?.at(-1) ?? '\n';
  }

  get text(): string {
    return this.#pieces.join('');
  }

  add(text: string, { isBold = false, isLink = false }: Pick<Role, 'isBold' | 'isLink'>): void {
    if (text === '') return;
    this.#pieces.push(text);
    this.length += text.length;
    if (!/[\p{L}\p{N}]/u.test(text)) return;
    this.isBold &&= isBold;
    if (isLink) this.#linked += text.length;
    else this.#unlinked += text.length;
  }

  /** Returns a function that rewrites what is added until it is called. */
  rewriting(rewrite: (text: string) => string): () => void {
    const [count, length] = [this.#pieces.length, this.length];
    return () => {
      if (this.length === length || this.length - length > inlineCharactersMax) return;
      const added = this.#pieces.splice(count).join('');
      const text = added.replace(/\S(.*\S)?/s, (words) => rewrite(words));
      if (text !== '') this.#pieces.push(text);
      this.length = length + text.length;
    };
  }
}
