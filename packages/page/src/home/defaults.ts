import { minute, second } from '@murmuration/base';

/** Entries of a folder that are sent; a filter finds the others. */
export const entriesMax = 200;
/** One for each open tab. */
export const reviewsMax = 4;
/** Progress is sent no more often. */
export const activityEveryMs = 200;
/** A job that holds no data directory has nothing to save, and is killed this long after a stop. */
export const jobExitMs: number = 10 * second;
/** From each crash in a row to the next start. After one more, the peer stays stopped. */
export const restartDelaysMs: readonly number[] = [10 * second, minute, 5 * minute];
/** A peer that has run this long begins a new row of crashes. */
export const recoveredMs: number = 30 * minute;
/** On Windows, looking for a service starts a program. */
export const loginKnownMs: number = minute;
/** An antivirus program scans the first start. */
export const launchMs: number = 2 * minute;
export const launchPollMs = 100;
