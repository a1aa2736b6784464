import type { Rates } from '@murmuration/network';
import { poolBandwidthShare, poolBytesMax } from './defaults.ts';
import type { PoolInit } from './ports.ts';

/** The places that a host's memory and bandwidth limits allow, if no volunteer passes a block on. */
export function placesWithin({ delta, pools }: PoolInit['run'], members: number, rates: Rates): number {
  const deltasAt = (bytesPerSecond = Number.POSITIVE_INFINITY): number =>
    (poolBandwidthShare * bytesPerSecond * pools.roundMs) / 1_000 / delta.blobBytesMax;
  return Math.floor(
    Math.min(
      poolBytesMax / delta.blobBytesMax,
      deltasAt(rates.upBytesPerSecond) / members,
      deltasAt(rates.downBytesPerSecond),
    ),
  );
}
