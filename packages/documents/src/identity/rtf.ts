import iconv from 'iconv-lite';

/** Groups with settings, or with what does not belong to the running text. */
export const destinations = new Set(
  (
    'colortbl stylesheet info pict header headerl headerr headerf footer footerl footerr footerf object ' +
    'listtable listoverridetable rsidtbl generator xmlnstbl themedata datastore fldinst nonshppict revtbl'
  ).split(' '),
);

export const signs: Readonly<Record<string, string>> = {
  par: '\n',
  line: '\n',
  row: '\n',
  sect: '\n',
  page: '\n',
  tab: '\t',
  cell: '\t',
  emdash: '—',
  endash: '–',
  bullet: '•',
  lquote: '‘',
  rquote: '’',
  ldblquote: '“',
  rdblquote: '”',
  emspace: '\u2003',
  enspace: '\u2002',
  '~': '\u00a0',
  _: '\u2011',
  '{': '{',
  '}': '}',
  '\\': '\\',
  '\n': '\n',
  '\r': '\n',
};

/** Code pages by the number of a font's `\fcharset`. */
export const charsets: Readonly<Record<number, string>> = {
  77: 'macintosh',
  128: 'cp932',
  129: 'cp949',
  134: 'cp936',
  136: 'cp950',
  161: 'cp1253',
  162: 'cp1254',
  163: 'cp1258',
  177: 'cp1255',
  178: 'cp1256',
  186: 'cp1257',
  204: 'cp1251',
  222: 'cp874',
  238: 'cp1250',
};

/** What a group inherits from the one around it, and gives back at its end. */
interface Group {
  readonly isHidden: boolean;
  readonly isFontTable: boolean;
  readonly page: string | undefined;
  /** Bytes after a Unicode character that repeat it for old programs. */
  readonly repeated: number;
}

/** A control word with its number, a byte, a sign, a brace, text. Line ends mean nothing. */
export const token = /\\([a-z]+)(-?\d+)? ?|\\'([0-9a-f]{2})|\\([\s\S])|([{}])|([^\\{}\r\n]+)|[\r\n]+/iy;

export function releasedRtf(source: string): string {
  const pieces: string[] = [];
  const groups: Group[] = [];
  const fonts = new Map<number, string>();
  let group: Group = { isHidden: false, isFontTable: false, page: undefined, repeated: 1 };
  let page = 'cp1252';
  let font = 0;
  let toSkip = 0;
  /** Bytes of one page, which may need several for a letter. */
  let bytes: number[] = [];

  const flush = (): void => {
    if (bytes.length > 0) pieces.push(iconv.decode(Buffer.from(bytes), group.page ?? page));
    bytes = [];
  };
  const add = (text: string): void => {
    flush();
    if (!group.isHidden) pieces.push(text);
  };

  function control(word: string, value: number): void {
    if (word === 'ansicpg' && iconv.encodingExists(`cp${value}`)) page = `cp${value}`;
    else if (word === 'mac') page = 'macintosh';
    else if (word === 'fonttbl') group = { ...group, isHidden: true, isFontTable: true };
    else if (word === 'f' && group.isFontTable) font = value;
    else if (word === 'fcharset' && charsets[value]) fonts.set(font, charsets[value]);
    else if (word === 'f') {
      flush();
      group = { ...group, page: fonts.get(value) };
    } else if (word === 'plain') group = { ...group, page: undefined };
    else if (word === 'uc') group = { ...group, repeated: Math.min(Math.max(value, 0), 8) };
    else if (word === 'u') {
      add(String.fromCharCode(value & 0xffff));
      toSkip = group.repeated;
    } else if (destinations.has(word)) group = { ...group, isHidden: true };
    else if (Object.hasOwn(signs, word)) add(signs[word] as string);
  }

  const tokens = new RegExp(token);
  for (let found = tokens.exec(source); found; found = tokens.exec(source)) {
    const [, word, value, hex, sign, brace, text] = found;
    if (hex !== undefined) {
      if (toSkip > 0) toSkip--;
      else if (!group.isHidden) bytes.push(Number.parseInt(hex, 16));
    } else if (text !== undefined) {
      const rest = text.slice(toSkip);
      toSkip = Math.max(toSkip - text.length, 0);
      // The second byte of a letter may look like ASCII.
      if (bytes.length > 0 && rest !== '') bytes.push(...Buffer.from(rest.slice(0, 1), 'latin1'));
      if (rest !== '') add(bytes.length > 0 ? rest.slice(1) : rest);
    } else if (brace === '{') {
      flush();
      groups.push(group);
      toSkip = 0;
    } else if (brace === '}') {
      flush();
      group = groups.pop() ?? group;
      toSkip = 0;
    } else if (word === 'bin') tokens.lastIndex += Math.max(Number(value ?? 0), 0);
    else if (word !== undefined) control(word, value === undefined ? 1 : Number(value));
    else if (sign === '*') group = { ...group, isHidden: true };
    else if (sign !== undefined) control(sign, 1);
  }
  flush();
  return pieces.join('');
}
