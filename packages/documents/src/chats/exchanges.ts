/** The messages of a chat become conversations: one speaker is the assistant, and all others are the user. */
import type { Turn } from '@murmuration/tokenizer';
import { chatBytesMax, chatPauseMs, chatTurnBytes } from '../defaults.ts';
import type { ChatMessage } from './chat.ts';

/** What others wrote, and the speaker's reply to it. */
interface Exchange {
  readonly asked: readonly ChatMessage[];
  readonly answer: ChatMessage[];
  /** Whether it continues the exchange before it. */
  readonly follows: boolean;
  bytes: number;
}

const bytesOf = ({ text }: ChatMessage): number => Buffer.byteLength(text) + 1;

/** The newest ones that fill half a conversation, and at least one. */
function newestOf(messages: readonly ChatMessage[]): readonly ChatMessage[] {
  let bytes = 0;
  const tooOld = messages.findLastIndex((message) => {
    bytes += bytesOf(message);
    return bytes > chatBytesMax / 2;
  });
  return messages.slice(Math.min(tooOld + 1, messages.length - 1));
}

/** The speaker's messages that begin a conversation, or go beyond its length, are in no exchange. */
function exchangesIn(chat: readonly ChatMessage[], speaker: string): readonly Exchange[] {
  const exchanges: Exchange[] = [];
  const ofOthers = new Map<string | undefined, ChatMessage>();
  let unanswered: ChatMessage[] = [];
  let open: Exchange | undefined;
  for (const [at, message] of chat.entries()) {
    if (message.timeMs - (chat[at - 1] ?? message).timeMs > chatPauseMs) [unanswered, open] = [[], undefined];
    if (message.author.name !== speaker) {
      unanswered.push(message);
      if (message.id !== undefined) ofOthers.set(message.id, message);
      continue;
    }
    const quoted = ofOthers.get(message.replyTo);
    const recent = newestOf(unanswered);
    const isFar =
      quoted !== undefined && !(recent.length > 0 ? recent : (open?.asked ?? [])).includes(quoted);
    const asked = isFar ? [quoted] : recent;
    if (asked.length > 0) {
      const follows = open !== undefined && !isFar && asked.length === unanswered.length;
      open = { asked, answer: [], follows, bytes: asked.reduce((sum, each) => sum + bytesOf(each), 0) };
      exchanges.push(open);
    } else if (open && open.bytes + bytesOf(message) > chatBytesMax) open = undefined;
    unanswered = [];
    if (!open) continue;
    open.answer.push(message);
    open.bytes += bytesOf(message);
  }
  return exchanges;
}

const turnOf = (role: string, messages: readonly ChatMessage[]): Turn => ({
  role,
  content: messages.map(({ text }) => text).join('\n'),
});

export interface ChatConversations {
  /** Each begins with the user, alternates, and ends with the assistant. */
  readonly conversations: readonly (readonly Turn[])[];
  /** Of the speaker's messages, those that are in one. */
  readonly answers: number;
}

/** A conversation ends at a pause, or where the next exchange would make it too long. No message is cut. */
export function conversationsIn(chat: readonly ChatMessage[], speaker: string): ChatConversations {
  const conversations: Turn[][] = [];
  let [size, answers] = [0, 0];
  for (const { asked, answer, follows, bytes } of exchangesIn(chat, speaker)) {
    if (!follows || size + bytes > chatBytesMax) {
      conversations.push([]);
      size = 0;
    }
    conversations.at(-1)?.push(turnOf('user', asked), turnOf('assistant', answer));
    size += bytes + 2 * chatTurnBytes;
    answers += answer.length;
  }
  return { conversations, answers };
}
