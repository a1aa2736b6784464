/** How mail programs mark the deleted, junk and unsent messages that their files still contain. */
import { resolve, sep } from 'node:path';
import { decodeWords } from 'postal-mime';
import { type DiscardedMail, kindOfMailboxes } from './folder-names.ts';

/** Thunderbird's `nsMsgMessageFlags`. */
const mozilla = { expunged: 0x8, imapDeleted: 0x20_0000 };

/** The bits of `flags` in the property list that ends an `.emlx` file. */
const appleFlags = [
  [1n << 1n, 'deleted mail'],
  [1n << 24n, 'spam'],
  [1n << 6n, 'draft'],
] as const;

export const kindByAppleFlags = (flags: bigint): DiscardedMail | undefined =>
  appleFlags.find(([bit]) => flags & bit)?.[1];

/** Gives the value of a field, or nothing. */
export function headerOf(letter: Buffer): (name: string) => string {
  const [folded = ''] = letter.toString().split(/\n\r?\n|\r\r/, 1);
  const header = folded.replace(/[\r\n]+[ \t]/g, ' ');
  return (name) => new RegExp(`^${name}:(.*)`, 'im').exec(header)?.[1]?.trim() ?? '';
}

export const labelsIn = (field: string): readonly string[] | undefined =>
  decodeWords(field)
    .match(/"[^"]*"|[^,]+/g)
    ?.map((label) => label.replace(/^[ "]*(\[[\w ]+\]\/)?|"$/g, ''));

export function kindByHeader(letter: Buffer): DiscardedMail | undefined {
  const field = headerOf(letter);
  if (
    Number.parseInt(field('X-Mozilla-Status'), 16) & mozilla.expunged ||
    Number.parseInt(field('X-Mozilla-Status2'), 16) & mozilla.imapDeleted ||
    /^[AFT ]*D[AFT ]*$/.test(field('X-Status'))
  )
    return 'deleted mail';
  // Labels show where the owner keeps a message, whatever a filter on its way has added.
  const labels = labelsIn(field('X-Gmail-Labels'));
  if (labels) return kindOfMailboxes(labels);
  if (field('X-Mozilla-Draft-Info') || field('X-Unsent') === '1' || /^[AF ]*T[AF ]*$/.test(field('X-Status')))
    return 'draft';
  const keywords = `${field('X-Mozilla-Keys')} ${field('X-Keywords')}`;
  if (/\bno[nt]junk\b/i.test(keywords)) return undefined;
  const isFiltered = /^yes\b/i.test(field('X-Spam-Flag') || field('X-Spam-Status'));
  return isFiltered || /\bjunk\b/i.test(keywords) ? 'spam' : undefined;
}

/** IMAP's modified UTF-7 (RFC 3501, 5.1.3): `Entw&APw-rfe`. */
const decoded = (name: string): string =>
  name.replace(/&([\w+,]+)-/g, (_, letters: string) =>
    new TextDecoder('utf-16be').decode(Buffer.from(letters.replaceAll(',', '/'), 'base64')),
  );

/** The names of the mailbox that a file is or lies in, and of those around it. Other folders say nothing about mail. */
export function mailboxesOf(path: string, isMailbox: boolean): readonly string[] {
  const [name = '', ...folders] = resolve(path).split(sep).reverse();
  const isInMaildir = /^(cur|new|tmp)$/.test(folders[0] ?? '');
  const own =
    isMailbox && name !== 'mbox' && !isInMaildir && !/\.eml$/i.test(name)
      ? name
      : folders[isInMaildir ? 1 : 0];
  return [own ?? '', ...folders.filter((folder) => /\.(sbd|mbox)$/i.test(folder))].flatMap((mailbox) =>
    decoded(mailbox)
      .replace(/-\d+(?=\.|$)|\.bin$/g, '')
      .split('.'),
  );
}

/** By a Maildir name's flags and by the mailbox. */
export function kindByPath(path: string, isMailbox: boolean): DiscardedMail | undefined {
  // Windows forbids the colon.
  const flags = /[:;!_\uf022\uf03a]2,([A-Za-z]*)(\.\w+)?$/.exec(path)?.[1] ?? '';
  if (flags.includes('T')) return 'deleted mail';
  return flags.includes('D') ? 'draft' : kindOfMailboxes(mailboxesOf(path, isMailbox));
}
