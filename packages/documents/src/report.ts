/** What was read, what was left out and why: for people, and for programs as JSON. */

import type { Finding, FindingCounts } from './content/findings.ts';
import type { Question, Reason } from './errors.ts';
import type { ChatSpeakers, ColumnExample } from './text-taker.ts';

/** A file that nothing is learned from, or rows of one. */
export interface LeftFile extends Reason {
  readonly path: string;
  /** Only from `surveyFiles`: the text columns of a table. */
  readonly columns?: readonly ColumnExample[];
  /** Only from `surveyFiles`: what would repair it. */
  readonly question?: Question;
}

export type Repair = Pick<LeftFile, 'columns' | 'question'>;

export interface Amount {
  readonly files: number;
  readonly documents: number;
  /** The size of the text in UTF-8. */
  readonly bytes: number;
  /** 0 if the text was not tokenized. */
  readonly tokens: number;
}

/** What was read from the files, and what was left out. */
export interface DocumentsReport extends Amount {
  /** Totals by file format. */
  readonly formats: Readonly<Record<string, Amount>>;
  readonly left: readonly LeftFile[];
  /** Files whose character encoding was guessed, and the encoding used. */
  readonly guesses: readonly { readonly path: string; readonly guess: string }[];
  /** For each chat export; absent where there is none. */
  readonly speakers?: readonly (ChatSpeakers & { readonly path: string })[];
  /** For each file of translations; absent where there is none. */
  readonly translations?: readonly { readonly path: string; readonly languages: readonly string[] }[];
  /** Text fields that are not learned, and files that may be misread, in words; absent where there are none. */
  readonly warnings?: readonly string[];
  /** The first credentials, hidden texts and personal data of each file; absent where there are none. */
  readonly findings?: readonly (Finding & { readonly path: string })[];
  readonly findingCounts?: FindingCounts;
  /** How the first text begins. */
  readonly beginning: string;
}
