/** How a reading is steered and followed. */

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

export interface ReadingOptions {
  /** The column or field with the text, in tables and records. Without it, it is found by its name and content. */
  readonly field?: string | undefined;
  /** Whose replies are learned from chat exports. By default the owner of each export, or else whoever wrote most. */
  readonly speaker?: string | undefined;
  /** Share of a file's rows that may be broken: they are skipped. 1 % by default, and one in any case. */
  readonly badRowsMax?: number | undefined;
  /**
   * Wanted where one record must change nothing for others: files with the same text all count, and of broken rows
   * only those are left out.
   */
  readonly units?: UnitOptions | undefined;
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
