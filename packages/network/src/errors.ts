import { FactError } from '@murmuration/base';

/** The codes of `NetworkError`. */
export type NetworkErrorCode =
  /** A multiaddr cannot be parsed, listened on or dialed. */
  | 'bad-address'
  /** The TLS certificate or its key is missing or unusable. */
  | 'bad-certificate'
  /** The secret of a closed run has the wrong length. */
  | 'bad-secret'
  /** The key seed is not 32 bytes long. */
  | 'bad-seed'
  /** Another program uses the port, or the system has reserved it. */
  | 'port-in-use'
  /** No peer delivered the requested data. */
  | 'unavailable'
  /** A message or blob exceeds its size limit. */
  | 'too-long'
  /** A message violates the protocol. */
  | 'bad-message'
  /** A transfer made no progress in time. */
  | 'timeout'
  /** The operation was canceled. */
  | 'aborted'
  /** The network is stopped. */
  | 'stopped';

/** Communication between peers failed. */
export class NetworkError extends FactError<NetworkErrorCode> {}

/** The text of anything that was thrown. */
export const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
