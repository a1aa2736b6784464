/** What the exports of all messengers are read into. */

export interface Author {
  readonly name: string;
  /** Handles and ids by which `speaker` may name the same person. */
  readonly aliases?: readonly string[];
}

/** Something that a person wrote: no service message, and no placeholder of an attachment. */
export interface ChatMessage {
  readonly author: Author;
  readonly text: string;
  /** Only differences count, so the time zone does not matter. */
  readonly timeMs: number;
  readonly id?: string;
  /** The id of the message that it quotes. */
  readonly replyTo?: string;
  readonly isDeleted?: boolean;
}

export interface ChatExport {
  /** Groups, channels and threads, each in the order of time. */
  readonly chats: readonly (readonly ChatMessage[])[];
  /** The name or an alias of the person who made the export, where it shows that. */
  readonly owner?: string | undefined;
}

/** The strings and numbers among some fields, as strings. */
export const namesAmong = (...values: readonly unknown[]): readonly string[] =>
  values.flatMap((value) =>
    typeof value === 'number' || (typeof value === 'string' && value.trim() !== '')
      ? [String(value).trim()]
      : [],
  );

/** In a chat of two that is named after one of them, the other one made the export. */
export function ownerOf(messages: readonly ChatMessage[], title: string): string | undefined {
  const names = [...new Set(messages.map(({ author }) => author.name))];
  const others = names.filter((name) => !title.includes(name));
  return names.length === 2 && others.length === 1 ? others[0] : undefined;
}
