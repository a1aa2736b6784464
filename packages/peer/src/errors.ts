import { FactError } from '@murmuration/base';

/** A peer cannot start, continue or complete a request. */
export class PeerError extends FactError<
  /** A peer setting is invalid. */
  | 'bad-settings'
  /** An evaluation set cannot be used. */
  | 'bad-evaluation-set'
  /** The invitation is for a different run or peer. */
  | 'bad-invitation'
  /** In a run without class names, the peer's sorted labels differ from a founder's. */
  | 'other-classes'
  /** No best round is available. */
  | 'no-best'
  /** The requested round cannot be rebuilt from this data directory. */
  | 'no-round'
  /** The requested release is not available. */
  | 'no-release'
  /** The data directory does not belong to a run yet. */
  | 'no-run'
  /** The run's settings or files have the wrong hash or size. */
  | 'bad-run'
  /** The link's trusted block cannot be verified. */
  | 'bad-checkpoint'
  /** This machine lacks the memory or the disk space for the peer's role in the run. */
  | 'machine-too-small'
  /** An amendment cannot be signed or followed. */
  | 'bad-amendment'
  /** The run is over without a certified round. */
  | 'nothing-trained'
  /** The peer was stopped. */
  | 'stopped'
  /** No peer of the run responded in time. */
  | 'unreachable'
  /** Other peers have votes from this peer that it has no record of. */
  | 'forgotten'
  /** The peer was far behind, and restarts its engine at a recent round. */
  | 'skipped-ahead'
  /** This data directory is a copy of a peer that is already running. */
  | 'copy-runs'
  /** The policy forbids the action. */
  | 'forbidden'
  /** The policy file is invalid or misnamed. */
  | 'bad-policy'
  /** The run requires a stronger privacy guarantee. */
  | 'privacy-asked'
  /** The peer would train without differential privacy on data that a peer on this machine protects. */
  | 'data-protected'
  /** A saved exclusion, column or speaker has stopped applying to the data, so the owner must choose again. */
  | 'restriction-lapsed'
  /** Secure aggregation: the list of sites is missing, invalid or not the run's, or is combined with an option that the run cannot have. */
  | 'bad-sites'
  /** Secure aggregation: the data have changed, or were summed with other sites. */
  | 'data-summed'
  /** The spent privacy budget is unknown: the peer was restored, or its privacy account is missing. */
  | 'spending-unknown'
  /** The engine would train without the configured differential privacy. */
  | 'privacy-not-kept'
> {}
