import { second } from '@murmuration/base';

/** How often a peer looks for an amendment, and for its owner's answer to one. */
export const amendmentEveryMs: number = second / 2;

/** A peer that lacks an amended run's last round waits so long for it, rather than download the parameters. */
export const lastRoundWaitMs: number = 10 * second;

/** How long a peer waits for its neighbors' successions before it enters or leaves a run. */
export const successionExchangeMs: number = 3 * second;

/** A founder that starts with a new secret first stays so long in the old network, so that its peers can connect and be told. */
export const oldNetworkMs: number = 10 * second;

/** A request to hold rounds lapses after this time unless it is renewed, so a killed `murmur amend` stops no run. */
export const holdLeaseMs: number = 30 * second;

/** How long others can hold a voter's rounds in an hour: one founder of several must not be able to stop the run. */
export const holdPerHourMaxMs: number = 300 * second;

/** An approval that has not led to a signature lapses after a week. */
export const approvalMs: number = 7 * 86_400 * second;
