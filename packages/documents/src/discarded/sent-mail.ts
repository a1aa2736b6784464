/** Which mail its owner has sent. A `From` line does not show that, since no file says which addresses are the owner's. */
import { LeftOut } from '../errors.ts';
import { isInbox, isSentMailbox } from './folder-names.ts';
import { headerOf, labelsIn, mailboxesOf } from './mail.ts';

const received = 'received mail';
const unknown = 'mail of which no label or mailbox shows that you sent it';

/** What a letter is, in words, unless its owner has sent it. Labels decide, and otherwise the mailbox. */
export function unsentKindOf(letter: Buffer, path: string, isMailbox: boolean): string | undefined {
  const field = headerOf(letter);
  const names = labelsIn(field('X-Gmail-Labels')) ?? mailboxesOf(path, isMailbox);
  if (names.some(isSentMailbox)) return undefined;
  return names.some(isInbox) || field('Delivered-To') || field('Received') ? received : unknown;
}

export const isUnsentKind = (what: string): boolean => what === received || what === unknown;

/** For a file of which nothing is left. */
export const noSentMail = (kinds: readonly string[]): LeftOut =>
  new LeftOut(
    `contains only ${kinds.join(', and ')}${kinds.includes(unknown) ? ': put your own into a folder named Sent' : ''}`,
    { code: 'others-mail' },
  );
