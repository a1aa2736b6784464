import type { Model } from './model.ts';

export interface WordLevelSettings {
  readonly vocab: Readonly<Record<string, number>>;
  readonly unk_token: string;
}

/** A token for each known word, and one for all others. */
export function createWordLevelModel({ vocab, unk_token }: WordLevelSettings): Model {
  const ids = new Map(Object.entries(vocab));
  const unknown = ids.get(unk_token);
  return (text, from, to, tokens) => {
    const id = ids.get(text.slice(from, to)) ?? unknown;
    if (id === undefined) throw new Error(`the unknown token ${unk_token} is not in vocab`);
    tokens.push(id);
  };
}
