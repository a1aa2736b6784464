import type { TextSettings } from '@murmuration/base';
import type { Findings } from '../content/findings.ts';
import type { SourceFile, TextContent } from '../source/source-file.ts';
import { type ReadingOptions, requiredFieldOf } from './reading.ts';
import type { RowCheck } from './row-check.ts';
import type { Texts } from './texts.ts';

export interface AlignedFile {
  readonly suffix: string;
  readonly language: string | undefined;
  readonly source: SourceFile;
}

type PassedOn = 'units' | 'isAsReleased' | 'learnsAll' | 'isStudied' | 'isSurveyed' | 'signal';

/** How texts are looked for in tables and records. */
export interface FormatOptions extends TextSettings, Pick<ReadingOptions, PassedOn> {
  /** Without folders. */
  readonly fileName?: string | undefined;
  /** The files of its parallel corpus, with itself. */
  readonly aligned?: { readonly files: readonly AlignedFile[]; readonly isNamed: boolean } | undefined;
  /** Is told of broken rows. */
  readonly rows: RowCheck;
  readonly findings: Findings;
}

/** The text field, or the prompt's and the answer's, where people named them. */
export const learnedFields = ({ field, promptField, answerField }: TextSettings): readonly string[] =>
  [field, promptField, answerField].filter((name) => name !== undefined);

/** Names of fields that people gave: a table has all of them. */
export const namedFields = (options: FormatOptions): readonly string[] =>
  [...learnedFields(options), requiredFieldOf(options.units)].filter((name) => name !== undefined);

/** How the text in one kind of file is read. */
export interface Format<File extends SourceFile = SourceFile> {
  /** What people call it. */
  readonly name: string;
  /**
   * By the content. The name's extension, or the fields that people named, may decide where the content leaves it open.
   */
  matches(file: File, options: FormatOptions): boolean | Promise<boolean>;
  /**
   * The texts of a file, piece by piece where they may be more than memory holds. Throws `LeftOut` with the reason if
   * there is no text in it; any other error says that the file is damaged.
   */
  read(file: File, options: FormatOptions): AsyncIterable<Texts>;
}

type TextFile = SourceFile & { readonly text: TextContent };

/** A format that matches no binary file. */
export const textFormat = (format: Format<TextFile>): Format => ({
  ...format,
  matches: (file, options) => file.text !== undefined && format.matches(file as TextFile, options),
});
