/** JSON and CSV of DiscordChatExporter: one channel. */

import { type Fields, isFields } from '../conversations/fields.ts';
import { headerRowMax } from '../defaults.ts';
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
      author: { name, aliases },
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

const columns = ['authorid', 'author', 'date', 'content'];

/** Of those columns in a row, if it is their header. A blog's table has them, too, but no reactions. */
function placesIn(row: readonly string[]): readonly number[] | undefined {
  const names = row.map((cell) => cell.replace(/[\s_"-]/g, '').toLowerCase());
  const places = columns.map((name) => names.indexOf(name));
  return places.includes(-1) || !names.includes('reactions') ? undefined : places;
}

export const isDiscordTable = (beginning: string): boolean =>
  beginning.split('\n', headerRowMax).some((line) => placesIn(line.split(/[,;|\t]/)));

/** A table has no types, only the exporter's words for service messages. */
const serviceMessage =
  /^(Pinned a message|Joined the server|Left the group|Started a (call that lasted|thread).*|(Added|Removed) .* (to|from) the group|Changed the channel (icon|name.*))\.?$/;

/** `name` is that of the file, such as `Direct Messages - Ada [123].csv`. */
export function discordInRows(rows: readonly (readonly string[])[], name: string): ChatExport {
  const top = rows.findIndex(placesIn);
  const places = placesIn(rows[top] ?? []) ?? [];
  const chat = rows
    .slice(top + 1)
    .map((row) => places.map((at) => row[at]?.trim()))
    .flatMap(([id, author, timestamp, content = '']) =>
      serviceMessage.test(content) ? [] : messageIn({ author: { name: author, id }, timestamp, content }),
    );
  const [, other] = /^Direct Messages - (?:Private - )?(.*) \[\d+\]/.exec(name) ?? [];
  return { chats: [chat], owner: other && ownerOf(chat, other) };
}
