/** What the files beside a `tokenizer.json` say, as `transformers` writes them. */
export interface ModelFiles {
  readonly bos_token?: NamedToken;
  readonly eos_token?: NamedToken;
  readonly add_bos_token?: boolean;
  readonly add_eos_token?: boolean;
  readonly chat_template?: string | readonly { readonly name: string; readonly template: string }[] | null;
  readonly [name: string]: unknown;
}

type NamedToken = string | { readonly content: string } | null;

export const textOf = (token: unknown): string | undefined => {
  const text = typeof token === 'object' ? (token as { content?: unknown } | null)?.content : token;
  return typeof text === 'string' && text !== '' ? text : undefined;
};

/** The tokens that templates call by these names, also where a model has none. */
const templateTokens = ['bos_token', 'eos_token', 'unk_token', 'pad_token'];

/** The template of conversations, with the names of tokens that it uses. */
export function readChat(files: ModelFiles): string | undefined {
  const given = files.chat_template;
  const chosen = Array.isArray(given)
    ? (given.find(({ name }) => name === 'default') ?? given[0])?.template
    : given;
  if (typeof chosen !== 'string' || chosen === '') return undefined;
  const named = Object.keys(files).filter((name) => /^\w+_token$/.test(name) && textOf(files[name]));
  const definitions = [...new Set([...templateTokens, ...named])]
    .filter((name) => chosen.includes(name))
    .map((name) => `{% set ${name} = ${JSON.stringify(textOf(files[name]) ?? '')} %}`)
    .join('');
  // Jinja drops one line break behind a tag: this one, and not the template's own.
  return definitions + (definitions !== '' && /^\s/.test(chosen) ? '\n' : '') + chosen;
}

const definition = /\{% set (\w+_token) = ("(?:[^"\\\p{Cc}]|\\["\\])*") %\}/guy;

/** The inverse of `readChat`: the template as the model's files had it, and the tokens that it uses. */
export function splitChat(chat: string): {
  readonly template: string;
  readonly tokens: Readonly<Record<string, string>>;
} {
  const found = [...chat.matchAll(definition)];
  const length = found.reduce((sum, [text]) => sum + text.length, 0);
  return {
    template: length === 0 ? chat : chat.slice(length).replace(/^\n/, ''),
    tokens: Object.fromEntries(found.map(([, name, text]) => [name, JSON.parse(text as string)])),
  };
}
