/** Tatoeba's sentence pairs have no header, and their languages in the file's name. */

import type { Fields } from '../conversations/fields.ts';
import { headerRowMax } from '../defaults.ts';
import { languageOf } from './language-names.ts';

type Pair = readonly (string | undefined)[];

/** `eng-fra.txt`, `German_English.tsv`. */
export function languagesInName(file: string): Pair | undefined {
  const words = file.replace(/\.[^.]*$/, '').split(/[^\p{L}\p{M}]+/u);
  const [one, other] = words.slice(-2).map(languageOf);
  return one && other && (one.isSure || other.isSure) ? [one.name, other.name] : undefined;
}

/** manythings.org has English first, whether the file is called `deu.txt` or `deu-eng.txt`. */
function besideEnglish(file: string): Pair {
  const named = languagesInName(file) ?? [
    'English',
    languageOf(file.replace(/( ?\(\d+\))?\.[^.]*$/, ''))?.name,
  ];
  const other = named.includes('English') && named.find((name) => name !== 'English');
  return other ? ['English', other] : [];
}

export const isTatoebaLicence = (cell: unknown): boolean =>
  typeof cell === 'string' && /^\s*CC[- ]BY.*tatoeba\.org/.test(cell);

/** The places of the sentences, from 1, in tatoeba.org's rows with their ids and in manythings.org's with the licence. */
export function tatoebaPlaces(cells: readonly unknown[]): readonly number[] | undefined {
  const [first, second, third, fourth] = cells.map((cell) => String(cell).trim());
  if (isTatoebaLicence(third)) return [1, 2];
  const hasIds = /^\d+ \d+$/.test(`${first} ${third}`);
  return cells.length === 4 && hasIds && [second, fourth].every((cell) => /\p{L}/u.test(String(cell)))
    ? [2, 4]
    : undefined;
}

/** Also of two columns in a file that is named after two languages, but in which order is not known. */
export function tatoebaColumns(
  records: readonly Fields[],
  file: string,
): ReadonlyMap<string, string | undefined> | undefined {
  const rows = records
    .slice(0, headerRowMax)
    .flatMap((record) => ('column 1' in record ? [Object.values(record)] : []));
  const places = rows.map(tatoebaPlaces).find(Boolean);
  const columnsOf = (at: readonly number[], languages: Pair = []) =>
    new Map(at.map((place, index) => [`column ${place}`, languages[index]]));
  if (!places) return rows[0]?.length === 2 && languagesInName(file) ? columnsOf([1, 2]) : undefined;
  if (places[0] === 1) return columnsOf(places, besideEnglish(file));
  const downloaded = /pairs in ([^-]+)-([^-]+?)( - .*|\.\w+)$/.exec(file.replaceAll('_', ' '))?.slice(1, 3);
  return columnsOf(places, downloaded ?? languagesInName(file));
}
