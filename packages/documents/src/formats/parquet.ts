import type { SchemaTree } from 'hyparquet';
import { isConversationField, isTaskField } from '../conversations/conversation.ts';
import { isMarkField } from '../conversations/marks.ts';
import { isClassField, pairCompanions } from '../conversations/named-pair.ts';
import { isPreferenceField } from '../conversations/preferences.ts';
import { isSideField } from '../conversations/side-fields.ts';
import { sampledRecords } from '../defaults.ts';
import { LeftOut, WithoutUnit } from '../errors.ts';
import type { SourceFile } from '../source/source-file.ts';
import { mayHaveTranslations, namedColumns } from '../translations/language-columns.ts';
import { isTextName } from './field-names.ts';
import { type Format, learnedFields } from './format.ts';
import { openParquet } from './parquet-rows.ts';
import { requiredFieldOf } from './reading.ts';
import { isUnnamedUnit, nameLike } from './record-owners.ts';
import { type FileRecord, fieldMissing, textFieldsOf, textsOfRecords, withoutText } from './records.ts';
import type { RowCheck } from './row-check.ts';
import type { Texts } from './texts.ts';
import { unreadFieldsIn } from './unread-fields.ts';

/** Texts, and lists that may be conversations; numbers and pictures are never unpacked. */
const mayHaveText = ({ element, children }: SchemaTree): boolean =>
  children.length > 0 ? isConversationField(element.name) : element.type === 'BYTE_ARRAY';

const hasStrings = ({ element, children }: SchemaTree): boolean =>
  element.converted_type === 'UTF8' || element.logical_type?.type === 'STRING' || children.some(hasStrings);

/** From here on a float32 skips integers. */
const float32IntegerMax = 2 ** 24;

/** An identifier that a float32 has rounded is written with the digits that are left, which shows that. */
export function withShownRounding(record: FileRecord, name: string): FileRecord {
  const value = record[name];
  const isRounded = typeof value === 'number' && Math.abs(value) >= float32IntegerMax;
  return isRounded ? { ...record, [name]: value.toExponential(6) } : record;
}

/** Tells of each record that it is whole. `owner` is the column of the privacy unit. */
async function* counted(
  records: AsyncIterable<readonly FileRecord[]>,
  rows: RowCheck,
  owner: SchemaTree | undefined,
): AsyncGenerator<readonly FileRecord[]> {
  for await (const some of records) {
    rows.good(some.length);
    yield owner?.element.type === 'FLOAT'
      ? some.map((record) => withShownRounding(record, owner.element.name))
      : some;
  }
}

export const isParquet = ({ head }: SourceFile): boolean => head.toString('latin1', 0, 4) === 'PAR1';

/** Whole records; `undefined` for other files. */
export async function recordsInParquet(source: SourceFile): Promise<readonly FileRecord[] | undefined> {
  if (!isParquet(source)) return undefined;
  const file = await openParquet(source);
  return (await Array.fromAsync(file.records(file.columns))).flat();
}

export const parquet: Format = {
  name: 'Parquet',
  matches: isParquet,
  async *read(source, options) {
    const file = await openParquet(source);
    const children = file.columns;
    const firstOf = async (columns: readonly SchemaTree[]): Promise<readonly FileRecord[]> =>
      (await Array.fromAsync(file.records(columns, sampledRecords))).flat();
    const columnOf = (field: string): SchemaTree | undefined =>
      children.find(({ element }) => element.name === field || field.startsWith(`${element.name}.`));
    const names = children.map(({ element }) => element.name);
    const { field, units, rows } = options;
    const owner =
      units?.field === undefined ? undefined : columnOf(nameLike(names, units.field) ?? units.field);
    const required = requiredFieldOf(units);
    if (required !== undefined && !owner) throw new WithoutUnit(fieldMissing(required, names).message);
    const marks = children.filter(
      ({ element: { name } }) => isMarkField(name) || name === 'role' || isUnnamedUnit(name, units),
    );
    /** Of the other columns, those that `first` lacks are judged by their type. */
    function textsIn(
      columns: readonly SchemaTree[],
      first: readonly FileRecord[] = [],
    ): AsyncGenerator<Texts> {
      const read = new Set([...columns, ...marks, ...(owner ? [owner] : [])]);
      for (const column of children.filter((each) => !read.has(each))) {
        const { name } = column.element;
        const values = first.map((record) => record[name]).filter(Boolean);
        if (values.length > 0) rows.noteUnread(unreadFieldsIn({ [name]: values }, ''));
        else if (hasStrings(column)) rows.noteUnread([name]);
      }
      return textsOfRecords(counted(file.records([...read]), rows, owner), options);
    }
    const candidates = children.filter(mayHaveText);
    const offered = children.filter((each) => mayHaveText(each) || each.element.name === 'translation');
    if (options.isSurveyed && offered.length > 0) rows.sample = await firstOf(offered);
    const named = learnedFields(options).map((name) => {
      const column = columnOf(name);
      if (!column) throw fieldMissing(name, names);
      return column;
    });
    if (named.length > 0) {
      const isRelated = (name: string): boolean =>
        field === undefined
          ? pairCompanions.includes(name)
          : isTaskField(name) || name === 'tools' || (isPreferenceField(field) && isPreferenceField(name));
      yield* textsIn([...named, ...children.filter(({ element }) => isRelated(element.name))]);
      return;
    }
    const leaves = offered.flatMap(({ element: { name }, children }) => [
      name,
      ...children.map(({ element }) => `${name}.${element.name}`),
    ]);
    if (!options.isAsReleased && (mayHaveTranslations(leaves) || namedColumns(leaves, options.languages))) {
      const isSide = ({ element }: SchemaTree): boolean =>
        isConversationField(element.name) || isSideField(element.name);
      yield* textsIn([...offered, ...children.filter(isSide)]);
      return;
    }
    if (candidates.length === 0) throw new LeftOut('no text columns');
    const first = await firstOf(candidates);
    const found = textFieldsOf(first);
    const columns = children.filter(
      ({ element: { name } }) =>
        found.includes(name) ||
        isConversationField(name) ||
        (isSideField(name) && names.some(isTaskField)) ||
        (units && isTextName(name) && candidates.some((each) => each.element.name === name)),
    );
    if (columns.length === 0) throw withoutText();
    if (found.some(isTextName))
      rows.noteUnread(names.filter((name) => isClassField(name) && name !== owner?.element.name));
    yield* textsIn(columns, first);
  },
};
