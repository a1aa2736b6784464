import { GiB, hour, KiB, MiB, minute, second } from '@murmuration/base';

/** Deltas of a demo peer are some 15 KB, of a 100M-parameter one 2 MB: weeks of rounds. */
export const blobBytesMax: number = 2 * GiB;

/** Blobs for each `blobBytesMax` of the limit: a delta of 200 bytes still takes a disk block and a row. */
export const blobCountMax = 32_768;
/** They are counted at every so many new ones; then so many go at most. */
export const blobsCountedEvery = 64;
export const blobsRemovedAtOnce = 512;

/** With more blobs, a start looks for a crash's leftovers only in so many folders, those that changed last. */
export const reconciledBlobsMax = 4_096;
export const reconciledFolders = 8;

/** So many of the latest rounds keep all metrics. Of older ones, each metric keeps a value in each of so many spans. */
export const metricRoundsWhole = 2_048;
export const metricBucketsMax = 1_024;
/** Validation splits whose first and best rounds stay. */
export const metricSamplesKept = 16;

/** A blob younger than this is not pruned: its round may still be open, and others still ask for it. */
export const blobRecentMs: number = 10 * minute;

/** While all blobs are recent, this many times `blobBytesMax` may be in use before recent ones go too. */
export const blobBytesOvershoot = 2;

/** Pinned blobs that alone exceed the limit count for this share of it: large frozen weights must not displace all deltas. */
export const pinnedShareMax: number = 1 / 2;

/** Newcomers may still be downloading the last but one when the newest is taken. */
export const snapshotsKept = 2;
/** Above this size the last but one stays only if somebody is downloading it. */
export const spareSnapshotBytesMax: number = 64 * MiB;

/** Snapshots at doubling ages: with one every 64 rounds, they span a million rounds. */
export const historyKept = 16;

/** An older snapshot of which somebody took a chunk in this time stays as well, up to so many. */
export const snapshotReadMs: number = 2 * minute;
export const snapshotsReadMax = 3;
/** A large one stays longer, 7 minutes for 4 GB: a newcomer that restarts first hashes what it has. */
export const snapshotReadBytesPerMs = 10_000;
/** Those that are no older than that stay, too, up to so many bytes, and this share of what blobs may have. */
export const youngSnapshotsBytesMax: number = 32 * MiB;
export const youngSnapshotsShare: number = 1 / 8;

/** Ledger states, for links that were made so many snapshots ago. Of a run of 64 members each has some 50 KB. */
export const statesKept = 64;

/** Unfinished downloads that are kept: that of the newest snapshot, and of the one before. */
export const downloadsKept = 2;

/** Public keys kept ready for `verifySignature`: a roster of 64 and its guests, some 2 KB each. */
export const publicKeysMax = 1_024;

/** A file in PEM with an Ed25519 key has 119 bytes. */
export const keyFileBytesMax = 1_024;

/** The folder's mark: 32 hex digits. */
export const markBytesMax = 64;

/** A reader (`murmur status`) holds SQLite's lock for milliseconds. */
export const busyTimeoutMs: number = 5 * second;

/** Two processes that look at the lock file at the same instant wait for each other, not for the holder's life. */
export const lockTimeoutMs = 200;
/** The holder of a short lock flushes one small file, which can take seconds on a busy disk. */
export const shortLockTimeoutMs = 10_000;

/** The write-ahead log is folded into the ledger after this many pages of 4 KiB (SQLite's own default). */
export const checkpointPages = 1_000;

/** What stays of the write-ahead log's file after a checkpoint that a slow reader delayed. */
export const walBytesKept: number = 16 * MiB;

/** Up to this size the ledger's pages are all checked when it is opened (about 0.2 s per 100 MB). */
export const checkedBytesMax: number = 256 * MiB;

/** Between two slices of this many bytes the event loop gets its turn (hashing: about 3 ms). */
export const hashSliceBytes: number = 4 * MiB;
/** A file is hashed in reads of two chunks: all deltas of a block are checked at the same time. */
export const hashReadBytes: number = 512 * KiB;

/**
 * What left with data in it has a line of its own: so many of them, some 22 MB. A peer with a round every 30 s has them
 * for a month.
 */
export const sentLinesKept = 200_000;
/** Lines that go into sums at once, in about 50 ms. */
export const sentFoldedAtOnce = 500;
/** Sums are by the hour for so long, then by the day. */
export const sentHoursKeptMs: number = 31 * 24 * hour;
/** Things on their way of which it is known what they cost of the privacy budget. */
export const spentKnownMax = 256;
/** Peers that are named as readers of one thing, and in all; with more of them it counts as sent to everybody. */
export const readersNamedMax = 256;
export const readersKnownMax = 10_000;

/** Ledger entries read at once: some 0.5 MB. */
export const entriesPerPage = 256;

/** A blob up to this size is read synchronously: four trips through the thread pool cost more than the read. */
export const syncReadBytesMax: number = 16 * KiB;
