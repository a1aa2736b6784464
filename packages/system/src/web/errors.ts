import { FactError } from '@murmuration/base';

export type WebErrorCode =
  /** A server option is invalid. */
  | 'bad-option'
  /** The port is in use, or the address does not belong to this machine. */
  | 'not-listening';

/** An HTTP server cannot start. */
export class WebError extends FactError<WebErrorCode> {}
