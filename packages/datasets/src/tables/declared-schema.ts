/** A schema as a person writes it, in TOML or JSON. docs/guides/tables.md describes the format. */
import { readFile, stat } from 'node:fs/promises';
import { EngineError, namesInWords, namesSchema, type TableColumn, type TableLabel } from '@murmuration/base';
import { columnKeyOf, decodeText, inOneLine, reasonOf } from '@murmuration/documents';
import { parse } from 'smol-toml';
import * as z from 'zod';
import { schemaBytesMax } from '../defaults.ts';
import { inferSchema, type SchemaOptions, type TableSchema } from './infer-schema.ts';

const name = z.union([z.string(), z.number(), z.boolean()]).transform((value) => String(value).trim());

const numberOptions = {
  missing: z.array(z.number()).max(16).default([]),
  nonnegative: z.boolean().default(false),
};

const declaredColumn = z.union([
  z
    .array(name)
    .pipe(namesSchema(1, 1_024))
    .transform((categories) => ({ type: 'category' as const, categories })),
  z
    .strictObject({ center: z.number(), scale: z.number().positive(), ...numberOptions })
    .transform((scaling) => ({ type: 'number' as const, ...scaling })),
  z
    .strictObject({ min: z.number(), max: z.number(), ...numberOptions })
    .refine(({ min, max }) => min < max)
    .transform(({ min, max, ...options }) => ({
      ...options,
      type: 'number' as const,
      center: (min + max) / 2,
      scale: (max - min) / 4,
    })),
]);

const declaration = z.strictObject({
  label: z.string().optional(),
  patient: z.string().min(1).max(256).optional(),
  duration: z.string().optional(),
  horizon: z.number().min(1e-6).max(1e12).optional(),
  columns: z.record(z.string(), z.unknown()),
});

const badSchema = (path: string, problem: string): EngineError =>
  new EngineError(`Cannot use the schema ${path}: ${problem}`, { code: 'bad-data-path', path });

