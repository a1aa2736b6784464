/** Whose voice is learned from a chat export. */

import { shownSpeakersMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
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
    const known = byName.getOrInsert(author.name, { author, letters: 0 });
    if (!/[?？؟]$/.test(text)) known.letters += text.length;
  }
  return [...byName.values()].sort((one, other) => other.letters - one.letters).map(({ author }) => author);
}

export function speakersInWords({ names, count }: Pick<ChatSpeakers, 'names' | 'count'>): string {
  const more = count > names.length ? ` and ${count - names.length} more` : '';
  return `${names.map((name) => `"${name}"`).join(', ')}${more}`;
}

/** A chat in which nobody has one of the wanted names, or whose owner is unknown. */
function missingSpeaker(
  wanted: readonly string[] | undefined,
  found: Pick<ChatSpeakers, 'names' | 'count'>,
): LeftOut {
  const problem = wanted ? `no speaker "${wanted.join('" or "')}"` : 'a chat whose owner is unknown';
  return new LeftOut(`${problem}; there are: ${speakersInWords(found)}`, {
    code: wanted ? 'no-speaker' : 'no-owner',
    speakers: found.names,
  });
}

/**
 * The speaker that people named, or else the owner of the export, or else its only author. `wanted` may have a line for
 * each of a person's names. Throws `LeftOut`, also where the owner is known: whoever names somebody else has not chosen to
 * teach their own messages.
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
  const owner = called(chats.owner);
  if (wanted === undefined) {
    if (!owner && (authors.length > 1 || chats.owner)) throw missingSpeaker(undefined, found);
    return { learned: (owner ?? most).name, ...found };
  }
  const names = wanted.split('\n');
  const named = names.flatMap((name) => called(name) ?? []);
  const learned = named.find((author) => author === owner) ?? named[0];
  if (!learned) throw missingSpeaker(names, found);
  return { learned: learned.name, ...found };
}
