/** What runs can train on. `@murmuration/engine` has a reader for each kind. */

import * as z from 'zod';
import { classesSchema, nameSchema, namesSchema } from './class-names.ts';
import { imageResizeSchema } from './image-resize.ts';
import { pixelRangeSchema } from './pixel-range.ts';
import { cid, count } from './schemas.ts';

/** Above this many tokens a peer could not mark the ones that are not learned. */
const vocabularyMax = 2 ** 31;
const token = z
  .int()
  .min(0)
  .max(vocabularyMax - 1);

/** A `tokenizer.json` as Hugging Face defines it, and what that file does not say. */
const tokenizerFileSchema = z.strictObject({
  /** Its bytes, as a blob. */
  file: cid,
  bytes: count,
  /** Tokens are below. */
  vocabulary: z.int().min(1).max(vocabularyMax),
  /** Tokens before and after each stretch of text. */
  begin: token.exactOptional(),
  end: token.exactOptional(),
  /** The Jinja template that makes conversations text. */
  chat: z.string().min(1).max(32_768).exactOptional(),
});

/** A tokenizer that is not built in. */
export type TokenizerFile = z.infer<typeof tokenizerFileSchema>;

/** A number enters the model as (value − center) ÷ scale. */
const scaling = {
  center: z.number(),
  scale: z.number().positive(),
  /** Codes for a missing value, such as 999. */
  missing: z.array(z.number()).min(1).max(16).exactOptional(),
};

/** A scaled number is clipped to ± this, so that an outlier or a typo cannot dominate a step. Part of the run format. */
export const tableClip = 6;

const tableColumnSchema = z.discriminatedUnion('type', [
  z.strictObject({ name: nameSchema, type: z.literal('number'), ...scaling }),
  z.strictObject({ name: nameSchema, type: z.literal('category'), categories: namesSchema(1, 1_024) }),
  /** Read by an encoder, up to `context` tokens. */
  z.strictObject({
    name: nameSchema,
    type: z.literal('text'),
    tokenizer: tokenizerFileSchema,
    context: z.int().min(2).max(65_536),
  }),
]);

/** A column that a model of a table reads. */
export type TableColumn = z.infer<typeof tableColumnSchema>;

const kindSchemas = [
  /** Windows of `context` tokens from text: the graph's inputs are `tokens` and `targets`. */
  z.strictObject({
    kind: z.literal('text'),
    /** `bytes`: each byte is a token. */
    tokenizer: z.union([z.literal('bytes'), tokenizerFileSchema], {
      error: "expected 'bytes' or the file of a tokenizer",
    }),
    context: z.int().min(2).max(65_536),
  }),
  /** Rows of arrays that are named after the graph's inputs. */
  z.strictObject({
    kind: z.literal('arrays'),
    classes: classesSchema.exactOptional(),
    /** An image has any number of the classes. */
    multiLabel: z.literal('list').exactOptional(),
    pixelRange: pixelRangeSchema.exactOptional(),
    /** Of a pretrained image model. Without it, an image is scaled until it covers the input. */
    resize: imageResizeSchema.exactOptional(),
  }),
  /** Rows of a table, whose columns are found by name. The label is a class, or a number in a regression. */
  z.strictObject({
    kind: z.literal('table'),
    /** The rules by which cells are read and rows are split (docs/guides/tables.md). Absent in runs of format 6. */
    reading: z.literal(2).exactOptional(),
    /** The column that identifies a patient, whose rows stay on one side of the validation split. */
    patient: nameSchema.exactOptional(),
    columns: z.array(tableColumnSchema).min(1).max(4_096),
    label: z.union([
      z.strictObject({
        name: nameSchema,
        classes: classesSchema,
        /** A row has any number of the classes: its cell lists them, or each has a column of yes and no. */
        multiLabel: z.enum(['list', 'columns']).exactOptional(),
      }),
      z.strictObject({ name: nameSchema, ...scaling, nonnegative: z.literal(true).exactOptional() }),
    ]),
    /**
     * Time to event: the label's second class is the event, and its first is censoring. Hazards are modeled between the rising
     * `times`, of which `horizon` is one.
     */
    survival: z
      .strictObject({
        duration: z.strictObject({ name: nameSchema, ...scaling }),
        times: z.array(z.number().positive()).min(1).max(64),
        horizon: z.number().positive(),
      })
      .refine(({ times, horizon }) => times.includes(horizon), 'expected the horizon among the times')
      .exactOptional(),
  }),
] as const;

