import type { TextSettings } from '@murmuration/base';
import type { Findings } from '../content/findings.ts';
import type { SourceFile } from '../source/source-file.ts';
import { requiredFieldOf, type UnitOptions } from './reading.ts';
import type { RowCheck } from './row-check.ts';
import type { Texts } from './texts.ts';

export interface AlignedFile {
  readonly suffix: string;
  readonly language: string | undefined;
  readonly source: SourceFile;
}

/** How texts are looked for in tables and records. */
export interface FormatOptions extends TextSettings {
  readonly units?: UnitOptions | undefined;
  /** Without folders. */
  readonly fileName?: string | undefined;
  /** The files of its parallel corpus, with itself. */
  readonly aligned?: { readonly files: readonly AlignedFile[]; readonly isNamed: boolean } | undefined;
  /** As in `ReadingOptions`. */
  readonly isAsReleased?: boolean | undefined;
  readonly learnsAll?: boolean | undefined;
  readonly isStudied?: boolean | undefined;
  readonly isSurveyed?: boolean | undefined;
  /** Is told of broken rows. */
  readonly rows: RowCheck;
  readonly findings: Findings;
  readonly signal?: AbortSignal | undefined;
}

type Naming = Pick<FormatOptions, keyof TextSettings | 'units' | 'isAsReleased'>;

/** The text field, or the prompt's and the answer's, where people named them. */
export const learnedFields = ({ field, promptField, answerField }: TextSettings): readonly string[] =>
  [field, promptField, answerField].filter((name) => name !== undefined);

/** Names of fields that people gave: a table has all of them. */
export const namedFields = (options: Naming): readonly string[] =>
  [...learnedFields(options), requiredFieldOf(options.units)].filter((name) => name !== undefined);

/** How the text in one kind of file is read. */
export interface Format {
  /** What people call it. */
  readonly name: string;
  /**
   * By the content. The name's extension, or the fields that people named, may decide where the content leaves it open.
   */
  matches(file: SourceFile, options: FormatOptions): boolean | Promise<boolean>;
  /**
   * The text of a document; or piece by piece what may be more than memory holds. Throws `LeftOut` with the reason if
   * there is no text in it; any other error says that the file is damaged.
   */
  read(file: SourceFile, options: FormatOptions): string | Promise<string> | AsyncIterable<Texts>;
}
