/** Which columns of some records are translations of each other, and their languages. */
import type { TextSettings } from '@murmuration/base';
import { type Fields, isGiven, snakeCase, wordsOf } from '../conversations/fields.ts';
import { cellRepeatsMax } from '../defaults.ts';
import { languageOf, languageOfCode, rareLanguageOf } from './language-names.ts';
import { tatoebaColumns } from './tatoeba.ts';

/** The columns of translations in their order, each with its language if that is known. */
export type LanguageColumns = ReadonlyMap<string, string | undefined>;

const translationName = /^(translat(ions?|ed)(_text)?|übersetzung|traduction|traducción|tradução|перевод)$/;
const [sourceName, targetName] = [/^(source|src)(_text|_sentence)?$/, /^(target|tgt|trg)(_text|_sentence)?$/];

/** What stands beside translations. */
const sideWords = new Set(
  wordsOf(
    'id key url source license licence attribution author translator speaker note notes comment comments remark remarks ' +
      'context description domain topic category tag tags type label status split file title meta metadata pos lang ' +
      'language kommentar anmerkung notiz quelle commentaire remarque comentario nota notas fuente',
  ),
);

const isSide = (name: string): boolean =>
  snakeCase(name)
    .split(/[_.]/)
    .some((word) => sideWords.has(word));
const isNested = (name: string): boolean => name.startsWith('translation.');
const find = (names: readonly string[], pattern: RegExp): string | undefined =>
  names.find((name) => pattern.test(snakeCase(name)));

/** Whether a table with these columns may have translations. Its cells decide. */
export const mayHaveTranslations = (names: readonly string[]): boolean =>
  names.some((name) => languageOf(name)?.isSure || isNested(name)) ||
  find(names, translationName) !== undefined ||
  (find(names, sourceName) !== undefined && find(names, targetName) !== undefined);

/** The column that people mean: in any letter case, `en` for `translation.en`, and `1` for `column 1`. */
const columnLike = (names: readonly string[], key: string): string | undefined =>
  [key, `translation.${key}`, `column ${key}`].flatMap((wanted) =>
    names.includes(wanted) ? wanted : names.filter((name) => name.toLowerCase() === wanted.toLowerCase()),
  )[0];

/** Those of the setting, if all of them are there. */
export function namedColumns(
  names: readonly string[],
  languages: TextSettings['languages'] = {},
): LanguageColumns | undefined {
  const columns = new Map<string, string>();
  for (const [key, language] of Object.entries(languages)) {
    const name = columnLike(names, key);
    if (name === undefined) return undefined;
    // `Ga` and `Ewe` are names.
    const isName = /^\p{Lu}\p{Ll}+$/u.test(language);
    columns.set(name, (isName ? undefined : languageOfCode(language)?.name) ?? language);
  }
  return columns.size > 1 ? columns : undefined;
}

/** No number, grade, flag, address or identifier. */
const isText = (cell: unknown): boolean =>
  typeof cell === 'string' &&
  /\p{L}[\p{L}\p{M}]|\p{Lo}/u.test(cell) &&
  !/^(true|false|(?=.*[\d_@/])[!-~]+)$/i.test(cell.trim());

const hasWords = (cell: unknown): boolean =>
  isText(cell) && /\S\s+\S|[^\0-\x7f]|[.!?]$/.test(String(cell).trim());

/**
 * Absent for other data. `textField` is the one whose name says that it has a text, and `file` is the file's name. A
 * column without a language may be in one that `Intl` lacks, or be no translation: only its owner knows.
 */
export function languageColumnsOf(
  records: readonly Fields[],
  { textField, file }: { readonly textField: string | undefined; readonly file: string },
): LanguageColumns | undefined {
  const names = [...new Set(records.flatMap(Object.keys))];
  if (!mayHaveTranslations(names)) return tatoebaColumns(records, file);
  const cellsOf = (name: string): readonly unknown[] => records.map((record) => record[name]).filter(isGiven);
  const areMost = (name: string, is: (cell: unknown) => boolean): boolean =>
    2 * cellsOf(name).filter(is).length > cellsOf(name).length;
  const varies = (name: string, repeatsMax: number): boolean =>
    areMost(name, isText) && repeatsMax * new Set(cellsOf(name)).size > cellsOf(name).length;
  const texts = names.filter((name) => varies(name, cellRepeatsMax.unnamed));
  const possible = names.filter((name) => cellsOf(name).length === 0 || varies(name, cellRepeatsMax.named));
  const sure = possible.filter((name) => languageOf(name)?.isSure);
  if (sure.length === 0 && !texts.some(isNested)) {
    const translation = find(possible, translationName);
    const source = find(texts, sourceName);
    const pair = translation
      ? [textField ?? source ?? texts.find((name) => name !== translation && !isSide(name)), translation]
      : [textField ? undefined : source, find(texts, targetName)];
    return pair.includes(undefined) ? undefined : new Map(pair.map((name) => [String(name), undefined]));
  }
  const columns = new Map<string, string | undefined>();
  for (const name of possible) {
    // A recipient, and a machine translation.
    const isOther = /^(to|mt)$/i.test(name) && (sure.length > 1 || find(names, /^from$/) !== undefined);
    const language = isOther ? undefined : languageOf(name);
    if (language && (language.isSure || areMost(name, hasWords))) columns.set(name, language.name);
    else if (texts.includes(name) && !isSide(name)) columns.set(name, language?.name ?? rareLanguageOf(name));
  }
  return columns.size > 1 ? columns : undefined;
}
