/** Files of an export that their owner has discarded or never seen, whichever format would read them. */

import { kindByAppleFlags, kindByHeader, kindByPath } from './discarded/mail.ts';
import { isLetter, isMbox } from './formats/mail.ts';
import type { SourceFile, TextContent } from './source/source-file.ts';

/** Longer than any mark that is searched for. */
const overlapCharacters = 200;

async function search({ chunks }: TextContent, mark: RegExp): Promise<RegExpExecArray | undefined> {
  let text = '';
  for await (const chunk of chunks()) {
    text = text.slice(-overlapCharacters) + chunk.toString('latin1');
    const found = mark.exec(text);
    if (found) return found;
  }
  return undefined;
}

const appleFlags = /<key>flags<\/key>\s*<integer>(\d+)</;
const joplinTrash = /^deleted_time: [1-9]\d{12}$/m;
const wordPressUnpublished =
  /<wp:(status|comment_approved)>(<!\[CDATA\[)?(trash|draft|pending|future|private|spam)\b/;

/** What such a file is, in words. */
export async function discardedKindOf(
  { name, extension, head, text }: SourceFile,
  path: string,
): Promise<string | undefined> {
  if (isLetter(head) && isMbox(head)) return kindByPath(path, true);
  if (isLetter(head) || /\.emlx?$|:2,[a-z]*$/i.test(name)) {
    const flags = extension === '.emlx' ? text && (await search(text, appleFlags)) : undefined;
    return kindByPath(path, false) ?? kindByHeader(head) ?? kindByAppleFlags(BigInt(flags?.[1] ?? 0));
  }
  if (!text) return undefined;
  const { beginning } = text;
  // Thunderbird's `.msf` has the subjects and previews of deleted messages, too.
  if (beginning.startsWith('// <!-- <mdb:mork')) return 'mail index';
  if (extension === '.json' && /"(conversations_memory|project_memories)"\s*:/.test(beginning))
    return 'memory note';
  if (/^[\da-f]{32}\.md$/.test(name) && (await search(text, joplinTrash))) return 'trashed note';
  const isWordPress = extension === '.xml' && beginning.includes('<wp:wxr_version>');
  return isWordPress && (await search(text, wordPressUnpublished)) ? 'unpublished posts or spam' : undefined;
}
