/** JSON and CSV of DiscordChatExporter: one channel. */
import { type Fields, isFields } from '../conversations/fields.ts';
import { type ChatExport, type ChatMessage, namesAmong, ownerOf } from './chat.ts';

/** Without the ids of people, roles, channels and emoji. */
export const withoutMentions = (text: string): string =>
  text.replace(/<a?(:\w+:)\d+>/g, '$1').replace(/<(?:@[!&]?|#)\d+> ?/g, '');

function messageIn({ type = 'Default', author, content, timestamp, ...message }: Fields): ChatMessage[] {
  if ((type !== 'Default' && type !== 'Reply') || !isFields(author) || typeof content !== 'string') return [];
  const [name, ...aliases] = namesAmong(author.nickname, author.name, author.id);
  if (name === undefined) return [];
  const [id] = namesAmong(message.id);
  const [replyTo] = namesAmong(isFields(message.reference) ? message.reference.messageId : undefined);
  return [
    {
      author: { name, aliases, isBot: author.isBot === true },
      text: withoutMentions(content),
      timeMs: Date.parse(String(timestamp)),
      ...(id && { id }),
      ...(replyTo && { replyTo }),
    },
  ];
}

export function discordIn({ channel, messages }: Fields): ChatExport | undefined {
  if (!isFields(channel) || !Array.isArray(messages)) return undefined;
  const all = messages.filter(isFields);
  if (!all.some(({ author, timestamp }) => isFields(author) && timestamp !== undefined)) return undefined;
  const chat = all.flatMap(messageIn);
  return {
    chats: [chat],
    owner: channel.type === 'DirectTextChat' ? ownerOf(chat, String(channel.name)) : undefined,
  };
}

export const discordColumns: RegExp = /^[" ]*AuthorID[",;|\t ]+Author[",;|\t ]+Date[",;|\t ]+Content\b/im;

/** A table has no types, only the exporter's words for service messages. */
const serviceMessage =
  /^(Pinned a message|Joined the server|Left the group|Started a (call that lasted|thread).*|(Added|Removed) .* (to|from) the group|Changed the channel (icon|name.*))\.?$/;

/** `name` is that of the file, such as `Direct Messages - Ada [123].csv`. */
export function discordInRows(rows: readonly (readonly string[])[], name: string): ChatExport {
  const chat = rows
    .slice(1 + rows.findIndex((row) => discordColumns.test(row.join())))
    .map((row) => row.map((cell) => cell.trim()))
    .flatMap(([id, author, timestamp, content = '']) =>
      serviceMessage.test(content) ? [] : messageIn({ author: { name: author, id }, timestamp, content }),
    );
  const [, other] = /^Direct Messages - (?:Private - )?(.*) \[\d+\]/.exec(name) ?? [];
  return { chats: [chat], owner: other && ownerOf(chat, other) };
}
