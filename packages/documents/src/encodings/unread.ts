/** Files that have no text for us, known by bytes at their beginning, and what people can do. */
interface UnreadKind {
  readonly reason: string;
  /** In Latin-1. */
  readonly magics: readonly string[];
  /** Where they stand; 0 if it is not said. */
  readonly at?: number | 'anywhere';
}

const postScript = '%!PS';

const kinds: readonly UnreadKind[] = [
  { reason: 'an image', magics: ['\xff\xd8\xff', '\x89PNG', 'GIF8', 'II*\0', 'MM\0*'] },
  { reason: 'an image', magics: ['WEBP'], at: 8 },
  { reason: 'an image', magics: ['ftyphei', 'ftypavif', 'ftypmif1'], at: 4 },
  { reason: 'audio', magics: ['ID3', '\xff\xfb', '\xff\xfa', '\xff\xf3', '\xff\xf2', 'OggS', 'fLaC'] },
  { reason: 'audio', magics: ['WAVE'], at: 8 },
  { reason: 'audio', magics: ['ftypM4A'], at: 4 },
  { reason: 'a video', magics: ['ftyp'], at: 4 },
  { reason: 'a video', magics: ['\x1aE\xdf\xa3'] },
  { reason: 'a legacy Office document: save it as .docx', magics: ['\xd0\xcf\x11\xe0'] },
  {
    reason: 'a spreadsheet: save the sheet with the text as CSV',
    magics: ['xl/workbook', 'opendocument.spreadsheet'],
    at: 'anywhere',
  },
  {
    reason: 'slides: save them as .pptx',
    magics: ['opendocument.presentation'],
    at: 'anywhere',
  },
  { reason: 'an archive: extract it, or choose the .zip file itself', magics: ['PK\x03\x04'] },
  { reason: 'an archive: extract it', magics: ['PK\x05\x06', 'Rar!', '7z\xbc\xaf', '\xfd7zXZ', 'BZh'] },
  { reason: 'an archive: extract it', magics: ['ustar'], at: 257 },
  { reason: 'PostScript: save it as PDF', magics: [postScript] },
  { reason: 'a database: export its text as CSV', magics: ['SQLite format 3\0'] },
  { reason: 'an executable', magics: ['\x7fELF', 'MZ', '\xca\xfe\xba\xbe', '\xcf\xfa\xed\xfe', '\0asm'] },
];

function kindOf(head: Buffer): UnreadKind | undefined {
  const beginning = head.toString('latin1', 0, 300);
  const names = beginning.startsWith('PK') ? head.toString('latin1') : '';
  return kinds.find(({ magics, at = 0 }) =>
    magics.some((magic) => (at === 'anywhere' ? names.includes(magic) : beginning.startsWith(magic, at))),
  );
}

/** A program that draws pages, in ASCII. */
export const isPostScript = (head: Buffer): boolean => head.toString('latin1', 0, 4) === postScript;

/** Why nothing reads a file that begins like this. */
export const reasonUnread = (head: Buffer): string => kindOf(head)?.reason ?? 'an unsupported binary file';
