/** Credentials whose name stands above them: in a table's header, a heading or a lead-in. */
import type { Detector, Range } from './detector.ts';
import { passwordCues, passwordName } from './passwords.ts';
import { isCryptic, isDescription, isLiteral, isUnmistakable } from './values.ts';

const columnName = new RegExp(
  String.raw`^[\s*"]{0,40}([\p{L}-]{1,20}[ _-])?${passwordName}( \(.{1,30}\))?[\s*"]*$`,
  'iu',
);

export const isPasswordColumn = (header: string): boolean => columnName.test(header);

/** Of the credentials in a column, if it has any. */
function shapeUnder(header: string): RegExp | undefined {
  if (isPasswordColumn(header)) return /^.{4}/;
  if (/\bPIN\b/.test(header)) return /^\d{4,8}$/;
  return /^\W*api[ _-]key\W*$/i.test(header) ? /^(?=.*\d)\S{8,}$/ : undefined;
}

/** Whether a table's first row is a header for that reason alone. `Password | VALUE` is none. */
export const headsCredentials = (cells: readonly { readonly text: string }[]): boolean =>
  cells.every(({ text }) => text.split(' ').length <= 3) &&
  cells.some(({ text }, at) => at > 0 && shapeUnder(text)) &&
  !cells.some(({ text }) => text.split(' ').some(isCryptic));

/** In tables of Markdown, and in those with tabs. */
function* inColumns(text: string): Generator<Range> {
  const [header = '', ...rows] = text.split('\n');
  const border = header.includes('|') ? /(?<!\\)\|/ : /\t/;
  const names = header.split(border);
  if (names.length < 2 || (header.includes('|') && !/^[\s|:-]+$/.test(rows[0] ?? ''))) return;
  const columns = names.map(shapeUnder);
  let next = header.length + 1;
  for (const row of rows) {
    if (!border.test(row)) return;
    for (const [at, cell] of row.split(border).entries()) {
      const [value, start, shape] = [cell.trim(), next + cell.search(/\S/), columns[at]];
      if (shape?.test(value) && isLiteral(value) && !isDescription(value))
        yield { start, end: start + value.length };
      next += cell.length + 1;
    }
  }
}

const plurals =
  'passwords|passwörter|zugangsdaten|mots de passe|contraseñas|senhas|wachtwoorden|пароли|logins';
const leadIn = new RegExp(`(?:(?<plural>${plurals})|${passwordName}|api key)(?: is| are)?[*: ]{0,5}$`, 'i');
/** A rule, a fence, or a line that ends with one word. */
const entry =
  /^[\s=~`-]{0,80}$|^```\w{1,20}$|^[\s>*+•-]{0,12}(?<label>[^\n:]{1,40}:\*{0,2} )?(?:\S{1,64} \/ )?`?(?<value>[^\s`]{1,200})`? ?$/;

/** After `Passwords` every entry counts, and after `Password` only a bare value that comes first. */
function* inEntries(text: string): Generator<Range> {
  let [end, expected] = [-1, 0];
  for (const line of text.split('\n')) {
    end += line.length + 1;
    const [name, match] = [leadIn.exec(line.slice(-40)), entry.exec(line)];
    const { label, value } = match?.groups ?? {};
    if (value && expected > (label ? 1 : 0) && isUnmistakable(value)) yield { start: end - line.length, end };
    if (name) expected = name.groups?.plural ? Number.POSITIVE_INFINITY : Math.max(expected, 1);
    else if (!match) expected = 0;
    else if (value) expected--;
  }
}

export const listed: readonly Detector[] = [
  {
    what: 'password',
    cues: [...passwordCues, ' pin ', 'api key', 'api_key'],
    joins: /\||\S\t/,
    find: inColumns,
  },
  {
    what: 'password',
    cues: [...passwordCues, ...plurals.split('|'), 'api key'],
    joins: entry,
    find: inEntries,
  },
];