/** Clips of audio with their transcripts. `speech-window.ts` has the sizes. */
const speechSchema = z.strictObject({
  kind: z.literal('speech'),
  tokenizer: tokenizerFileSchema,
  /** The code of the language token that all transcripts begin with. A language that the model lacks borrows one. */
  language: z.string().regex(/^[a-z]{2,3}$/),
  /** Special tokens. The timestamps follow `noTimestamps`. */
  marks: z.strictObject({
    start: token,
    language: token,
    transcribe: token,
    previous: token,
    noTimestamps: token,
    end: token,
  }),
});

/** Whatever attached jobs read. The run's graph only names its weights. */
const ownSchema = z.strictObject({ kind: z.literal('own') });

/** What samples are made of, as a run's settings say it. */
export type SampleSettings = z.infer<(typeof kindSchemas)[number] | typeof speechSchema | typeof ownSchema>;
/** What a model of a table predicts. */
export type TableLabel = SettingsOf<'table'>['label'];
export type SampleKind = SampleSettings['kind'];
export type SettingsOf<Kind extends SampleKind> = Extract<SampleSettings, { readonly kind: Kind }>;

/** What a kind of samples is to those who choose one, and to those who count work. */
interface SampleWords<Settings extends SampleSettings> {
  /** What people give to `--data`. */
  readonly files: string;
  /** What work is counted in. */
  readonly unit: 'tokens' | 'samples';
  /** So many units has one sample. */
  unitsPerSample(settings: Settings): number;
  /** Settings, where `context` tokens of text are wanted in a sample; bytes unless there is a tokenizer. */
  choose(wanted: { readonly context: number; readonly tokenizer?: TokenizerFile | undefined }): Settings;
}

export const sampleKinds: { readonly [Kind in SampleKind]: SampleWords<SettingsOf<Kind>> } = {
  text: {
    files: 'folder of text',
    unit: 'tokens',
    unitsPerSample: ({ context }) => context,
    choose: ({ context, tokenizer }) => ({ kind: 'text', tokenizer: tokenizer ?? 'bytes', context }),
  },
  arrays: {
    files: 'folder of images or .npy files',
    unit: 'samples',
    unitsPerSample: () => 1,
    choose: () => ({ kind: 'arrays' }),
  },
  table: {
    files: 'table',
    unit: 'samples',
    unitsPerSample: () => 1,
    choose() {
      throw new TypeError('The settings of a table come from its schema.');
    },
  },
  speech: {
    files: 'folder of recordings',
    unit: 'samples',
    unitsPerSample: () => 1,
    choose() {
      throw new TypeError('The settings of speech come from its model.');
    },
  },
  own: { files: 'shared folder', unit: 'samples', unitsPerSample: () => 1, choose: () => ({ kind: 'own' }) },
};

/** The kinds that a model file can be trained on. A table gets a model that is built for its schema. */
export const sampleKindNames: readonly SampleKind[] = ['text', 'arrays'];

const expecting = (names: readonly string[]): { readonly error: string } => ({
  error: `expected kind ${names.map((name) => `'${name}'`).join(' or ')}`,
});

/** The kinds of a model file or a table. */
export const samplesSchema = z.discriminatedUnion(
  'kind',
  kindSchemas,
  expecting([...sampleKindNames, 'table']),
);

export const runSamplesSchema = z.discriminatedUnion(
  'kind',
  [...kindSchemas, speechSchema, ownSchema],
  expecting(Object.keys(sampleKinds)),
);

/** The names of a classifier's classes, by index; absent if the run has none. */
export function classNamesOf(data: SampleSettings): readonly string[] | undefined {
  if (data.kind === 'table') return 'classes' in data.label ? data.label.classes : undefined;
  return data.kind === 'arrays' ? data.classes : undefined;
}

/** Whether a sample has any number of the classes. The input `targets` is then float32 [batch, classes], of 0 and 1. */
export const isMultiLabel = (data: SampleSettings): boolean =>
  'multiLabel' in (data.kind === 'table' ? data.label : data);

/** The column that an encoder reads; absent in other runs. */
export const textColumnOf = (data: SampleSettings): Extract<TableColumn, { type: 'text' }> | undefined =>
  data.kind === 'table' ? data.columns.find((column) => column.type === 'text') : undefined;

/** The run's tokenizer file: that of its text or transcripts, or of its table's text column. Absent where bytes are the tokens. */
export function tokenizerFileOf(data: SampleSettings): TokenizerFile | undefined {
  return 'tokenizer' in data && data.tokenizer !== 'bytes' ? data.tokenizer : textColumnOf(data)?.tokenizer;
}

/** The entry of a run's own kind. */
export const sampleKindOf = ({ kind }: SampleSettings): SampleWords<SampleSettings> => sampleKinds[kind];
