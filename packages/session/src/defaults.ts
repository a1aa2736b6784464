import { MiB, minute, second } from '@murmuration/base';
import type { FetchPriority } from '@murmuration/protocol';

/** One blob that nobody serves is asked for again after this long, growing to the maximum. */
export const fetchRetryMs: number = 100;
export const fetchRetryMaxMs: number = 3 * second;
/**
 * A delta or list that nobody had when it was asked for so many times, within some twelve seconds, is given up: of an old
 * block it may be gone for good, and then the replica takes a state instead.
 */
export const fetchAsksMax = 8;
/** A blob that no peer has served after this long is given up; the replica asks again if it still wants it. */
export const fetchGiveUpMs: Readonly<Record<FetchPriority, number>> = {
  first: 2 * minute,
  // 1 MB at 0.3 Mbit/s.
  guest: 30 * second,
  // 1 MB at 0.4 Mbit/s; the contribution may come again in the next round.
  stranger: 20 * second,
};
/** That time begins anew whenever so many more bytes have arrived: a large delta takes as long as it needs. */
export const fetchProgressBytes: number = 1 * MiB;
/** Fetches under way at once: bounds memory to this many chunks, and their request windows. Half of them only for what goes first. */
export const fetchesMax = 32;
export const fetchPlaces: Readonly<Record<FetchPriority, number>> = {
  first: fetchesMax,
  guest: 12,
  stranger: 4,
};
/** Strangers' fetches beside one that goes first: they may take that much of the line from it. */
export const busyStrangersMax = 1;
/** Fetches that wait for a place. */
export const fetchesWaitingMax = 1_024;
/** An execution waits so long for deltas that have vanished from the disk; then the replica decides anew. */
export const executeLoadMaxMs: number = 30 * second;
/** The engine's changes wait so long for a delta that has vanished from the disk; then a snapshot takes their place. */
export const applyLoadMaxMs: number = 2 * minute;
/** Both waits are for so many bytes of deltas, and grow with more: 9 Mbit/s for an execution. */
export const loadedBytesPerWait: number = 32 * MiB;
/** A delta's file can be pruned between its check and the engine's turn; it is then loaded once more. */
export const deltaLoadsMax = 2;
/** How often a download tells how far it is. */
export const progressEveryMs: number = 1 * second;
/** Its rate is the mean over this time. */
export const rateWindowMs: number = 10 * second;
/** Ledger entries asked for in one request. */
export const syncEntriesMax = 256;
/**
 * How often a peer that hears no gossip asks for new blocks: the entry of one has some 2 KB, its gossip three times
 * that.
 */
export const followMs: number = 0.1 * second;
/** A newcomer's moments settle during this many rounds' worth of inner steps before its first contribution. */
export const newcomerWarmupRounds = 2;
/** Orders to train that the engine holds at once: the second begins without waiting for word that the first is done. */
export const trainCallsMax = 2;
/** An engine whose steps are not finite even at the certified parameters rests so long before it tries again. */
export const stuckRestMs: number = 10 * second;
/** A delta is requested again so long after another program held one of the engine's files. */
export const heldRetryMs: number = second / 2;
/**
 * Inner steps of one order while a delta is being certified: each answer costs time, and tells when the next is due.
 */
export const engineStepsPerOrder = 2;
/** The same as a share of a round, for a trainer: with each order it takes all parameters and gives them back. */
export const trainerOrderShare = 0.5;
/** A delta has this share of a round's training to go up the line; the rest is for votes, and for what others say. */
export const uplinkShare = 0.5;
/** Shorter rounds wait for answers rather than for bytes: fewer values would not end them sooner. */
export const shortRoundMs: number = 1 * second;
/** k rises when it may be so many times as large: estimates of a line differ by less from round to round. */
export const densityRise = 1.5;
/** Values of deltas that one core decodes and aggregates per second (AMD EPYC, AVX2). */
export const decodedValuesPerSecond = 20e6;
/** A round's deltas may take this share of its training time to decode. */
export const decodingShare = 0.1;
/** Decoding never lowers k below this: then selecting and hashing take longer, whatever k is. */
export const decodingKMin = 64;
/** Events waiting for the replica; gossip beyond that is ignored. */
export const eventsMax = 4_096;
/** A guest pauses when so many deltas in a row have expired, over at least this time: more than an outage costs. */
export const backoffExpiries = 8;
export const backoffMinMs: number = 2 * minute;
/** A try lasts about five rounds: a sixth of the time with rounds of five minutes. */
export const backoffMaxMs: number = 120 * minute;
/** A pause ends early when a full block is followed by so many with room; fewer may only lack a late delta. */
export const backoffRoomBlocks = 4;
