/** Exports of messengers, from which the replies of one speaker are learned. */

import { basename } from 'node:path';
import { minute, withHint } from '@murmuration/base';
import type { ChatExport } from '../chats/chat.ts';
import { discordIn, discordInRows, isDiscordTable } from '../chats/discord.ts';
import { conversationsIn } from '../chats/exchanges.ts';
import { isSlackDay, isSlackUsers, isSlackZip, slackIn } from '../chats/slack.ts';
import { chooseSpeaker, speakersInWords } from '../chats/speakers.ts';
import { telegramIn } from '../chats/telegram.ts';
import { chatAmong, isWhatsApp, whatsAppIn } from '../chats/whatsapp.ts';
import type { Findings } from '../content/findings.ts';
import { type Fields, isFields } from '../conversations/fields.ts';
import { conversationOf } from '../conversations/turns.ts';
import { chatPauseMs, jsonBytesMax, probeBytes } from '../defaults.ts';
import { LeftOut, TooLong } from '../errors.ts';
import { parseJson } from '../parse-json.ts';
import type { SourceFile } from '../source/source-file.ts';
import { type Format, type FormatOptions, learnedFields } from './format.ts';
import { rowsIn } from './table-rows.ts';
import { TextBatch, type Texts } from './texts.ts';
import { namesInZip, readZip } from './zip-files.ts';

/** Messengers write a mention of somebody who is not in the contacts as their phone number. */
const mentionedNumber = /(?<!\S)@(\+\d[\d ()‑-]{6,20}\d|\d{7,})\b ?/g;

const tidied = ({ chats, owner }: ChatExport, findings: Findings): ChatExport => ({
  owner,
  chats: chats.map((chat, at) =>
    chat
      .filter(({ isDeleted }) => !(isDeleted && findings.leavesOut('deleted text', `chat ${at + 1}`)))
      .map((message) => ({ ...message, text: message.text.replace(mentionedNumber, '').trim() }))
      .filter(({ text }) => text !== ''),
  ),
});

/** Throws `LeftOut` where nothing is learned. */
export function* textsOfChats(
  read: ChatExport,
  { speaker, units, rows, findings, learnsAll }: FormatOptions,
): Generator<Texts> {
  if (units)
    throw new LeftOut(
      'a chat export, unsupported with differential privacy: one message affects the conversations around ' +
        'it. Convert it to JSON Lines with one conversation per line',
    );
  const all = tidied(read, findings);
  const speakers = chooseSpeaker(all, speaker);
  const batch = new TextBatch();
  let [written, learned] = [0, 0];
  for (const chat of all.chats) {
    const own = chat.filter(({ author }) => author.name === speakers.learned);
    written += own.length;
    // One author writes a channel, or notes.
    if (speakers.count === 1 || learnsAll) {
      for (const { text } of own) batch.add(text);
      learned += own.length;
      continue;
    }
    const { conversations, answers } = conversationsIn(chat, speakers.learned);
    learned += answers;
    for (const conversation of conversations.map((turns) => conversationOf(turns)))
      if ('text' in conversation) batch.add(conversation.text, conversation);
  }
  if (learned === 0)
    throw new LeftOut(
      withHint(
        `no replies by "${speakers.learned}" within ${chatPauseMs / (60 * minute)} hours of a message`,
        `Choose another \`--speaker\` from ${speakersInWords(speakers)}, or convert the chat to JSON Lines`,
      ),
    );
  rows.good(written);
  rows.drop('messages by the speaker that are not replies', written - learned);
  yield { ...batch.take(), speakers };
}

/** `open` gives nothing for other files. `--field` reads an export as ordinary JSON. */
function chatFormat(
  name: string,
  open: (...given: Parameters<Format['matches']>) => Promise<ChatExport | undefined>,
): Format {
  const opened = new WeakMap<SourceFile, ChatExport>();
  return {
    name,
    async matches(file, options) {
      const chats =
        options.field !== undefined && file.extension === '.json' ? undefined : await open(file, options);
      if (chats) opened.set(file, chats);
      return chats !== undefined;
    },
    async *read(file, options) {
      yield* textsOfChats(opened.get(file) ?? { chats: [] }, options);
    },
  };
}

async function wholeText({ text }: SourceFile): Promise<string> {
  try {
    return (await text?.whole(jsonBytesMax))?.toString() ?? '';
  } catch (error) {
    throw error instanceof TooLong
      ? new LeftOut(`${error.message}: export fewer chats, or a shorter period`)
      : error;
  }
}

/** The object in a file whose beginning has a sign of a messenger. `json` reports broken ones. */
async function objectIn(file: SourceFile, sign: RegExp): Promise<Fields> {
  const beginning = file.text?.beginning ?? '';
  const isOneObject = /^\s*\{/.test(beginning) && !/^\s*\{.*\}\s*\n\{/.test(beginning);
  if (!isOneObject || !sign.test(beginning)) return {};
  const json = await wholeText(file);
  try {
    const value: unknown = parseJson(json);
    return isFields(value) ? value : {};
  } catch {
    return {};
  }
}

export const telegram: Format = chatFormat('Telegram', async (file) =>
  telegramIn(
    await objectIn(
      file,
      /"(personal_information|from_id|actor_id|date_unixtime)"\s*:|telegram\.org|"type"\s*:\s*"(personal_chat|p\w+_(super)?group)"/,
    ),
  ),
);

export const discord: Format = chatFormat('Discord', async (file, options) => {
  // Named columns and privacy budgets know its CSV as a table.
  const isTable = options.units || learnedFields(options).length > 0;
  if (
    isTable ||
    !file.text ||
    !/^\.([ct]sv|txt)$/.test(file.extension) ||
    !isDiscordTable(file.text.beginning)
  )
    return discordIn(await objectIn(file, /"(guild|isBot)"\s*:/));
  // All rows are kept in memory, so the file has the limit of the other exports.
  await wholeText(file);
  return discordInRows((await Array.fromAsync(rowsIn(file.text))).flat(), file.name);
});

/** An iPhone names only the ZIP after the chat, and unpacking passes that name to a folder. macOS decomposes accents. */
function titleOf({ name, folder = '' }: SourceFile): string {
  const above = basename(folder);
  return /^_chat/i.test(name) && /whatsapp/i.test(above) ? above.normalize() : name;
}

export const whatsApp: Format = chatFormat('WhatsApp', async (file) => {
  if (file.text)
    return /^(\.(txt|text))?$/.test(file.extension) && isWhatsApp(file.text.beginning, file.name)
      ? whatsAppIn(await wholeText(file), titleOf(file))
      : undefined;
  const name = chatAmong(await namesInZip(file));
  if (name === undefined) return undefined;
  const text = (await readZip(file, (each) => each === name)).get(name) ?? '';
  return isWhatsApp(text.slice(0, probeBytes), name) ? whatsAppIn(text, `${file.name} ${name}`) : undefined;
});

/** Its zip, or the file of one day. `findFiles` recognizes its folder. */
export const slack: Format = chatFormat('Slack', async (file) => {
  if (file.text) {
    const { beginning } = file.text;
    const isDay =
      /^\s*\[\s*\{/.test(beginning) &&
      /"ts"\s*:\s*"\d{10}\.\d{6}"/.test(beginning) &&
      /"type"\s*:\s*"message"/.test(beginning);
    return isDay ? slackIn(new Map([['day.json', await wholeText(file)]])) : undefined;
  }
  if (!isSlackZip(await namesInZip(file))) return undefined;
  return slackIn(await readZip(file, (name) => isSlackUsers(name) || isSlackDay(name)));
});
