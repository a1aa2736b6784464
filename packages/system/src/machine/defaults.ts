import { second } from '@murmuration/base';

/** The polling interval: a graph fills a few hundred megabytes in that time. */
export const memoryWatchMs: number = 1 * second;

/** Children of one process that are listed on macOS: a trainer starts about one for each core. */
export const childrenMax = 256;

/** A sleep of any length takes at most this much of a watchdog's time. */
export const watchdogTickMs: number = 1 * second;

/** GPUs that are listed: a large server has 16. */
export const graphicsCardsMax = 16;