function parsed(path: string, text: string): z.infer<typeof declaration> {
  let value: unknown;
  try {
    value = /^\s*\{/.test(text) ? JSON.parse(text) : parse(text);
  } catch (error) {
    const { message, line } = error as Error & { readonly line?: number };
    const problem = inOneLine(message.split('\n')[0] ?? '');
    throw badSchema(path, `${line ? `line ${line}: ` : ''}${problem}. Correct the syntax.`);
  }
  const { data } = declaration.safeParse(value);
  if (data) return data;
  throw badSchema(
    path,
    'expected only `label` and `columns`, and optionally `patient`, `duration` and a positive `horizon`. `murmur data show TABLE --label COLUMN` prints an example.',
  );
}

function declaredSchema(path: string, text: string, options: SchemaOptions): TableSchema {
  const declared = parsed(path, text);
  const wanted = options.label ?? declared.label;
  const all = Object.entries(declared.columns).map(([name, value]) => {
    const { data } = declaredColumn.safeParse(value);
    if (data?.type === 'category') return { name, ...data };
    if (data) {
      const { missing, nonnegative, ...scaling } = data;
      const isLabel = columnKeyOf(name) === columnKeyOf(wanted ?? '');
      return {
        name,
        ...scaling,
        ...(missing.length > 0 && { missing }),
        ...(nonnegative && isLabel && { nonnegative }),
      };
    }
    throw badSchema(
      path,
      `column ${JSON.stringify(name)} is invalid. Write up to 1,024 different categories, as in ["f", "m"], ` +
        'a range, as in { min = 0, max = 100 }, or a scaling, as in { center = 60, scale = 20, missing = [999] }.',
    );
  });
  const twice = [...Map.groupBy(all, ({ name }) => columnKeyOf(name)).values()].find(
    ({ length }) => length > 1,
  );
  if (twice)
    throw badSchema(path, `${namesInWords(twice.map(({ name }) => name))} are one column. Remove one.`);
  const named = (wanted: string | undefined): (typeof all)[number] | undefined =>
    all.find(({ name }) => wanted !== undefined && columnKeyOf(name) === columnKeyOf(wanted));
  const [own, unit] = [named(wanted), named(options.unit)];
  const { patient, duration, horizon } = declared;
  if ((duration ?? horizon) !== undefined && named(duration)?.type !== 'number')
    throw badSchema(
      path,
      'a survival model needs `duration` to name a column of numbers. Declare its range under [columns].',
    );
  const isSameEvent =
    declared.label === undefined || columnKeyOf(declared.label) === columnKeyOf(wanted ?? '');
  if (named(patient))
    throw badSchema(
      path,
      `the patient column ${JSON.stringify(patient)} is also under [columns]. Remove it there.`,
    );
  const rest = {
    ...(patient !== undefined && { patient }),
    ...(isSameEvent && duration !== undefined && { duration, ...(horizon && { horizon }) }),
    columns: all.filter((column) => column !== own && column !== unit),
    leftOut: unit ? [{ name: unit.name, reason: 'privacy unit' }] : [],
  };
  if (wanted === undefined) return { ...rest, label: undefined };
  const classes = options.classes ?? (own?.type === 'category' ? own.categories : []);
  if (classes.length > 1) return { ...rest, label: { name: own?.name ?? wanted, classes: [...classes] } };
  if (own?.type === 'number') {
    const { type: _, ...label } = own;
    return { ...rest, label };
  }
  throw badSchema(
    path,
    `the label ${JSON.stringify(wanted)} needs two or more classes, or a range. Add them under [columns].`,
  );
}

/** The text of a declared schema, whatever its file is called; `undefined` for a table. */
async function declarationIn(path: string): Promise<string | undefined> {
  try {
    const facts = await stat(path);
    if (!facts.isFile() || facts.size > schemaBytesMax) return undefined;
    const text = (await decodeText(await readFile(path))).toString();
    const hasRecords = /^\s*(\[\s*\{|\{.*\}[\s,]*\n\s*\{)/.test(text);
    if (hasRecords) return undefined;
    return /\.(toml|json)$/i.test(path) ||
      /^\s*\[columns\]|^\s*\{\s*"(label|patient|duration|horizon|columns)"/m.test(text)
      ? text
      : undefined;
  } catch (error) {
    throw badSchema(path, `${reasonOf(error).reason}.`);
  }
}

/** Whether a file declares a schema, and is no example table. Throws as `readSchema`. */
export const declaresSchema = async (path: string): Promise<boolean> =>
  (await declarationIn(path)) !== undefined;

/** Reads a declared schema, or infers one from an example table. Throws `EngineError` `bad-data-path`. */
export async function readSchema(path: string, options: SchemaOptions): Promise<TableSchema> {
  const text = await declarationIn(path);
  return text === undefined
    ? inferSchema([path], { ...options, isExample: true })
    : declaredSchema(path, text, options);
}

/** A TOML string. Control characters are escaped, so that it can be printed. */
const quoted = (text: string): string =>
  JSON.stringify(text).replace(
    /\p{Cc}/gu,
    (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

const keyOf = (name: string): string => (/^[\w-]+$/.test(name) ? name : quoted(name));

function lineOf(column: TableColumn | TableLabel): string {
  const key = keyOf(column.name);
  if ('center' in column) {
    const missing = column.missing ? `, missing = [${column.missing.join(', ')}]` : '';
    const nonnegative = 'nonnegative' in column ? ', nonnegative = true' : '';
    return `${key} = { center = ${column.center}, scale = ${column.scale}${missing}${nonnegative} }`;
  }
  if ('tokenizer' in column) return `# ${key}: text`;
  return `${key} = [${('classes' in column ? column.classes : column.categories).map(quoted).join(', ')}]`;
}

/** The TOML that `readSchema` reads as this schema. */
export const formatSchema = ({ columns, label, patient, duration, horizon, leftOut }: TableSchema): string =>
  [
    ...(patient === undefined ? [] : [`patient = ${quoted(patient)}`]),
    ...(duration === undefined ? [] : [`duration = ${quoted(duration)}`]),
    ...(horizon === undefined ? [] : [`horizon = ${horizon}`]),
    ...(label ? [`label = ${quoted(label.name)}`, ''] : []),
    '[columns]',
    ...[...columns, ...(label ? [label] : [])].map(lineOf),
    ...leftOut.map(({ name, reason }) => `# ${keyOf(name)} is left out: ${reason}`),
  ].join('\n');
