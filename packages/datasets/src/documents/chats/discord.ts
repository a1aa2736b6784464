/** JSON of DiscordChatExporter: one channel. */
import { type Fields, isFields } from '../conversations/fields.ts';
import { type ChatExport, type ChatMessage, namesAmong, ownerOf } from './chat.ts';

function messageIn({ type = 'Default', author, content, timestamp, ...message }: Fields): ChatMessage[] {
  if ((type !== 'Default' && type !== 'Reply') || !isFields(author) || typeof content !== 'string') return [];
  const [name, ...aliases] = namesAmong(author.nickname, author.name, author.id);
  if (name === undefined) return [];
  const [id] = namesAmong(message.id);
  const [replyTo] = namesAmong(isFields(message.reference) ? message.reference.messageId : undefined);
  return [
    {
      author: { name, aliases, isBot: author.isBot === true },
      text: content.replace(/<a?(:\w+:)\d+>/g, '$1').replace(/<(?:@[!&]?|#)\d+> ?/g, ''),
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
