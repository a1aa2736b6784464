import {
  blobBytesMin,
  defaults,
  deltasKeptMin,
  diskLowShare,
  diskReserveBytes,
  historyShare,
  stateCopies,
  statesOfDeltasKept,
} from '../defaults.ts';

/** What there is on the disk, bytes. */
export interface DiskUse {
  readonly free: number;
  /** What blobs take of the peer's folder, and what all else does. */
  readonly blobs: number;
  readonly others: number;
  /** The part of `others` that is old snapshots. */
  readonly history?: number;
}

/** What the owner and the run say of it. */
export interface DiskWish {
  /** Of the folder; absent: what the disk has. */
  readonly diskBytesMax?: number | undefined;
  readonly blobBytesMax: number;
  /** Bytes of the run's parameters. */
  readonly stateBytes: number;
  /** Of the run's largest delta, and of the weights that it begins with, which are never pruned. */
  readonly deltaBytes?: number | undefined;
  readonly pinnedBytes?: number | undefined;
}

export interface DiskRoom {
  /** How much blobs may take from now on: they go before anything else does. */
  readonly blobBytesMax: number;
  readonly historyBytesMax: number;
  readonly isLow: boolean;
  /** Whether the peer must rest: what it would write next has no place, even without old blobs. */
  readonly isFull: boolean;
  /** Free bytes below which it is full. */
  readonly reserve: number;
}

/** `wasFull`: a peer that rests for want of room begins again only when there is clearly more. */
export function diskRoom(
  { free, blobs, others, history = 0 }: DiskUse,
  {
    diskBytesMax = Number.POSITIVE_INFINITY,
    blobBytesMax,
    stateBytes,
    deltaBytes = 0,
    pinnedBytes = 0,
  }: DiskWish,
  wasFull: boolean,
): DiskRoom {
  const reserve = diskReserveBytes + stateCopies * stateBytes;
  const room = Math.min(diskBytesMax - others, free + blobs - diskLowShare * reserve) - pinnedBytes;
  const isDefault = blobBytesMax === defaults.blobBytesMax;
  const least = Math.max(blobBytesMin, deltasKeptMin * deltaBytes);
  const wanted = isDefault ? Math.max(blobBytesMax, least, statesOfDeltasKept * stateBytes) : blobBytesMax;
  const historyRoom = Math.max(0, historyShare * (room + history - 2 * least));
  const margin = wasFull ? blobBytesMin : 0;
  return {
    // Those of the last minutes stay up to twice as many.
    blobBytesMax: Math.min(wanted, Math.max(least, room / 2)),
    historyBytesMax: isDefault ? historyRoom : Math.min(historyRoom, blobBytesMax),
    isLow: free < diskLowShare * reserve,
    isFull: free < reserve + margin || diskBytesMax < others + blobBytesMin + margin,
    reserve,
  };
}
