/** Reads records as translations, where they are. */
import { withHint } from '@murmuration/base';
import { conversationIn } from '../conversations/conversation.ts';
import { type Fields, isFields, unquoted } from '../conversations/fields.ts';
import { isMarkedBad } from '../conversations/marks.ts';
import type { Dropped } from '../conversations/turns.ts';
import { shownNamesMax } from '../defaults.ts';
import { Ambiguous } from '../errors.ts';
import { type Example, examplesOf, type Sentence, withoutPlaceholders } from '../translations/examples.ts';
import {
  type LanguageColumns,
  languageColumnsOf,
  mayHaveTranslations,
  namedColumns,
} from '../translations/language-columns.ts';
import { languageOf } from '../translations/language-names.ts';
import { isTatoebaLicence } from '../translations/tatoeba.ts';
import { isTextName } from './field-names.ts';
import { type FormatOptions, learnedFields } from './format.ts';

export interface Translation {
  readonly examples: readonly Example[];
  /** The record's other fields. */
  readonly rest: Fields;
}

export type Translator = (record: Fields) => Translation | Dropped;

/** Hugging Face's `translation` becomes `translation.en` and `translation.de`. */
function cellsOf(record: Fields): Fields {
  const nested = unquoted(record.translation);
  if (!isFields(nested)) return record;
  const { translation: _, ...others } = record;
  const cells = Object.entries(nested).map(([code, text]) => [`translation.${code}`, text]);
  return { ...others, ...Object.fromEntries(cells) };
}

/** With the languages that are known. */
export function languagesFlag(columns: LanguageColumns): string {
  const keyOf = (name: string): string => name.replace(/^column (?=\d)|^translation\./, '');
  const flag = [...columns].map(([name, language = 'NAME']) => `${keyOf(name)}=${language}`).join();
  const shown = flag.slice(0, shownNamesMax);
  return `\`--languages ${/\s/.test(shown) ? JSON.stringify(shown) : shown}\``;
}

/** `alternative` ends the sentence that names the flag. */
export function askLanguages(columns: LanguageColumns, alternative = ''): Ambiguous {
  const unknown = [...columns]
    .flatMap(([name, language]) => (language ? [] : JSON.stringify(name)))
    .join(', ');
  return new Ambiguous(
    withHint(
      `may be translations, but no language is known for: ${unknown.slice(0, shownNamesMax)}`,
      `Name the languages with ${languagesFlag(columns)}${alternative}`,
    ),
    { code: 'unknown-languages' },
  );
}

function isConversation(record: Fields): boolean {
  try {
    return conversationIn(record) !== undefined;
  } catch {
    return true; // Its reader reports the shape.
  }
}

function columnsOf(records: readonly Fields[], options: FormatOptions): LanguageColumns | undefined {
  const names = [...new Set(records.flatMap(Object.keys))];
  const named = namedColumns(names, options.languages);
  options.rows.fitsLanguages ||= named !== undefined;
  if (named) return named;
  if (!mayHaveTranslations(names) && !names.includes('column 1')) return undefined;
  const others = names.filter((name) => name !== options.units?.field);
  const columns = languageColumnsOf(
    others.length === names.length
      ? records
      : records.map((record) => Object.fromEntries(others.map((name) => [name, record[name]]))),
    { textField: others.find(isTextName), file: options.fileName ?? '' },
  );
  return columns && !records.some(isConversation) ? columns : undefined;
}

/** Google Translate saves each phrase in its own direction, behind the names of its two languages. */
function withSavedDirection(columns: LanguageColumns, cells: Fields): LanguageColumns {
  if (columns.size > 2 || !columns.has('column 3') || !columns.has('column 4')) return columns;
  const [from, to] = [1, 2].map((at) => languageOf(String(cells[`column ${at}`])));
  return from?.isSure && to?.isSure
    ? new Map([
        ['column 3', from.name],
        ['column 4', to.name],
      ])
    : columns;
}

/** Of a header that was taken for a record. */
const isLabel = ({ language, text }: Sentence): boolean =>
  text === language || text.startsWith(`${language} (`);

function translate(cells: Fields, columns: LanguageColumns, findsMore: boolean): Translation | Dropped {
  const rest: Record<string, unknown> = {};
  const sentences = Object.entries(cells).flatMap(([name, cell]) => {
    const found = findsMore ? languageOf(name) : undefined;
    const language = columns.get(name) ?? (found?.isSure ? found.name : undefined);
    if (language === undefined) rest[name] = cell;
    const text = typeof cell === 'string' || typeof cell === 'number' ? String(cell).trim() : '';
    return language ? { language, text } : [];
  });
  if (isMarkedBad(rest, true)) return { dropped: 'bad' };
  const examples = sentences.every(isLabel) ? [] : examplesOf(withoutPlaceholders(sentences));
  const noted = Object.entries(rest).filter(([, cell]) => !isTatoebaLicence(cell));
  return examples.length > 0 ? { examples, rest: Object.fromEntries(noted) } : { dropped: 'incomplete' };
}

/** For a file that begins with these records. Absent where they are no translations, or people named other fields. */
export function translatorOf(
  first: readonly Fields[],
  options: FormatOptions,
): Translator | Ambiguous | undefined {
  if (options.isAsReleased || learnedFields(options).length > 0) return undefined;
  const records = first.map(cellsOf);
  const columns = columnsOf(records, options);
  if (!columns) return undefined;
  if ([...columns.values()].includes(undefined)) {
    const { rows } = options;
    const shown = new Map([...columns].map(([name, language]) => [rows.shown(name), language]));
    return askLanguages(shown, ', or other content with `--field`, or `--prompt-field` and `--answer-field`');
  }
  // Later records may have further languages.
  const findsMore = !namedColumns([...columns.keys()], options.languages);
  return (record) => translate(cellsOf(record), withSavedDirection(columns, record), findsMore);
}
