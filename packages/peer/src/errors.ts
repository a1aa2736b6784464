import { FactError } from '@murmuration/base';

export class PeerError extends FactError<
  | 'bad-settings'
  | 'bad-evaluation-set'
  | 'bad-invitation'
  | 'no-best'
  | 'no-release'
  | 'no-run'
  | 'bad-run'
  | 'bad-checkpoint'
  | 'stopped'
  | 'unreachable'
  | 'forgotten'
  | 'copy-runs'
  /** The folder's policy does not allow it, or has a mistake. */
  | 'forbidden'
  | 'bad-policy'
  /** The run takes work only from peers that promise more to the people in their data. */
  | 'privacy-asked'
  /** Data that another peer of this machine protects, on which this one would train without noise. */
  | 'data-protected'
  /** A restored peer, or one whose privacy ledger is missing, could spend its budget again. */
  | 'spending-unknown'
  /** The engine would train without the noise that was promised. */
  | 'privacy-not-kept'
> {}
