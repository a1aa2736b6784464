import { KiB, MiB, minute, second } from '@murmuration/base';

export interface TrainerLimits {
  /** From the start to `ready`: programs load the model, and compile it. */
  readonly startMs: number;
  /** After so long, and whenever that has doubled, it is told that the program is not ready, or says nothing. */
  readonly patientMs: number;
  /** An order's answer may come so much later than it should: the step under way, and what is written. */
  readonly lateMs: number;
  /** After `close` the program has so long to exit, and again while it writes to its folder. */
  readonly closeMs: number;
}

export const trainerLimits: TrainerLimits = {
  startMs: 30 * minute,
  patientMs: 20 * second,
  lateMs: 2 * minute,
  closeMs: 30 * second,
};

/**
 * Added to the deadline of each answer, for moving parameters and second moments between nodes: 8 bytes at 100 MB/s. A relay
 * at 1 GB/s then also has the time to read them, and to save its optimizer first.
 */
export const transferMsPerParameter: number = 8 / 100_000;

/** A `clip` order has no deadline as a whole, but each sign of life has: a micro-batch on a CPU can take minutes. */
export const clipSilenceSeconds = 600;

/** A program may hang that is silent so many times as long as it ever was. */
export const silenceTimes = 3;

/** How often the folder of a program that closes is looked at. */
export const savingPollMs: number = 1 * second;

/** What it has written may still have to reach a slow disk: 20 MB/s. */
export const flushedBytesPerMs = 20_000;

/** A program that ends closes its connection a little earlier. */
export const hungUpMs: number = 10 * second;

/** From a request to end by SIGTERM to SIGKILL: torchrun ends the ranks that it has started. */
export const endMs: number = 5 * second;

/** How often it is looked whether processes that were told to end are gone. */
export const goneEveryMs = 50;

/** What a program wrote right before its end comes in within this time. */
export const lastWordsMs = 500;

/** A line of a trainer has a few hundred characters. */
export const lineLengthMax: number = 64 * KiB;

/** Of what a program writes, so much is kept: in two files, of which the older one goes. */
export const logBytesMax: number = 16 * MiB;

/** The last lines of it are looked through for the one that explains an end. A C++ stack trace of each rank may follow it. */
export const tailBytes: number = 64 * KiB;

/** Longer names and explanations are cut. An error of NCCL with its remedy has about 500 characters. */
export const wordsMax = 600;

/** A socket's path may be so long on all systems: 104 bytes on macOS, its end included. */
export const socketPathMax = 103;

/** Python loads PyTorch in seconds, from a network drive perhaps in half a minute. */
export const lookTimeoutMs: number = 1 * minute;

/** PyTorch is worth a word where it multiplies matrices so many times as fast as the device that trains. */
export const fasterMin = 3;

/** Left free in the shared memory for other programs. */
export const memoryLeftShare: number = 1 / 8;

/** For one forward pass, which may have to load all parameters and trace the graph first. */
export const forwardSeconds = 600;

/** A job's heartbeat comes each second. One that seemed silent for so long is not lost: it counts again with its next. */
export const jobSilenceMs: number = 30 * second;

/** A box takes some 40 bytes, and a large mixture of experts has 50,000 tensors. */
export const changeHeaderBytesMax: number = 64 * MiB;

/** A change is read in pieces that stay in the processor's cache. */
export const changePieceValues: number = 2 ** 18;

/**
 * A job has diverged if its change exceeds both `weightsShare` of the weights' norm, and `paceFactor` times the pace of
 * earlier changes. A warm-up triples the pace at most, and the reference follows it by `paceGrowth` a change, so that a
 * gradual blow-up does not raise its own bound. The very first change may be `firstFactor` times the weights.
 */
export const divergence = { weightsShare: 0.25, paceFactor: 20, paceGrowth: 2, firstFactor: 100 } as const;
