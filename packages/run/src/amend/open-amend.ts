import type { AmendOptions, SignedAmendment } from './amend.ts';

/**
 * As a founder, changes a run's settings, rolls its model back, or replaces its secret or founders. Peers move to the
 * successor run by themselves. Throws `RunError` `bad-option`, `not-confirmed`, `PeerError` `no-round`, `bad-amendment`, and
 * `RunConfigError`.
 */
export const amend = async (options: AmendOptions): Promise<SignedAmendment> =>
  (await import('./amend.ts')).amend(options);
