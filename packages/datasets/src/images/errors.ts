import { FactError } from '@murmuration/base';

export type ImagesErrorCode =
  /** The path does not exist or contains no readable images. */
  | 'no-pictures'
  /** There are too many images. */
  | 'too-many-pictures'
  /** The images have no class folder or label column. */
  | 'no-labels'
  /** The images lack the column that identifies their privacy unit. */
  | 'no-units'
  /** Class names cannot be mapped to class numbers. */
  | 'unknown-classes'
  /** An image is damaged, empty, missing, too large or in an unsupported format. */
  | 'unreadable-picture'
  /** The image decoder is not installed or does not support this machine. */
  | 'no-decoder';

/** Images cannot be read. */
export class ImagesError extends FactError<ImagesErrorCode> {}
