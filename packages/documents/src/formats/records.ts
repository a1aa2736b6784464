/** Where the text of a record is: rows of tables, and objects of JSON, with the same fields in each. */

import { withHint } from '@murmuration/base';
import {
  conversationIn,
  isAnswerIn,
  isConversationColumn,
  isConversationField,
} from '../conversations/conversation.ts';
import { givenIn, isFields, isGiven, snakeCase, UnknownShape, unquoted } from '../conversations/fields.ts';
import { lowGradeAmong } from '../conversations/grades.ts';
import { isMarkedBad } from '../conversations/marks.ts';
import { isMessages } from '../conversations/messages.ts';
import { isClassField, pairIn, pairRemedy } from '../conversations/named-pair.ts';
import { isPreferenceField, isRejectedField, preferenceIn } from '../conversations/preferences.ts';
import type { Conversation, Dropped } from '../conversations/turns.ts';
import {
  knownNamesMax,
  nestedFieldsMax,
  sampledBytesMax,
  sampledRecords,
  shownNamesMax,
  textLeadMin,
  textLettersMin,
} from '../defaults.ts';
import { shownRecord } from '../discarded/records.ts';
import { Ambiguous, LeftOut, WithoutUnit } from '../errors.ts';
import { isPasswordColumn } from '../secrets/listed.ts';
import { inUsualLayout } from './dialects.ts';
import { isSubjectField, isTextName, rankOf, translatedPairIn } from './field-names.ts';
import { type FormatOptions, learnedFields } from './format.ts';
import { requiredFieldOf } from './reading.ts';
import { checkUnitIsNamed, nameLike, ownerOf } from './record-owners.ts';
import { nothingLeftInWords, type RowCheck } from './row-check.ts';
import { TextBatch, type Texts } from './texts.ts';
import { languagesFlag, type Translator, translatorOf } from './translated-records.ts';
import { classFieldsIn, unreadFieldsIn, words } from './unread-fields.ts';

export type FileRecord = Readonly<Record<string, unknown>>;

const lettersIn = (value: unknown): number =>
  typeof value === 'string' ? (value.slice(0, 10_000).match(/\p{L}/gu)?.length ?? 0) : 0;

const namesIn = (records: readonly FileRecord[]): readonly string[] => [
  ...new Set(records.flatMap((record) => Object.keys(record))),
];

/** For messages. A key that only one of many records has may be a person's name. */
const shownNamesIn = (records: readonly FileRecord[], rows: RowCheck): readonly string[] =>
  namesIn(records)
    .filter((name) => records.length <= 2 || records.filter((record) => name in record).length > 1)
    .map((name) => rows.shown(name));

/** The fields that may have the text: the one that is called so, or else those with about the most words. */
export function textFieldsOf(records: readonly FileRecord[]): readonly string[] {
  const fields = namesIn(records)
    .map((name) => ({
      name,
      rank: rankOf(name),
      letters: records.reduce((sum, record) => sum + lettersIn(record[name]), 0) / records.length,
    }))
    .filter(
      ({ name, letters }) => letters > 0 && !isPasswordColumn(name) && !name.split('.').some(isRejectedField),
    );
  const [named] = fields.filter(({ rank }) => rank >= 0).sort((left, right) => left.rank - right.rank);
  if (named) return [named.name];
  const wordy = fields
    .filter(
      ({ name, letters }) =>
        letters >= textLettersMin && records.some((record) => words.test(String(record[name]))),
    )
    .sort((left, right) => right.letters - left.letters);
  return wordy
    .filter(({ letters }) => letters * textLeadMin > (wordy[0]?.letters ?? 0))
    .map(({ name }) => name);
}

/** The likeliest of them. */
export const textFieldOf = (records: readonly FileRecord[]): string | undefined => textFieldsOf(records)[0];

/** A value of JSON as a record: a list of messages is a conversation. */
export const asRecord = (value: unknown, name: string): FileRecord =>
  isFields(value) ? value : { [Array.isArray(value) && isMessages(value) ? 'messages' : name]: value };

