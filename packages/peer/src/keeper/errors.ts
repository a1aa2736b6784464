import { FactError } from '@murmuration/base';

/** A part of a model cannot be found or used. */
export class PartsError extends FactError<
  /** The data directory or the link is not of a model with parts, or is of another one. */
  | 'no-parts'
  /** No offered part has this name, or several do. */
  | 'unknown-part'
  /** No keeper that is online has the part's weights. */
  | 'part-unavailable'
> {}
