import { minute, second } from '@murmuration/base';

/** The catalog's folder in a data directory. */
export const catalogFolder = 'parts';

/** Another process holds the catalog's lock while it stores one part. */
export const lockPatienceMs: number = minute;
export const lockRetryMs = 50;

/**
 * Whoever gets weights informs all its neighbours. An offer that it has only heard of goes to its visitors and so many others, which reaches
 * all nodes at a cost that does not grow with their number.
 */
export const fanout = 3;

/** Besides, one neighbour that may lack an offer is informed this often. */
export const repairEveryMs: number = minute;

/** Offers that are downloaded before any is stored, and the time for each. */
export const offersAtOnce = 32;
export const offerTimeoutMs: number = 30 * second;

/** A download that failed is tried again after so long. */
export const retryMs: number = 5 * second;

/** Names of outdated and invalid offers that are remembered, so that they are not downloaded again. */
export const passedOffersMax = 4_096;
