import { GiB, MiB, minute, second } from '@murmuration/base';

/** Calls that wait for an answer. A peer makes a handful at a time; more is a defect in the caller. */
export const callsMax = 1_024;

/** A child that closes is killed after this long without progress: a micro-batch of a large model takes minutes. */
export const closeSilenceMs: number = 5 * minute;

/** Between deltas, a checkpoint is written at most this often. */
export const checkpointIntervalMs: number = 5 * second;

/** How often the child looks whether a checkpoint is due. */
export const checkpointPollMs: number = 1 * second;

/** Unused write budget accumulates for this long: 87 MB by default. */
export const checkpointBurstMs: number = 5 * minute;

/** The interval between checkpoints is reported from this length on, and again when it has grown by this factor. */
export const reportedIntervalMinMs: number = 1 * minute;
export const reportedIntervalChange = 1.1;

/** The checkpoint before the newest stays as a spare up to this size. */
export const spareCheckpointBytesMax: number = 64 * MiB;

/** Own deltas that are known by name after a crash: twice as many as the replica has records of. */
export const deltasRemembered = 64;

/** Snapshot files kept in the engine's folder; the newest block divisible by the run's interval and the one before. */
export const snapshotsKept = 2;

/** Facts of a checkpoint beside its arrays: a dozen own deltas that are not final, of up to 37 MB (k = 1,024) each. */
export const checkpointFactsBytesMax: number = GiB;

/** A checkpoint is written and verified in such pieces: as fast as in one, and next to no memory. */
export const pieceBytes: number = 8 * MiB;

/** The last checkpoint is flushed in such pieces: under a second on a hard disk. */
export const flushedPieceBytes: number = 64 * MiB;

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
