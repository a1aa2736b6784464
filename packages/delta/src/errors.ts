import { FactError } from '@murmuration/base';

export type DeltaErrorCode =
  /** The delta is incomplete. */
  | 'truncated'
  /** Data follows the last chunk. */
  | 'trailing'
  /** The bytes are not a delta. */
  | 'bad-magic'
  /** The format version is unknown. */
  | 'unknown-version'
  /** `k` or `bits` is out of range. */
  | 'bad-settings'
  /** The parameter count differs from the model's. */
  | 'wrong-parameters'
  /** The header names a different run, base block or author. */
  | 'wrong-header'
  /** An index is outside its chunk. */
  | 'index-range'
  /** The scales are not positive, finite and ascending. */
  | 'bad-scale'
  /** The encoding is not canonical. */
  | 'not-canonical'
  /** All values are zero. */
  | 'zero'
  /** A value is NaN or infinite. */
  | 'not-finite'
  /** An argument for aggregating or applying deltas is out of range. */
  | 'bad-input';

/** A delta cannot be encoded, decoded or aggregated. */
export class DeltaError extends FactError<DeltaErrorCode> {}