/** With the fields of those within it beside its own: `data.text`. */
export const flattened = (record: FileRecord, depth = 0): FileRecord =>
  Object.fromEntries(
    Object.entries(record).flatMap(([name, value]) =>
      isFields(value) && depth < nestedFieldsMax
        ? Object.entries(flattened(value, depth + 1)).map(([inner, each]) => [`${name}.${inner}`, each])
        : [[name, value]],
    ),
  );

const textMaybeIn = (field: string): LeftOut =>
  new Ambiguous(
    withHint(
      'no recognized text field',
      `Try \`--field ${/\s/.test(field) ? JSON.stringify(field) : field}\`, or ${pairRemedy}`,
    ),
    { code: 'no-text-field' },
  );

/** Text within other fields counts where it is called so. Throws `LeftOut` if people have to say that it is one. */
function nestedTextFieldOf(records: readonly FileRecord[]): string | undefined {
  const field = textFieldOf(records.map((record) => flattened(record)));
  if (field === undefined || isTextName(field)) return field;
  throw textMaybeIn(field);
}

/** Why a table or a list is left out. */
export const withoutText = (): Ambiguous =>
  new Ambiguous(
    withHint(
      'numbers and short values: name the text field "text", "content" or "messages"',
      `Or pass ${pairRemedy}, or \`--languages\` for translations`,
    ),
    { code: 'no-text-field' },
  );

/** What a field says, also one within others: `data.text`. */
export function valueIn(record: FileRecord, field: string): unknown {
  if (Object.hasOwn(record, field)) return record[field];
  return field
    .split('.')
    .reduce<unknown>(
      (value, name) =>
        typeof value === 'object' && value !== null && Object.hasOwn(value, name)
          ? (value as FileRecord)[name]
          : undefined,
      record,
    );
}

/** The same in any letter case. */
const unitIn = (record: FileRecord, field: string | undefined): unknown =>
  field === undefined ? undefined : valueIn(record, nameLike(Object.keys(record), field) ?? field);

const sizeOf = (record: FileRecord): number =>
  Object.values(record).reduce<number>(
    (sum, value) => sum + (typeof value === 'string' ? value.length : 0),
    0,
  );

export const fieldMissing = (field: string, fields: readonly string[]): Ambiguous =>
  new Ambiguous(
    `no field "${field}"; there are: ${fields.join(', ').slice(0, shownNamesMax) || 'none that records share'}`,
    { code: 'no-field' },
  );

type Found = Conversation | Dropped | undefined;
/** Throws `UnknownShape`. */
type TextOf = (record: FileRecord) => Found;

/** A text that was taken from a record counts only if the record is not marked as bad. */
const unlessBad = (record: FileRecord, found: Found, field?: string): Found =>
  found && isMarkedBad(record, isAnswerIn(record, field)) ? { dropped: 'bad' } : found;

