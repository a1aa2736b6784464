/** How texts get from people's files, which `readTexts` reads, to whoever makes tokens of them. */
import type { TextSettings } from '@murmuration/base';
import type { Turn } from '@murmuration/tokenizer';
import type { Block } from './content/blocks.ts';
import type { Finding, FindingCounts } from './content/findings.ts';

/** A text, or a piece of a long one. */
export interface TextPiece {
  /** UTF-8 with lines that end with 0x0a; bytes of damaged text are as they were. */
  readonly bytes: Uint8Array;
  /** The next piece goes on with the same text. */
  readonly isContinued?: boolean;
  /** Who says what, if the text is a conversation, which is always in one piece; `bytes` is it in readable form. */
  readonly turns?: readonly Turn[];
  /** Where the reader knows the structure. Those of a text's pieces together are the whole text. */
  readonly blocks?: readonly Block[];
  /** By what privacy budgets recognize a text, where that is not `bytes`. Those of its pieces are joined. */
  readonly identity?: string;
  /** `identity` lacks a part of the prompt, so another person's record may have the same. */
  readonly sharesIdentity?: boolean;
  /** What tells it from those, where that is not `bytes`. */
  readonly ownIdentity?: string;
  /** Equal for the conversations that one record makes: they are on one side of the split, and one privacy unit. */
  readonly group?: string;
  /** Whose it is, where people named a field for that: texts with the same value belong together. */
  readonly unit?: string;
}

/** The cache key of a file's tokens: other text settings give another text of the same file. */
export interface FileMark extends TextSettings {
  readonly path: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** Whether its owner includes it on purpose, with credentials and hidden text. */
  readonly isIncluded?: true;
  /** The files of its parallel corpus, whose text is in its examples. */
  readonly alignedWith?: readonly Pick<FileMark, 'path' | 'size' | 'modifiedMs'>[];
}

/** Rows of a file that were skipped because they are broken. */
export interface SkippedRows {
  readonly count: number;
  /** Of all rows. */
  readonly of: number;
  /** Where the first one is, and what is wrong with it. */
  readonly first: string;
}

/** Rows of a file that are whole and are not learned, such as answers that are marked as bad. */
export interface DroppedRows {
  /** In words, as a plural. */
  readonly what: string;
  readonly count: number;
  /** Of all rows. */
  readonly of: number;
}

/** Who writes in a chat export. */
export interface ChatSpeakers {
  /** Whose replies are learned. */
  readonly learned: string;
  /** Those who wrote most, in that order. */
  readonly names: readonly string[];
  /** Of all. */
  readonly count: number;
}

/** A text column, by the name that `field` and `languages` take, with one short cell that has no secret. */
export interface ColumnExample {
  readonly name: string;
  readonly example: string;
}

/** What a file's texts were, all together: plain data, to be kept as JSON. */
export interface ReadFile extends FileMark {
  /** What people call its kind. */
  readonly format: string;
  readonly documents: number;
  /** Of text, as UTF-8. */
  readonly bytes: number;
  /** The encoding that it was read in, where that was guessed. */
  readonly guess?: string;
  readonly skipped?: SkippedRows;
  readonly dropped?: readonly DroppedRows[];
  /** Text fields of its records that are not learned. */
  readonly unread?: readonly string[];
  readonly speakers?: ChatSpeakers;
  /** The languages of translations, as their instructions name them. */
  readonly translated?: readonly string[];
  /** It has the columns of the setting `languages`. */
  readonly fitsLanguages?: true;
  /** Only from `surveyFiles`: the text columns of a table. */
  readonly columns?: readonly ColumnExample[];
  /** Its first credentials, hidden texts and personal data. */
  readonly findings?: readonly Finding[];
  readonly findingCounts?: FindingCounts;
  /** About the whole file, such as garbled text. */
  readonly warnings?: readonly string[];
  /** How its first text begins. */
  readonly beginning: string;
  /** Equal for files with the same text. */
  readonly digest: string;
}

/** Takes the texts of one file after another. */
export interface TextTaker {
  /** What `keep` was told of this very file before, if its texts are still there: it is not read again. */
  recall(file: FileMark): ReadFile | undefined;
  take(piece: TextPiece): void | Promise<void>;
  /** The file was read to its end, and counts. Also called for a recalled one. Returns the number of its tokens. */
  keep(file: ReadFile): number;
  /**
   * Nothing of the file counts that was taken since the last `keep`: it is damaged. Or it is a `double`, with the text
   * of a file that was kept: while that one is, `recall` knows this one, too.
   */
  drop(double?: ReadFile): void;
}
