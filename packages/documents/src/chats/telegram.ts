/** `result.json` of Telegram Desktop: one chat, or all chats of an account. */
import { type Fields, isFields } from '../conversations/fields.ts';
import { textIn } from '../conversations/messages.ts';
import { type ChatExport, type ChatMessage, namesAmong, ownerOf } from './chat.ts';

function messageIn(message: Fields): ChatMessage[] {
  // Deleted accounts have an id and no name.
  const [name, ...aliases] = namesAmong(message.from, message.from_id);
  if (message.type !== 'message' || name === undefined || 'forwarded_from' in message) return [];
  const [[id], [replyTo]] = [namesAmong(message.id), namesAmong(message.reply_to_message_id)];
  const timeMs = 1_000 * Number(message.date_unixtime) || Date.parse(`${message.date}Z`);
  return [
    {
      author: { name, aliases },
      text: textIn(message.text),
      timeMs,
      ...(id && { id }),
      ...(replyTo && { replyTo }),
    },
  ];
}

const isChat = (value: unknown): value is Fields & { readonly messages: readonly unknown[] } =>
  isFields(value) &&
  Array.isArray(value.messages) &&
  value.messages.some(
    (each) => isFields(each) && 'date' in each && (each.type === 'message' || each.type === 'service'),
  );

export function telegramIn(root: Fields): ChatExport | undefined {
  const listed = [root.chats, root.left_chats].flatMap((chats) => (isFields(chats) ? chats.list : []));
  const found = [root, ...listed].filter(isChat);
  if (found.length === 0) return undefined;
  const chats = found.map(({ messages }) => messages.filter(isFields).flatMap(messageIn));
  const account = isFields(root.personal_information) ? root.personal_information : undefined;
  if (account) return { chats, owner: `user${account.user_id}` };
  return {
    chats,
    owner: root.type === 'personal_chat' ? ownerOf(chats[0] ?? [], String(root.name)) : undefined,
  };
}
