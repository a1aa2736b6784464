/** Recognizes exports and logs of messengers that no reader understands. As text they would teach who wrote what. */

import { phone } from '../conversations/senders.ts';
import { chatLineShareMin, chatMessagesMin, chatQuestionShareMin } from '../defaults.ts';
import { logLevels } from './whatsapp.ts';

/** Telegram, DiscordChatExporter, Messenger, Google Voice, Element; SMS Backup & Restore, Adium, MSN. */
const markup =
  /class="(from_name|chatlog|[^"]{0,40}_a6-g|hChatLog|mx_EventTile)[" ]|<(smses[ >]|sms [^>]{0,200}address=|message [^>]{0,200}sender=|Log FirstSessionID)/;

export const isChatMarkup = (beginning: string): boolean => /^\s*</.test(beginning) && markup.test(beginning);

/** `14.05` is a time only after a date or a bracket. */
const clock = String.raw`(?<![\p{Nd}:.])\p{Nd}{1,2}(?::| ?h ?|(?<=(?:\[|\b20\d\d\D{1,6}|\d[./]\d+[./]\d\d\D{1,6})\d\d?)\.)\p{Nd}{2}(?:[:.]\p{Nd}{2}(?:[.,]\d+)?)?(?![.:]?\p{Nd})`;
const time = String.raw`${clock}(?: ?[AaPp]\.? ?[Mm]\b\.?| Uhr|Z| UTC| ?[+-]\d\d:?\d\d\b)?(?:,? \p{Nd}+[./-]\p{Nd}+[./-]\p{Nd}+)?`;
const sender = String.raw`([\p{L}\d+@~][^:：<>\[\]\t=]{0,39})`;
const hasTime = new RegExp(clock, 'u');

/** `[10:00] <ada> Hi`, `10:00 - Ada: Hi`; `Ada (10:00): Hi`, `[Ada] [10:00] Hi`. */
const messageLines = [
  String.raw`^.{0,40}?${time}(?:[^\]:]{0,20}\]|[^:]{0,24}? [-–] )?[)*\s,:|–-]*(?:<[ @+]?${sender}>|${sender}(?::[\s*]|:$|：|\t))`,
  String.raw`^[\[*]*${sender}[\]*]* ?[(\[][^()\[\]]{0,30}?${time}[^()\[\]]{0,12}[)\]]`,
].map((pattern) => new RegExp(pattern, 'u'));

const withoutStamp = (line: string): string =>
  /\+\d[\d ‑-]{6,20}\d(?![\d:./])/.exec(line)?.[0] ??
  line
    .replace(/\b[ap]m\b|[^\p{L}\p{M}]+/giu, ' ')
    .replace(/ +/g, ' ')
    .trim();

const isName = (name: string): boolean => /^[\p{Lu}\p{Lo}][\p{L}\p{M} .'’-]*$/u.test(name);

/** Many lines have a time of day and one of a few senders, who take turns. `file` is the name of the file. */
export function isChatLog(beginning: string, file: string): boolean {
  if (!hasTime.test(beginning)) return false;
  const lines = beginning
    .replace(/\p{Cf}/gu, '')
    .split('\n')
    .map((line) =>
      line
        .trim()
        .slice(0, 120)
        .replace(/\p{Zs}+/gu, ' '),
    )
    .filter(Boolean);
  const stamped = lines.flatMap((line, at) =>
    hasTime.test(line) && !line.includes('-->') ? [{ line, at }] : [],
  );
  if (stamped.length < chatLineShareMin * lines.length) return false;
  if (/whatsapp|^_chat/i.test(file)) return true;
  const questions = beginning.match(/[\p{L}\p{M}\d] ?[?？؟]+$/gmu)?.length ?? 0;
  const isTalk = questions >= chatQuestionShareMin * stamped.length || /chat/i.test(file);
  const arePeople = (
    found: readonly (string | undefined)[],
    isPerson: (name: string) => boolean,
  ): boolean => {
    const names = found.flatMap((name = '') =>
      name && name.length <= 40 && !logLevels.test(name) ? name.trim() : [],
    );
    if (2 * names.length <= stamped.length) return false;
    const turns = names.filter((name, at) => name !== names[at - 1]).length;
    const recur = turns >= chatMessagesMin && 2 * new Set(names).size <= turns;
    return (
      names.some((name) => name.startsWith('+') && phone.test(name)) ||
      (recur && (isTalk || 2 * names.filter(isPerson).length > names.length))
    );
  };
  // Where nobody asks anything, one word is a label, as in minutes and changelogs: `Decision`, `Fixed`.
  const isSender = (name: string): boolean =>
    isName(name) && (name.includes(' ') || /[?？؟]/.test(beginning));
  const inLines = messageLines.map((pattern) =>
    stamped.map(({ line }) => pattern.exec(line)?.slice(1).find(Boolean)),
  );
  // Otherwise a heading stands above each message, with the sender beside, above or below the time.
  const inHeadings = [
    stamped.map(({ line }) => (line.length <= 80 ? withoutStamp(line) : undefined)),
    ...[-2, -1, 1].map((offset) => stamped.map(({ at }) => lines[at + offset])),
  ];
  return (
    inLines.some((names) =>
      arePeople(names, (name) => isSender(name) || phone.test(name) || beginning.includes(`${name}> `)),
    ) ||
    inHeadings.some((names) =>
      arePeople(names, (name) => /^(From: |\p{Lu}\p{Ll}+ \p{Lu}\p{Ll}*$)/u.test(name)),
    )
  );
}
