/**
 * Pictures with their classes, as people keep them: a folder for each class, a table of files and labels, IDX files.
 * Each is decoded when it is needed, and brought to the size and the channels that a model wants.
 *
 * @example
 * const frame = { height: 224, width: 224, channels: 3 };
 * const pictures = await openPictures({ path: 'photos', frame, classes: 2 });
 * pictures?.classOf(0); // 0 for photos/cat/001.jpg, beside photos/dog
 * await pictures?.read(0); // 224 × 224 × 3 bytes, row by row
 */
import type { ClassMap } from '@murmuration/base';
import type { Patients } from '@murmuration/documents';
import type { UnitField } from '../batches/unit-samples.ts';
import type { Frame, Pixels } from './decode.ts';

export interface PicturesInit {
  /** A folder; where that has several tables or IDX files, one of them. */
  readonly path: string;
  readonly frame: Frame;
  /** So many classes has the model; absent where it does not say that. */
  readonly classes: number | undefined;
  /** Present where the run names its classes: labels are then matched by name. */
  readonly named?: NamedClasses | undefined;
  /** Present where training is private. */
  readonly unit?: UnitField | undefined;
}

/** The run's class names by index, and this peer's `--map-class`. */
export interface NamedClasses {
  readonly names: readonly string[];
  readonly map?: ClassMap | undefined;
  /** Whether a label lists any number of the classes. */
  readonly isMultiLabel?: boolean;
}

/** A picture that cannot be learned, and why. */
export interface PictureProblem {
  readonly index: number;
  readonly problem: string;
}

/** A class as people call it, the number that the model learns for it, and how many pictures it has. */
export interface PictureClass {
  readonly name: string;
  readonly number: number;
  readonly count: number;
  /** The run's name for the class, if `name` is another. */
  readonly mappedTo?: string;
}

/** How a peer has numbered its labels by their names, in a run without class names. */
export interface ClassOrder {
  /** SHA-256 of the names in the order of their indices, in hex. */
  readonly hash: string;
  /** Whether the names were sorted, and not listed in `classes.txt`. */
  readonly isSorted: boolean;
}

/** Pictures in an order that stays the same as long as the files do. */
export interface Pictures {
  readonly count: number;
  /** In the order of their numbers. */
  readonly classes: readonly PictureClass[];
  readonly classOrder?: ClassOrder | undefined;
  /** Throws `ImagesError` `unreadable-picture` for one without a class. */
  classOf(index: number): number;
  /** Whose each picture is, by the table or the DICOM headers; present with `unit`, if they have it. */
  readonly units: readonly string[] | undefined;
  /** Some bytes that tell a picture from others, wherever its file lies. Rejects with the system's errors. */
  traceOf(index: number): Promise<Uint8Array>;
  /** Begins to decode a picture that will soon be read. */
  expect(index: number): void;
  /**
   * Gives the values [height, width, channels]. Rejects with `ImagesError` `unreadable-picture`, which others of the
   * same folder do not share, and `no-decoder`.
   */
  read(index: number): Promise<Pixels>;
  /** Finds pictures without a class, and files that are no pictures, as far as their first bytes tell. */
  check(): Promise<readonly PictureProblem[]>;
  /** With several labels, `classOf` gives a position in these lists of class indices. */
  readonly sets?: readonly (readonly number[])[] | undefined;
  /** Present where the validation split keeps each patient on one side. */
  readonly patients?: Patients | undefined;
  /** About blank images and dropped pages, among a sample. They name files. */
  warnings(): Promise<readonly string[]>;
}
