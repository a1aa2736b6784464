/** Grey values, row by row. */
export interface GreyPicture {
  readonly data: Uint8Array;
  readonly width: number;
  readonly height: number;
}

/** Pictures in a fixed order, each with what people call its class. */
export interface Collection {
  /** Empty where there is none. */
  readonly labels: readonly string[];
  /** Whether the format stores only integers as labels. */
  readonly isNumeric?: boolean;
  /** The path of a file, or what was in one with many. */
  pictureAt(index: number): string | GreyPicture;
  /** What people find it by. */
  nameOf(index: number): string;
  /** What `labels` says of pictures that have no class. */
  readonly withoutLabel: string;
  /** Of a table: the names of its columns, and what each row has in the one that was asked for, if there is that. */
  readonly table?: {
    readonly fields: readonly string[];
    readonly units: readonly string[] | undefined;
    /** Of a column that is named like a patient's id. */
    readonly patients?: { readonly column: string; readonly ids: readonly string[] } | undefined;
  };
}

/** Pictures without labels. */
export interface PictureList extends Pick<Collection, 'pictureAt' | 'nameOf'> {
  readonly count: number;
}