/** What the field contains that people named. Of several answers it counts where it is the preferred one. */
function namedFieldIn(record: FileRecord, field: string): Found {
  const value = valueIn(record, field);
  const isListed = Array.isArray(value) || (/^\s*\[/.test(String(value)) && isMessages(unquoted(value)));
  const { tools, functions } = record;
  const text = typeof value === 'string' ? { text: value } : undefined;
  const found = isListed ? conversationIn({ messages: value, tools, functions }) : text;
  const preference =
    isPreferenceField(field) && isAnswerIn(record) ? preferenceIn(givenIn(record), false) : undefined;
  if (preference) return preference.field === snakeCase(field) ? found : { dropped: 'bad' };
  return isListed && isMarkedBad(record, true) ? { dropped: 'bad' } : unlessBad(record, found, field);
}

/** The text of a record in the field that has the surest name for it. */
function namedTextIn(record: FileRecord): Conversation | undefined {
  let [text, lowest] = ['', Number.POSITIVE_INFINITY];
  for (const [name, value] of Object.entries(record)) {
    const rank = typeof value === 'string' ? rankOf(name) : -1;
    if (rank < 0 || rank >= lowest || !/\p{L}/u.test(value as string)) continue;
    [text, lowest] = [value as string, rank];
  }
  return text === '' ? undefined : { text };
}

/** What a record says by itself. Others may have their text elsewhere, and change nothing. */
function ownText(record: FileRecord): Found {
  const named = namedTextIn(record);
  const others = (): FileRecord =>
    Object.fromEntries(Object.entries(record).filter(([name]) => !isRejectedField(name)));
  return (
    conversationIn(record, named !== undefined) ??
    unlessBad(record, named ?? namedTextIn(flattened(others())))
  );
}

const without = (record: FileRecord, fields: readonly string[]): FileRecord =>
  Object.fromEntries(Object.entries(record).filter(([name]) => !fields.includes(name)));

/** By the text field, or by those of prompt and answer. */
function namedText(fields: readonly string[]): TextOf {
  const [field, isPair] = [fields.at(-1) as string, fields.length > 1];
  if (field.split('.').some((name) => isRejectedField(name) && /reject|preferred/i.test(name)))
    throw new Ambiguous(
      withHint(
        `the field "${field}" contains rejected answers, which are never trained on`,
        isPair ? 'Choose another `--answer-field`' : 'Omit `--field`',
      ),
    );
  if (!isPair) return (record) => namedFieldIn(record, field);
  return (record) => {
    const preference =
      isPreferenceField(field) && !isClassField(field) && preferenceIn(givenIn(record), false);
    if (preference && preference.field !== snakeCase(field)) return { dropped: 'bad' };
    const values = fields.map((name) => valueIn(record, name));
    const used = preference ? [...fields, ...Object.keys(record).filter(isPreferenceField)] : fields;
    return pairIn(values, without(record, used), isClassField(field));
  };
}

/** Finds out by the first records where the text is. Throws `LeftOut` where that is not clear. */
function chooseText(first: readonly FileRecord[], { isAsReleased, rows }: FormatOptions): TextOf {
  const names = namesIn(first);
  const pair = isAsReleased ? undefined : translatedPairIn(names);
  if (pair) return namedText(pair);
  const isChat = names.some(isConversationField);
  const fields = textFieldsOf(first);
  const found = fields[0] ?? (names.some(isConversationColumn) ? undefined : nestedTextFieldOf(first));
  const isNamed = found !== undefined && isTextName(found);
  const text: TextOf = (record) => {
    const value = found === undefined ? undefined : valueIn(record, found);
    return unlessBad(record, typeof value === 'string' ? { text: value } : undefined, found);
  };
  const conversation: TextOf = (record) =>
    isChat ? conversationIn(record, isNamed && isGiven(valueIn(record, found))) : undefined;
  if (isNamed) return (record) => conversation(record) ?? text(record);
  // Among conversations, the longest field of another record is a prompt or an answer that lacks its other half.
  if (first.some((record) => orUnknown(conversation, record) !== undefined))
    return (record) => conversation(record) ?? namedOrUnanswered(record);
  const lacksAnswers = found !== undefined && names.length > 1 && isQuestions(first, found);
  const inOrder = new Map(
    names.filter((name) => fields.includes(name)).map((name) => [rows.shown(name), undefined]),
  );
  if (fields.length > 1)
    throw new Ambiguous(
      withHint(
        `several text fields: ${fields
          .map((name) => rows.shown(name))
          .join(', ')
          .slice(0, shownNamesMax)}`,
        `Choose one with \`--field\`, or a pair with ${pairRemedy}. For translations, pass ${languagesFlag(inOrder)}`,
      ),
      { code: 'several-fields' },
    );
  if (lacksAnswers)
    throw new Ambiguous(
      withHint(
        `the field "${rows.shown(found)}" contains questions, but no answer field was recognized`,
        `Choose a pair of ${shownNamesIn(first, rows).join(', ').slice(0, shownNamesMax)} with ${pairRemedy}, or one with \`--field\``,
      ),
    );
  return text;
}

/** The first field that names what a table's notes are about. A data set with a field such as "text" has none. */
function subjectFieldOf(first: readonly FileRecord[], { findings }: FormatOptions): string | undefined {
  const names = namesIn(first);
  const subject = names.find(isSubjectField);
  const notes = subject && !names.some(isConversationField) && textFieldOf(first);
  if (!notes || notes === subject || isTextName(notes)) return undefined;
  findings.warnings.add(
    withHint(
      `${JSON.stringify(subject)} is trained on only in study material, where it precedes the text`,
      'Name the text with --field to leave it out.',
    ),
  );
  return subject;
}

/** As one list item, whose sentences stay together. */
const withSubject = (subject: unknown, text: string): string =>
  typeof subject === 'string' && isGiven(subject) && isGiven(text)
    ? `- ${subject}: ${text.replace(/\n+/g, '\n  ')}`
    : text;

/** In any language: most of its values end with a question mark. */
const isQuestions = (records: readonly FileRecord[], field: string): boolean =>
  2 * records.filter((record) => /[?？؟]\s*$/.test(String(valueIn(record, field)))).length > records.length;

const namedOrUnanswered: TextOf = (record) =>
  unlessBad(record, namedTextIn(record)) ?? { dropped: 'unanswered' };

/** `isAlone`: whatever is wrong with the record, it must not end the reading of the others. */
function orUnknown(textOf: TextOf, record: FileRecord, isAlone = false): Found | UnknownShape {
  try {
    return textOf(record);
  } catch (error) {
    if (error instanceof UnknownShape) return error;
    if (isAlone) return new UnknownShape();
    throw error;
  }
}

interface NumberedRecord {
  readonly record: FileRecord;
  /** With what its app does not show. */
  readonly stored: FileRecord;
  readonly number: number;
}

/** Privacy ledgers recognize a conversation by all of its messages, shown or not. */
const identityOf = (stored: Found | UnknownShape): Pick<Conversation, 'identity'> =>
  stored && 'text' in stored ? { identity: stored.identity ?? stored.text } : {};

const droppedInWords: Readonly<Record<Dropped['dropped'], string>> = {
  bad: 'records that are marked as bad',
  undecided: 'records without a preferred answer',
  unanswered: 'records without an answer',
  incomplete: 'records without a prompt or an answer',
};

/**
 * The texts of records, which are conversations or have a field for it: the first ones tell which. Throws `LeftOut` if
 * there are none.
 */
export async function* textsOfRecords(
  records: AsyncIterable<Iterable<FileRecord>> | Iterable<Iterable<FileRecord>>,
  options: FormatOptions,
): AsyncGenerator<Texts> {
  const { answerField = '', units, rows, findings } = options;
  const named = learnedFields(options);
  let subject: string | undefined;
  const isOther = (name: string): boolean => name !== units?.field && name !== subject;
  const batch = new TextBatch();
  const waiting: NumberedRecord[] = [];
  let firstBytes = 0;
  let textOf: TextOf | undefined;
  let hasLowGrade = lowGradeAmong([]);
  let hasTexts = false;
  let count = 0;
  let translate: Translator | Ambiguous | undefined;
  /** Returns whether the record is a translation. */
  const addTranslation = ({ record, number }: NumberedRecord): boolean => {
    // With differential privacy each record shows its own languages.
    const own = units ? translatorOf([record], options) : translate;
    if (!own) return false;
    const found = own instanceof Ambiguous ? own : own(record);
    const owner = ownerOf(unitIn(record, units?.field), { number, text: undefined }, options);
    if (!owner) return true;
    if (found instanceof Ambiguous) rows.drop('records in unknown languages');
    else if ('dropped' in found)
      rows.drop(found.dropped === 'bad' ? droppedInWords.bad : 'records without a translation');
    else if (hasLowGrade(found.rest)) rows.drop('answers with a low rating');
    else {
      rows.noteUnread(unreadFieldsIn(found.rest, '').filter(isOther));
      for (const example of found.examples) {
        if (rows.languages.size < knownNamesMax) rows.languages.add(example.from.language);
        batch.add(example.text, { ...example, ...owner, number });
      }
    }
    return true;
  };
  const add = (numbered: NumberedRecord): void => {
    if (addTranslation(numbered)) return;
    const { record, stored, number } = numbered;
    const found = textOf && orUnknown(textOf, record, units !== undefined);
    const text = found && 'text' in found ? found.text : undefined;
    const owner = ownerOf(unitIn(record, units?.field), { number, text }, options);
    if (owner && (!found || text !== undefined))
      rows.noteUnread(unreadFieldsIn(record, text ?? '').filter(isOther));
    if (!owner || !found) return;
    if (found instanceof UnknownShape) {
      // The first records show what the file is, unless each one counts for itself.
      if (!units && number <= sampledRecords)
        throw new LeftOut(`unsupported record format: record ${number} has ${found.message}`);
      rows.drop('records in an unsupported format');
    } else if ('dropped' in found) rows.drop(droppedInWords[found.dropped]);
    else if (found.turns && !isClassField(answerField) && hasLowGrade(without(record, named)))
      rows.drop('answers with a low rating');
    else {
      if (found.hasBadAnswer) rows.drop('bad answers in otherwise usable conversations');
      if (!found.turns && named.length === 0)
        rows.noteUnread(classFieldsIn(record, found.text).filter(isOther));
      batch.add(subject && options.isStudied ? withSubject(record[subject], found.text) : found.text, {
        ...found,
        ...owner,
        ...(textOf && stored !== record && identityOf(orUnknown(textOf, stored, true))),
        number,
      });
    }
  };
  /** Why the file is left out, if no record turns out to have a text. */
  let whyEmpty: LeftOut = withoutText();
  let missing: string | undefined;
  const choose = (): void => {
    const first = waiting.map(({ record }) => record);
    rows.sample ??= first;
    const unitField = requiredFieldOf(units);
    if (unitField !== undefined && first.every((record) => unitIn(record, unitField) === undefined))
      throw new WithoutUnit(fieldMissing(unitField, shownNamesIn(first, rows)).message);
    missing = named.find((field) => first.every((record) => valueIn(record, field) === undefined));
    if (missing !== undefined) {
      whyEmpty = fieldMissing(missing, shownNamesIn(first, rows));
      if (!units) throw whyEmpty;
    }
    const isOwn = units !== undefined && named.length === 0;
    const maybeText = isOwn ? textFieldOf(first) : undefined;
    if (maybeText !== undefined) whyEmpty = textMaybeIn(rows.shown(maybeText));
    translate = translatorOf(first, options);
    if (translate instanceof Ambiguous) whyEmpty = translate;
    if (translate === whyEmpty && !units) throw whyEmpty;
    if (named.length > 0) textOf = namedText(named);
    else textOf = isOwn || translate ? ownText : chooseText(first, options);
    if (!units && named.length === 0 && !translate) subject = subjectFieldOf(first, options);
    // With differential privacy no record may decide about another: each shows its own scale.
    hasLowGrade = units ? (record) => lowGradeAmong([record])(record) : lowGradeAmong(first);
    for (const each of waiting.splice(0)) add(each);
  };
  for await (const some of records)
    for (const stored of some) {
      const number = ++count;
      const shown = shownRecord(stored, named, (what) => findings.leavesOut(what, `record ${number}`));
      if (!shown) continue;
      checkUnitIsNamed(stored, units);
      const record = named.length > 0 ? shown : inUsualLayout(shown, units !== undefined);
      if (textOf) add({ record, stored, number });
      else {
        firstBytes += sizeOf(record);
        if (waiting.push({ record, stored, number }) === sampledRecords || firstBytes > sampledBytesMax)
          choose();
      }
      if (!batch.isFull) continue;
      hasTexts = true;
      yield batch.take();
    }
  if (count === 0) throw new LeftOut('no records');
  if (waiting.length > 0) choose();
  if (!batch.isEmpty) yield batch.take();
  else if (hasTexts || !textOf) return;
  else if (rows.dropped.length > 0 && missing === undefined && translate !== whyEmpty)
    throw new LeftOut(nothingLeftInWords(rows.dropped));
  else throw whyEmpty;
}

/** The same for records that are in memory. */
export function textsOfList(list: readonly FileRecord[], options: FormatOptions): AsyncGenerator<Texts> {
  options.rows.good(list.length);
  return textsOfRecords([list], options);
}
