import { FactError } from '@murmuration/base';

export type DataErrorCode =
  /** The text is empty. */
  | 'no-text'
  /** The text is too short for the validation split or for one sample. */
  | 'too-little-text'
  /** There are too few rows for a training and a validation split. */
  | 'too-little-data'
  /** The file is not a row-major, little-endian `.npy` array of a supported type. */
  | 'bad-array'
  /** An option, position or array is out of range. */
  | 'bad-input';

/** Text or arrays cannot be used for training or evaluation. */
export class DataError extends FactError<DataErrorCode> {}
