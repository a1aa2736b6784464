/** Whose voice is learned from a chat export. */

import { shownSpeakersMax } from '../../defaults.ts';
import { LeftOut } from '../../errors.ts';
import type { ChatSpeakers } from '../text-taker.ts';
import type { Author, ChatExport } from './chat.ts';

const isPhoneNumber = (name: string): boolean => /^\+?[\d\s()‑-]{7,}$/.test(name);

/** People type a name with other capitals and spaces, and a phone number without its signs. */
const keyOf = (name: string): string =>
  isPhoneNumber(name)
    ? name.replace(/\D/g, '')
    : name.normalize('NFKC').trim().replace(/^@/, '').replace(/\s+/g, ' ').toLowerCase();

const isCalled = ({ name, aliases = [] }: Author, wanted: string): boolean =>
  [name, ...aliases].some((each) => keyOf(each) === keyOf(wanted));

/** Whoever wrote most comes first. Questions do not count: the assistant is to be the one who answers. */
function authorsOf({ chats }: ChatExport): readonly Author[] {
  const byName = new Map<string, { readonly author: Author; letters: number }>();
  for (const { author, text } of chats.flat()) {
    const known = byName.get(author.name) ?? { author, letters: 0 };
    if (!/[?？؟]$/.test(text)) known.letters += text.length;
    byName.set(author.name, known);
  }
  return [...byName.values()].sort((one, other) => other.letters - one.letters).map(({ author }) => author);
}

export function speakersInWords({ names, count }: Pick<ChatSpeakers, 'names' | 'count'>): string {
  const more = count > names.length ? ` and ${count - names.length} more` : '';
  return `${names.map((name) => `"${name}"`).join(', ')}${more}`;
}

/**
 * The speaker that people named, or else the owner of the export, or else the person who wrote most. The owner is never
 * a bot or a bare phone number. Throws `LeftOut` for a name that is not in the export.
 */
export function chooseSpeaker(chats: ChatExport, wanted: string | undefined): ChatSpeakers {
  const authors = authorsOf(chats);
  const [most] = authors;
  if (!most) throw new LeftOut('a chat export without text messages');
  const found = { names: authors.slice(0, shownSpeakersMax).map(({ name }) => name), count: authors.length };
  const called = (name: string | undefined): Author | undefined =>
    name === undefined
      ? undefined
      : (authors.find((author) => author.name === name) ?? authors.find((author) => isCalled(author, name)));
  const learned =
    wanted === undefined
      ? (called(chats.owner) ?? authors.find(({ name, isBot }) => !isBot && !isPhoneNumber(name)) ?? most)
      : called(wanted);
  if (!learned) throw new LeftOut(`no speaker "${wanted}"; there are: ${speakersInWords(found)}`);
  return { learned: learned.name, ...found };
}
