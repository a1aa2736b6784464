import { conversationIn, isTaskField } from '../conversations/conversation.ts';
import { isFields, UnknownShape } from '../conversations/fields.ts';
import { jsonBytesMax } from '../defaults.ts';
import { inOneLine, LeftOut } from '../errors.ts';
import { parseJson } from '../parse-json.ts';
import type { TextContent } from '../source/source-file.ts';
import { isTextName } from './field-names.ts';
import { type Format, type FormatOptions, learnedFields, namedFields, textFormat } from './format.ts';
import { elementsIn } from './json-list.ts';
import { asRecord, type FileRecord, flattened, textsOfList, textsOfRecords, valueIn } from './records.ts';
import { RowCheck } from './row-check.ts';
import { unreadFieldsIn } from './unread-fields.ts';

const recordsOfList = (values: readonly unknown[]): readonly FileRecord[] =>
  values.map((value) => asRecord(value, 'value'));

const hasText = (record: FileRecord): boolean =>
  Object.entries(record).some(([name, value]) => typeof value === 'string' && isTextName(name));

/** One whose shape is not understood is reported as a record. */
function isConversation(record: FileRecord): boolean {
  try {
    return conversationIn(record) !== undefined;
  } catch (error) {
    if (error instanceof UnknownShape) return Object.keys(record).some(isTaskField) || 'messages' in record;
    throw error;
  }
}

/** An object is one text, one conversation, or has a list of them in one of its fields, or one in each. */
function recordsOfObject(record: FileRecord, options: FormatOptions): readonly FileRecord[] {
  const { rows, findings } = options;
  // Simplenote.
  if (
    Array.isArray(record.trashedNotes) &&
    record.trashedNotes.length > 0 &&
    findings.leavesOut('trashed note', '"trashedNotes"')
  )
    return recordsOfObject({ ...record, trashedNotes: [] }, options);
  const hasField = learnedFields(options).some((field) => valueIn(record, field) !== undefined);
  if (hasField || hasText(record) || isConversation(record)) return [record];
  const values = Object.values(record);
  const [longest = []] = values
    .filter((value) => Array.isArray(value))
    .sort((left, right) => right.length - left.length);
  const [only] = values;
  if (values.length === 1 && isFields(only)) return recordsOfObject(only, options);
  if (values.every(isFields)) return values;
  if (longest.length === 0 && hasText(flattened(record))) return [record];
  rows.noteUnread(unreadFieldsIn(record, '').filter((name) => record[name] !== longest));
  return recordsOfList(longest);
}

async function wholeText(text: TextContent): Promise<Buffer> {
  try {
    return await text.whole(jsonBytesMax);
  } catch (error) {
    throw error instanceof LeftOut ? new LeftOut(`${error.message}: save it as JSON Lines`) : error;
  }
}

async function parsed(text: TextContent): Promise<unknown> {
  const bytes = await wholeText(text);
  try {
    return parseJson(bytes.toString());
  } catch (error) {
    if (error instanceof LeftOut) throw error;
    throw new LeftOut(`invalid JSON: ${inOneLine((error as Error).message)}`);
  }
}

/** A list of messages is one conversation. */
const beginsConversation = ({ beginning }: TextContent): boolean =>
  /^\s*\[\s*\{[^{}]*"(role|from)"\s*:\s*"(system|developer|user|human|assistant|gpt)"/.test(beginning);

const beginsList = (text: TextContent): boolean => /^\s*\[/.test(text.beginning);

/** A broken record of a list is skipped. */
async function* recordsOfLongList(text: TextContent, rows: RowCheck): AsyncGenerator<readonly FileRecord[]> {
  let number = 0;
  const valuesOf = (json: string): readonly unknown[] => {
    if (json.trim() === '') return [];
    number++;
    try {
      const value: unknown = parseJson(json);
      rows.good();
      return [value];
    } catch (error) {
      rows.bad(`record ${number} is invalid JSON: ${inOneLine((error as Error).message)}`);
      return [];
    }
  };
  for await (const elements of elementsIn(text.chunks())) yield recordsOfList(elements.flatMap(valuesOf));
}

async function beginsWithRecord(text: TextContent): Promise<boolean> {
  const rows = new RowCheck();
  for await (const records of recordsOfLongList(text, rows)) if (records.length > 0) return true;
  return false;
}

/** A list of records or texts, or an object that is one or has them. */
export const json: Format = textFormat({
  name: 'JSON',
  async matches({ text, extension }) {
    if (extension === '.json') return true;
    if (/^\s*\[\s*\{\s*"/.test(text.beginning)) return await beginsWithRecord(text);
    return (
      /^\s*\{\s*"/.test(text.beginning) && /\}\s*$/.test((await wholeText(text)).subarray(-100).toString())
    );
  },
  async *read({ text }, options) {
    if (namedFields(options).length === 0 && beginsConversation(text)) {
      yield* textsOfList([{ messages: await parsed(text) }], options);
      return;
    }
    if (beginsList(text)) {
      yield* textsOfRecords(recordsOfLongList(text, options.rows), options);
      return;
    }
    const value = await parsed(text);
    yield* textsOfList(isFields(value) ? recordsOfObject(value, options) : recordsOfList([value]), options);
  },
});
