import { whitespace } from './character-set.ts';
import { absent, root, TokenTrie } from './models/token-trie.ts';

export interface AddedToken {
  readonly id: number;
  readonly content: string;
  readonly special?: boolean;
  readonly normalized?: boolean;
  readonly single_word?: boolean;
  readonly lstrip?: boolean;
  readonly rstrip?: boolean;
}

/** A stretch of text, or the token that it is. */
export type TakeSection = (from: number, to: number, token: number | undefined) => void;

/** Whether what stands there may be a special token. */
export type MayBeSpecial = (from: number, to: number) => boolean;

const endsWithWord = /[\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}]$/u;
const startsWithWord = /^[\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}]/u;

/** Finds tokens that are no words of the model: the longest at each place, from left to right. */
export class AddedTokenFinder {
  private readonly tokens: ReadonlyMap<number, AddedToken>;
  private readonly trie: TokenTrie;
  private readonly isEmpty: boolean;

  /** @param contentOf How a token is written in the text that is searched. */
  constructor(tokens: readonly AddedToken[], contentOf: (token: AddedToken) => string) {
    const found = tokens.filter((token) => contentOf(token) !== '');
    this.isEmpty = found.length === 0;
    this.tokens = new Map(found.map((token) => [token.id, token]));
    this.trie = new TokenTrie(found.map((token) => [contentOf(token), token.id]));
  }

  split(text: string, mayBeSpecial: MayBeSpecial, take: TakeSection): void {
    let done = 0;
    for (let at = 0; !this.isEmpty && at < text.length; at++) {
      if (this.trie.step(root, text.charCodeAt(at)) === root) continue;
      const { id, end } = this.longestAt(text, at);
      if (id === absent) continue;
      const token = this.tokens.get(id) as AddedToken;
      const isRefused =
        (token.special && !mayBeSpecial(at, end)) || (token.single_word && !isAlone(text, at, end));
      if (!isRefused) {
        let from = at;
        let to = end;
        if (token.lstrip) while (from > done && whitespace().has(text.charCodeAt(from - 1))) from--;
        if (token.rstrip) while (to < text.length && whitespace().has(text.charCodeAt(to))) to++;
        if (from > done) take(done, from, undefined);
        take(from, to, id);
        done = to;
      }
      at = end - 1;
    }
    if (done < text.length) take(done, text.length, undefined);
  }

  private longestAt(text: string, from: number): { readonly id: number; readonly end: number } {
    let longest = { id: absent, end: from };
    let node = root;
    for (let at = from; at < text.length;) {
      node = this.trie.step(node, text.charCodeAt(at++));
      if (node === root) break;
      if (this.trie.idAt(node) !== absent) longest = { id: this.trie.idAt(node), end: at };
    }
    return longest;
  }
}

function isAlone(text: string, from: number, to: number): boolean {
  return (
    !endsWithWord.test(text.slice(Math.max(0, from - 2), from)) &&
    !startsWithWord.test(text.slice(to, to + 2))
  );
}
