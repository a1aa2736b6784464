import { FactError } from '@murmuration/base';

export type HubErrorCode =
  /** The repository, revision or file does not exist. */
  | 'not-found'
  /** The repository is gated, or the token was rejected. */
  | 'no-access'
  /** The repository contains no supported model files. */
  | 'unsupported'
  /** The connection or the server failed. A retry may succeed. */
  | 'unreachable'
  /** Offline mode is on and the model is not cached. */
  | 'offline'
  /** The response is invalid, or a file has the wrong hash. */
  | 'bad-answer'
  /** The disk is full. */
  | 'disk-full';

/** A model cannot be downloaded from the Hugging Face Hub. */
export class HubError extends FactError<HubErrorCode> {}
