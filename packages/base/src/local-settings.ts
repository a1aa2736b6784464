/**
 * The settings that each peer chooses for itself, in groups. A setting is declared here once, with its type, validation
 * and default. Options on the way from the command line to the code that uses it extend the group's type and pass the
 * group on with its `…SettingsOf`, so they name no single setting. A key is also the key in the saved configuration.
 */
import * as z from 'zod';

/**
 * Which text of a file is read. These are part of the cache key of token files, so each must be unset by default:
 * otherwise existing stores would tokenize their data again. `null` removes a saved one.
 */
const textSettings = {
  /** The column or field with the text, in tables and JSON. By default it is detected by name and content. */
  field: z.string().min(1).nullable().default(null),
  /** Both in place of `field`: each record is a conversation of this prompt and this answer. */
  promptField: z.string().min(1).nullish(),
  answerField: z.string().min(1).nullish(),
  /** Whose replies are learned from chat exports. By default the owner of each export; one that shows none is skipped. */
  speaker: z.string().min(1).nullish(),
  /** Columns of translations, each with its language. They apply to the files that have all of them. */
  languages: z.record(z.string().min(1), z.string().min(1)).nullish(),
  /** `false` also trains on the mail that the owner received. */
  sentMail: z.boolean().nullish(),
  /** Trains on phone numbers, email addresses, street addresses and door codes, which are otherwise left out. */
  contactDetails: z.boolean().nullish(),
};

/** Only an absolute path may contain a line break. */
const patterns = z
  .array(
    z
      .string()
      .max(4_096)
      .regex(/^\/|^[^!\n][^\n]*$/, 'expected a glob pattern without a leading "!"'),
  )
  .readonly()
  .optional();

/** Which text files are read. Patterns add to the saved ones; `none` removes those before it. */
const fileSettings = {
  /** Glob patterns of files and folders to leave out. They also apply to new data. */
  exclude: patterns,
  /**
   * Glob patterns to read despite ignore files, including credentials and hidden text. Changing the data resets them.
   */
  include: patterns,
};

/** How data are read. */
export const dataSettings = {
  ...textSettings,
  ...fileSettings,
  /**
   * Share of the rows of tables, JSON Lines, arrays and images that may be invalid and are skipped. By default 1 %: a row
   * among thousands may be damaged, but more mean that something is wrong with the file.
   */
  badRowsMax: z.number().min(0).max(1).default(0.01),
  /** Columns of a table whose values are right, although they are far from what the schema expects. */
  confirmScale: z.array(z.string().min(1)).readonly().optional(),
  /** Local labels, each with the name of the run's class that it stands for. */
  classMap: z.record(z.string().min(1), z.string().min(1)).nullish(),
  /**
   * In fine-tuning. `true`: small data become study material, whose sentences everybody with the model can read. `false`:
   * the model learns language, style and skill. Absent: as `false`.
   */
  memorize: z.boolean().optional(),
};

/** By the names of onnxruntime's backends, in the order in which `auto` tries them. */
export const acceleratorNames = ['cuda', 'dml', 'coreml', 'webgpu'] as const;
/** What can be asked for: a device, or the best there is. */
export const deviceWishes = ['auto', 'cpu', ...acceleratorNames] as const;

/** How training uses the machine. */
export const computeSettings = {
  /** CPU threads. A peer's default depends on its machine. */
  threads: z.int().min(1).max(256),
  /**
   * Where inner steps run. `auto`, a peer's default, is the best device that starts; an engine's default is `cpu`. A
   * device that does not start is replaced by the CPU: `EngineState.device` has the reason.
   */
  device: z.enum(deviceWishes).default('auto'),
  /**
   * Recomputes activations in the backward pass instead of keeping them: less memory, more time. It saves little where
   * the vocabulary and the optimizer state dominate.
   */
  checkpointActivations: z.boolean().default(false),
  /** Bytes a day for checkpoints and other copies of the model. A laptop's SSD (600 TBW) lasts 30 years at the default. */
  dailyWrites: z.number().min(1).default(50e9),
  /** Added to the engine's nice value, so that a laptop stays usable and the network stays responsive. */
  niceness: z.int().min(0).max(19).default(10),
};

type Group = Readonly<Record<string, z.ZodType>>;
type Settings<Of extends Group> = { readonly [Key in keyof Of]?: NonNullable<z.output<Of[Key]>> | undefined };

export type TextSettings = Settings<typeof textSettings>;
export type FileSettings = Settings<typeof fileSettings>;
export type DataSettings = Settings<typeof dataSettings>;
export type ComputeSettings = Settings<typeof computeSettings>;

/** Picks a group's settings out of wider options, and omits those that are `null` or `undefined`. */
const pickerOf =
  <Of extends Group>(group: Of) =>
  (options: { readonly [Key in keyof Of]?: z.output<Of[Key]> | null | undefined }): Settings<Of> =>
    Object.fromEntries(
      Object.keys(group)
        .map((key) => [key, options[key]])
        .filter(([, value]) => value !== undefined && value !== null),
    );

export const textSettingsOf = pickerOf(textSettings);
export const dataSettingsOf = pickerOf(dataSettings);
export const computeSettingsOf = pickerOf(computeSettings);

/** Spread over other settings, it unsets their text settings. */
export const noTextSettings = Object.fromEntries(
  Object.keys(textSettings).map((key) => [key, null]),
) as Record<keyof TextSettings, null>;
export const dataDefaults = z.object(dataSettings).parse({});
export const computeDefaults = z.object(computeSettings).omit({ threads: true }).parse({});
