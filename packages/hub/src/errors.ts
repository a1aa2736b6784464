import { FactError } from '@murmuration/base';

export type HubErrorCode =
  /** No such repository, revision or file. */
  | 'not-found'
  /** A gated repository, or a token that is refused. */
  | 'no-access'
  /** A repository without files that can be read. */
  | 'unsupported'
  /** No answer, a broken connection, or a server's error: another try may work. */
  | 'unreachable'
  /** Not in the cache, and offline mode is on. */
  | 'offline'
  /** An answer that no hub gives, or a file with another hash. */
  | 'bad-answer'
  | 'disk-full';

/** Why a model cannot be downloaded. */
export class HubError extends FactError<HubErrorCode> {}
