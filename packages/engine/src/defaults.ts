import { GiB, MiB, minute, second } from '@murmuration/base';

/** Calls that wait for an answer. A peer makes a handful at a time; more is a defect in the caller. */
export const callsMax = 1_024;

/** A child that has not ended this long after `close` is killed: writing 2 GB at 100 MB/s. */
export const closeTimeoutMs: number = 20 * second;

/** `settle` writes a checkpoint at most this often. */
export const checkpointIntervalMs: number = 5 * second;

/** Snapshot files kept in the engine's folder; the newest block divisible by the run's interval and the one before. */
export const snapshotsKept = 2;

/** Facts of a checkpoint beside its arrays: a dozen own deltas that are not final, of up to 37 MB (k = 1,024) each. */
export const checkpointFactsBytesMax: number = GiB;

/** Bytes per call where a checkpoint is hashed: Node's functions for that take less than 2 GiB at once. */
export const pieceBytesMax: number = 256 * MiB;

/** An engine's own checkpoint is checked in such pieces: as fast as in one, and next to no memory. */
export const checkedPieceBytes: number = 8 * MiB;

/** A trainer may take so long to keep what it needs when an engine closes. */
export const trainerCloseMs: number = 3 * minute;

/** θ of an observer stays in memory up to this share of what the engine may use. */
export const inMemoryShare: number = 2 / 3;

/** A worker thread costs about 40 MB, so each gets at least so many shards: 32 million parameters. */
export const shardsPerThread = 32;
/** Passes are bound by memory bandwidth long before this. */
export const shardThreadsMax = 16;
/** One to work on, and two that cover the time in which the main thread runs a job of its own. */
export const jobsPerWorker = 3;
/** A job takes milliseconds, and seconds on a busy disk. */
export const shardTimeoutMs: number = 10 * minute;
