/**
 * What others may cost us. Two things are counted: signature checks, in buckets that fill with time; and the bytes of
 * deltas that are asked for, from one final block to the next.
 *
 * A check is charged to whom it proves to come from: an identity pays for what it signed, never for what others claim
 * in its name. So a member cannot be silenced by forgeries; those are rejected, which is between the network and
 * whoever forwarded them. Strangers pay from one purse together, good or bad.
 */

import type { PeerId } from '@murmuration/base';
import { keepAtMost } from '../../collections.ts';
import { bucketsMax, checksOf, deltasPerMemberMax, verifiedMax } from '../../defaults.ts';
import { blockBytesOf, strangerBytesOf } from '../../size-limits.ts';
import type { Machine } from '../machine.ts';
import { classOf } from './lottery.ts';
import { type Bucket, type PeerClass, writable } from './state.ts';

/** Statements that anybody may send. */
export type OpenKind = 'contribution' | 'presence';

function bucketOf(machine: Machine, kind: OpenKind, peer: PeerId): { bucket: Bucket; peerClass: PeerClass } {
  const peerClass = classOf(machine, peer);
  const { burst, perSecond } = checksOf[kind][peerClass];
  const key = peerClass === 'stranger' ? kind : `${kind}/${peer}`;
  const { buckets } = machine.peers.budget;
  const before = buckets.get(key) ?? { left: burst, at: machine.now };
  const filled = before.left + ((machine.now - before.at) * perSecond) / 1_000;
  const bucket = { left: Math.min(burst, filled), at: machine.now };
  buckets.delete(key);
  buckets.set(key, bucket);
  keepAtMost(buckets, bucketsMax);
  return { bucket, peerClass };
}

/** Whether a signature that is said to be this peer's may be checked now. */
export const mayCheck = (machine: Machine, kind: OpenKind, peer: PeerId): boolean =>
  bucketOf(machine, kind, peer).bucket.left >= 1;

/** Counts a signature check, by what came of it. */
export function chargeCheck(machine: Machine, kind: OpenKind, peer: PeerId, isGood: boolean): void {
  const { bucket, peerClass } = bucketOf(machine, kind, peer);
  if (isGood || peerClass === 'stranger') bucket.left -= 1;
}

/** Begins the counting of bytes anew with each final block. Returns whether it did. */
export function openBudget(machine: Machine): boolean {
  const { budget } = writable(machine);
  if (budget.of === machine.chain.settled.block.id) return false;
  budget.of = machine.chain.settled.block.id;
  budget.bytes.member = 0;
  budget.bytes.guest = 0;
  budget.bytes.stranger = 0;
  budget.asked.clear();
  budget.lots.clear();
  return true;
}

/** Whether a delta of this class and length may still be asked for in this round; charges it if so. */
export function chargeDelta(
  { peers: { budget }, rules: { run } }: Machine,
  author: PeerId,
  peerClass: PeerClass,
  blobBytes: number,
): boolean {
  const { bytes, asked } = budget;
  const bytesMax: Readonly<Record<PeerClass, number>> = {
    member: Number.POSITIVE_INFINITY,
    guest: blockBytesOf(run) - strangerBytesOf(run) - bytes.member,
    stranger: strangerBytesOf(run),
  };
  const before = asked.get(author) ?? 0;
  if (before >= (peerClass === 'stranger' ? 1 : deltasPerMemberMax)) return false;
  if (bytes[peerClass] + blobBytes > bytesMax[peerClass]) return false;
  bytes[peerClass] += blobBytes;
  asked.set(author, before + 1);
  return true;
}

/** A signature was found good: it is not checked again. */
export function noteVerified(machine: Machine, key: string): void {
  writable(machine).verified.add(key);
  keepAtMost(writable(machine).verified, verifiedMax);
}
