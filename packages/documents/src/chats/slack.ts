/** Slack's export: `users.json`, and for each channel a folder with a file for each day. */

import { posix } from 'node:path';
import { type Fields, isFields } from '../conversations/fields.ts';
import { inOneLine, LeftOut } from '../errors.ts';
import { parseJson } from '../parse-json.ts';
import { type Author, type ChatExport, type ChatMessage, namesAmong } from './chat.ts';

export const slackUsers = 'users.json';
export const isSlackDay = (name: string): boolean => /(^|\/)\d{4}-\d\d-\d\d\.json$/.test(name);

export const isSlackUsers = (name: string): boolean => posix.basename(name) === slackUsers;

/** By the paths within it. */
export const isSlackZip = (names: readonly string[]): boolean =>
  names.some(isSlackUsers) && names.some(isSlackDay);

/** All other subtypes are service messages. */
const written = new Set<unknown>([undefined, 'thread_broadcast', 'file_share', 'me_message', 'bot_message']);
const entities: Readonly<Record<string, string>> = { '&lt;': '<', '&gt;': '>', '&amp;': '&' };

function authorOf(user: Fields, profile: unknown): Author | undefined {
  const { real_name: real, display_name: shown, name: handle } = isFields(profile) ? profile : {};
  const [name, ...aliases] = namesAmong(real, user.real_name, shown, handle, user.name, user.id);
  return name === undefined ? undefined : { name, aliases };
}

/** Mentions and links are marked up: `<@U123>`, `<#C123|general>`, `<https://…|label>`. */
const plain = (text: string, users: ReadonlyMap<unknown, Author>): string =>
  text
    .replace(/<([@#!]?)([^<>|]*)(?:\|([^<>]*))?>/g, (_, sign: string, target: string, label?: string) => {
      if (sign === '') return label ?? target;
      if (sign === '!') return label ?? `@${target}`;
      const name = label || users.get(target)?.name;
      return name === undefined ? '' : `${sign}${name}`;
    })
    .replace(/&(lt|gt|amp);/g, (entity) => entities[entity] ?? entity);

function listIn(name: string, json: string): readonly Fields[] {
  try {
    return [parseJson(json)].flat().filter(isFields);
  } catch (error) {
    throw new LeftOut(`invalid JSON: in ${name}, ${inOneLine((error as Error).message)}`);
  }
}

/** The time stamp of the message whose deletion an entry records. */
const deletedBy = ({ subtype, deleted_ts, original_ts, original }: Fields): readonly string[] =>
  subtype === 'message_deleted' ? namesAmong(deleted_ts, original_ts, isFields(original) && original.ts) : [];

/** Of files by their paths within the export. A thread is a chat of its own, which begins with its first message. */
export function slackIn(files: ReadonlyMap<string, string>): ChatExport {
  const users = new Map<unknown, Author>();
  const days: (readonly [channel: string, messages: readonly Fields[]])[] = [];
  for (const [name, json] of files) {
    const list = listIn(name, json);
    if (!isSlackUsers(name)) days.push([posix.dirname(name), list]);
    else
      for (const user of list) {
        const author = authorOf(user, user.profile);
        if (author) users.set(user.id, author);
      }
  }
  const deleted = new Set(
    days.flatMap(([channel, messages]) => messages.flatMap(deletedBy).map((ts) => `${channel}/${ts}`)),
  );
  const chats = new Map<string, ChatMessage[]>();
  for (const [channel, messages] of days)
    for (const { user: id, text, subtype, ts, thread_ts: thread = '', ...message } of messages) {
      const stranger = { id, name: message.username };
      const author = users.get(id) ?? authorOf(stranger, message.user_profile);
      if (!author || typeof text !== 'string' || !written.has(subtype)) continue;
      const chat = chats.getOrInsert(`${channel}/${thread}`, []);
      const isReply = thread !== '' && thread !== ts && chat.length === 1;
      const timeMs = 1_000 * Number(ts);
      chat.push({
        author,
        text: plain(text, users),
        timeMs,
        id: String(ts),
        ...(deleted.has(`${channel}/${ts}`) && { isDeleted: true }),
        ...(isReply && { replyTo: String(thread) }),
      });
    }
  return {
    chats: Array.from(chats.values(), (chat) => chat.sort((one, other) => one.timeMs - other.timeMs)),
  };
}
