/** How a reading is steered and followed. */

import type { DataSettings } from '@murmuration/base';
import type { SelectionOptions } from '../selection/text-selection.ts';

/** Whose texts are. */
export interface UnitOptions {
  /** The column or field that says it; without one, each text is for itself. */
  readonly field?: string | undefined;
  /** Whether a text without a value in that field is a unit by itself; otherwise it is left out. */
  readonly isOptional?: boolean | undefined;
}

/** The field that every record must have. */
export const requiredFieldOf = (units: UnitOptions | undefined): string | undefined =>
  units?.isOptional ? undefined : units?.field;

export interface ReadingOptions extends DataSettings, SelectionOptions {
  /**
   * Wanted where one record must change nothing for others: files with the same text all count, and of broken rows
   * only those are left out.
   */
  readonly units?: UnitOptions | undefined;
  /** Gives the unfiltered texts of earlier releases, whose hashes must stay. Needs `units`. Not for training. */
  readonly isAsReleased?: boolean | undefined;
  /** For a caller that refuses them, where a text must not silently lose a sentence. */
  readonly keepsCredentials?: boolean | undefined;
  /** Whether the model learns all of a conversation: then a chat export gives only its owner's messages. */
  readonly learnsAll?: boolean | undefined;
  /** For study material, in which a table's notes begin with the name of their row. */
  readonly isStudied?: boolean | undefined;
  /** Whether the results have `columns` and `question`. They quote the data, so they are never stored. */
  readonly isSurveyed?: boolean | undefined;
  /** Told often enough for a progress bar. */
  onProgress?(progress: ReadingProgress): void;
  /** Ends the reading, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** How far a reading is. What all files hold on disk is known before the first one is read. */
export interface ReadingProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
  readonly doneFiles: number;
  readonly totalFiles: number;
}
