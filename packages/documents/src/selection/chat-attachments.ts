/** An unpacked chat export also has the files that anybody sent in the chat. */

import { basename, dirname, join } from 'node:path';
import type { Reason } from '../errors.ts';
import { isPresent } from '../source/zip-folder.ts';

const reason: Reason = { reason: 'ignored as an attachment of a chat', code: 'ignored' };

/** Each folder of exported files, with the export beside it: Telegram's, and DiscordChatExporter's. */
function isAttachmentFolder(folder: string): boolean {
  if (/^(files|chats)$/.test(basename(folder))) return isPresent(join(dirname(folder), 'result.json'));
  return folder.endsWith('_Files') && isPresent(folder.replace(/_Files$/, ''));
}

/** iOS calls the chat `_chat.txt`. Android names it like its ZIP file. */
const isWhatsAppFolder = (folder: string): boolean =>
  isPresent(join(folder, '_chat.txt')) ||
  (/whatsapp/i.test(basename(folder)) && isPresent(join(folder, `${basename(folder)}.txt`)));

export class ChatAttachments {
  readonly #isExport = new Map<string, boolean>();

  /** Why a file or folder that was found in `folders`, the innermost first, is skipped. */
  reasonFor(path: string, isFolder: boolean, folders: readonly string[]): Reason | undefined {
    const [name, [folder]] = [basename(path), folders];
    if (folder === undefined) return undefined;
    if ([...(isFolder ? [path] : []), ...folders.slice(0, -1)].some(isAttachmentFolder)) return reason;
    if (isFolder || /^_chat|whatsapp.*\.(txt|zip)$/i.test(name)) return undefined;
    const isExport = this.#isExport.getOrInsertComputed(folder, isWhatsAppFolder);
    return isExport || /^[A-Z]{3}-\d{8}-WA\d{4}/.test(name) ? reason : undefined;
  }
}
