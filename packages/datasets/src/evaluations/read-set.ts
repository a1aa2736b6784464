/** Reads sets from people's files, however these were saved. What is no question and no prompt is text. */
import { MiB } from '@murmuration/base';
import {
  DocumentsError,
  type FileRecords,
  noText,
  readRecords,
  readTexts,
  type TextTaker,
} from '@murmuration/documents';
import { textBytesMax } from './defaults.ts';
import { EvaluationError } from './errors.ts';
import type { EvaluationSet, SetKind } from './evaluation-set.ts';
import { type Fields, type FileItem, itemsOf, listOf, recordsWithin, textOf } from './fields.ts';
import { isQuestion, NoQuestion, questionOf } from './questions.ts';
import { checkedSet } from './set-file.ts';

const patternsOf = (value: unknown): readonly string[] =>
  (listOf(value) ?? [value]).flatMap((pattern) => textOf(pattern) || []);

/** Texts may have prompts, too, but say neither what must follow nor how much. */
const isPrompt = (fields: Fields): boolean =>
  fields.prompt !== undefined && ['must', 'mustnot', 'bytes'].some((name) => fields[name] !== undefined);

function promptOf({ prompt, must, mustnot, bytes }: Fields): unknown {
  const count = textOf(bytes);
  return {
    prompt: textOf(prompt),
    must: patternsOf(must),
    mustNot: patternsOf(mustnot),
    ...(count && { bytes: Number(count) }),
  };
}

const readers: readonly {
  readonly kind: SetKind;
  matches(fields: Fields): boolean;
  read(fields: Fields): unknown;
}[] = [
  { kind: 'choices', matches: isQuestion, read: questionOf },
  { kind: 'prompts', matches: isPrompt, read: promptOf },
];

/** Any name may be that of a column with a list. */
const isHeader = (names: readonly string[]): boolean => {
  const fields = Object.fromEntries(names.map((name) => [name, '["a", "b"]']));
  return readers.some(({ matches }) => matches(fields));
};

/** A record that only says what the set is about. */
const isAbout = ({ fields }: FileItem): boolean =>
  typeof fields.about === 'string' && !readers.some(({ matches }) => matches(fields));

const badRecord = (path: string, place: string, problem?: string): EvaluationError =>
  new EvaluationError(`${path}, ${place}: ${problem}. Fix or remove the record.`, { code: 'bad-set', path });

/** Throws `EvaluationError` with the place, what is wrong there, and what to do. */
function setOfItems(path: string, { records, guess }: FileRecords): EvaluationSet | undefined {
  const all = itemsOf(records, isHeader);
  const reader = readers.find(({ matches }) => all.some(({ fields }) => matches(fields)));
  const within = !reader && all.length === 1 && all[0] ? recordsWithin(all[0].fields) : [];
  if (within.length > 0) return setOfItems(path, { records: within, guess });
  const broken = all.find(({ isJson }) => isJson);
  if (!reader && broken) throw badRecord(path, broken.place, broken.problem);
  if (!reader) return undefined;
  if (guess !== undefined)
    throw new EvaluationError(`${path} is not valid UTF-8 (it may be ${guess}). Save it as UTF-8.`, {
      code: 'bad-set',
      path,
    });
  const about = all.find(isAbout);
  const items = all.filter((item) => item !== about);
  const placeOf = (index: number): string => `${path}, ${items[index]?.place}`;
  const read = items.map(({ place, fields, problem }) => {
    if (problem !== undefined) throw badRecord(path, place, problem);
    try {
      return reader.read(fields);
    } catch (error) {
      throw error instanceof NoQuestion ? badRecord(path, place, error.message) : error;
    }
  });
  return checkedSet(reader.kind, read, { about: textOf(about?.fields.about), placeOf });
}

/** Keeps the texts of a file or folder in memory. */
async function textSet(path: string): Promise<EvaluationSet> {
  const [kept, open, pieces]: [string[], string[], Uint8Array[]] = [[], [], []];
  let size = 0;
  const taker: TextTaker = {
    recall: () => undefined,
    take({ bytes, isContinued }) {
      size += bytes.length;
      if (size > textBytesMax)
        throw new EvaluationError(
          `${path} contains more than ${textBytesMax / MiB} MiB of text. Use a subset.`,
          { code: 'bad-set', path },
        );
      pieces.push(Uint8Array.from(bytes));
      if (!isContinued) open.push(Buffer.concat(pieces.splice(0)).toString());
    },
    keep() {
      kept.push(...open.splice(0));
      return 0;
    },
    drop() {
      open.length = 0;
      pieces.length = 0;
    },
  };
  const { left } = await readTexts([path], taker, {
    isEvaluationSet: true,
    contactDetails: true,
    keepsCredentials: true,
  });
  const items = kept.filter((text) => text.trim() !== '').map((text) => ({ text }));
  if (items.length === 0) throw noText([path], left);
  return { kind: 'text', items };
}

/**
 * Reads a file of questions or prompts, or all text of a file or folder. Throws `EvaluationError` `bad-set`,
 * `bad-pattern`, and `DocumentsError` where there is no text either, or too much.
 */
export async function readSet(path: string): Promise<EvaluationSet> {
  const records = await readRecords(path).catch((error: unknown) => {
    if (error instanceof DocumentsError && error.code === 'no-records') return { records: [] };
    throw error;
  });
  return setOfItems(path, records) ?? (await textSet(path));
}
