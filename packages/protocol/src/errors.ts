import { FactError } from '@murmuration/base';

/** Protocol data is invalid. */
export class ProtocolError extends FactError<
  /** A message is invalid. */
  | 'bad-message'
  /** A block header is invalid. */
  | 'bad-header'
  /** A ledger entry is invalid. */
  | 'bad-entry'
  /** An invitation is invalid. */
  | 'bad-invitation'
  /** An exclusion is invalid. */
  | 'bad-exclusion'
  /** A release statement is invalid. */
  | 'bad-release'
  /** The offer of a part is invalid. */
  | 'bad-offer'
  /** An edition file is invalid. */
  | 'bad-edition'
  /** A recovery statement is invalid. */
  | 'bad-opening'
  /** Unused. */
  | 'bad-record'
  /** The stored ledger, records and parameters are inconsistent. */
  | 'bad-start'
  /** A peer's data does not match the trusted block. */
  | 'bad-checkpoint'
  /** A proof of a peer's share is invalid. */
  | 'bad-proof'
  /** A proof has an unsupported format version. */
  | 'unknown-version'
  /** The ledger records no tokens for the peer. */
  | 'no-share'
  /** Data exceeds a size limit. */
  | 'too-long'
> {}
