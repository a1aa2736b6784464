import { MiB, second } from '@murmuration/base';

/** How long a manager waits for a stop: a checkpoint of 100 GB at 60 MB/s. A peer that hangs ends itself sooner. */
export const stopSeconds = 1_800;
/** From a peer's failure to its next start. */
export const restartSeconds = 30;
/** Of the supervisor's log, and of the one before it: some 30,000 lines each. */
export const logBytesMax: number = 4 * MiB;
/** How often the supervisor looks for a stop request. */
export const supervisorPollMs: number = 0.5 * second;
