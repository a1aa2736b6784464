/** Files that are left out as a whole. */
import { parse } from 'node:path';
import type { SourceFile } from '../source/source-file.ts';
import { proseShareMin } from './defaults.ts';
import { isPasswordColumn } from './listed.ts';
import { frontMatterOf, isMarkdownName } from './markdown.ts';
import { passwordName } from './passwords.ts';

/** In front matter, or among the properties that begin a page of Logseq. */
const isMarkedPrivate = (text: string): boolean =>
  /^["']?private["']? *(::?|=) *["']?(true|yes)\b/im.test(
    frontMatterOf(text) ?? /^([\w-]+:: .*\n)*/.exec(text)?.[0] ?? '',
  );

function isTrashedNote(text: string): boolean {
  try {
    return text.includes('"isTrashed"') && (JSON.parse(text) as { isTrashed?: unknown }).isTrashed === true;
  } catch {
    return false; // It has several records.
  }
}

const columnWordsMax = 4;
/** A table may have a title above its header. */
const headerLinesMax = 10;

/** Of a browser or a password manager, whose notes are credentials too. */
function isPasswordHeader(cells: readonly string[]): boolean {
  const names = cells.map((name) => name.trim());
  return (
    names.every((name) => name.split(' ').length <= columnWordsMax) &&
    names.some(isPasswordColumn) &&
    names.some((name) => /^"?(login_uri|url|web ?site) ?"?$/i.test(name))
  );
}

export const hasPasswordHeader = (rows: readonly (readonly string[])[]): boolean =>
  rows.slice(0, headerLinesMax).some(isPasswordHeader);

/** What a file is, in words, if its form shows that it is private. */
export function privateKindOf({ name, extension, text }: SourceFile): string | undefined {
  if (!text) return undefined;
  const { beginning } = text;
  if (isMarkdownName(name)) return isMarkedPrivate(beginning) ? 'note marked as private' : undefined;
  if (extension === '.json') return isTrashedNote(beginning) ? 'trashed note' : undefined;
  if (extension === '.html')
    return /class="meta-icons">(?:(?!<\/div>).){0,400}class="trashed"/s.test(beginning)
      ? 'trashed note'
      : undefined;
  if (/\.env(\.(local|production|development))?$/i.test(name)) return 'environment file';
  const lines = beginning.split('\n', /^\.[ct]sv$/.test(extension) ? headerLinesMax : 1);
  return hasPasswordHeader(lines.map((line) => line.split(/[,;\t]/))) ? 'list of credentials' : undefined;
}

const listName = new RegExp(
  `(^| )(${passwordName}|passwords|password list|passwörter|kennwörter|zugangsdaten|mots de passe|contraseñas|senhas|wachtwoorden|hasła|пароли|credentials|logins|seed phrase)$|(recovery|backup) codes|recovery key`,
  'i',
);

/** Such as `passwords.txt`, whose lines may be bare values. A handbook's page of that name has sentences. */
export function isCredentialList(file: string, beginning: () => string): boolean {
  const { name, ext } = parse(file.normalize());
  if (!/^(\.(txt|text|md|rtf|docx|odt|pdf|csv|tsv|xlsx|json))?$/i.test(ext)) return false;
  if (!listName.test(name.replace(/[^\p{L}\p{M}]+/gu, ' ').trim())) return false;
  const text = beginning();
  const prose = text
    .split('\n')
    .filter((line) => /(\p{L},? [\p{L}\p{M}]{1,30} ).*(\S \S+ \S+ \S|[.?]$)|[。।]/u.test(line.slice(0, 200)));
  return prose.join('\n').length < proseShareMin * text.length;
}
