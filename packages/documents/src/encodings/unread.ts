/** Files that have no text for us, and what people can do. */
import { LeftOut, type ReasonCode } from '../errors.ts';

/** By the media type or the extension that file-type gives. */
const kinds: readonly (readonly [type: RegExp, reason: string, code?: ReasonCode])[] = [
  [/^image\//, 'an image', 'no-text'],
  [/^audio\/| ogx$/, 'audio'],
  [/^video\//, 'a video'],
  [/ cfb$/, 'a legacy Office document: save it as .docx'],
  [/ (xlsx|ods)$/, 'a spreadsheet: save the sheet with the text as CSV'],
  [/ odp$/, 'slides: save them as .pptx'],
  [/ zip$/, 'an archive: extract it, or choose the .zip file itself', 'closed-zip'],
  [/ (jar|rar|7z|xz|bz2|tar)$/, 'an archive: extract it'],
  [/ e?ps$/, 'PostScript: save it as PDF'],
  [/ sqlite$/, 'a database: export its text as CSV'],
  [/ (elf|exe|class|macho|wasm)$/, 'an executable'],
];

/** Why nothing reads a file that begins like this. */
export async function whyUnread(head: Buffer): Promise<LeftOut> {
  const { fileTypeFromBuffer } = await import('file-type');
  const { mime = '', ext = '' } = (await fileTypeFromBuffer(head)) ?? {};
  const [, reason = 'an unsupported binary file', code] =
    kinds.find(([type]) => type.test(`${mime} ${ext}`)) ?? [];
  return new LeftOut(reason, code && { code });
}
