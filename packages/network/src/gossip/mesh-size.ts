/**
 * How many neighbours this node has in the run's mesh. Every message comes once from each of them, and goes on to all
 * but one. Who can be dialled keeps all who cannot, for these have few others. Who cannot has nobody to pass things on
 * to, so two neighbours are enough for it, and one while its line is full. Who has a slow line takes no more than the
 * line carries beside everything else, for gossip must not keep a delta or a vote from getting through. Who does not
 * vote can do without on such a line: the ledger tells the same in a third of the bytes. But a peer that may
 * be the only path between two others keeps listening, or they would not hear each other.
 */
import {
  gossipLineShare,
  meshDegree,
  meshDegreeHigh,
  meshDegreeHub,
  meshDegreeLeaf,
  meshDegreeLow,
  meshOutbound,
} from '../defaults.ts';
import type { Traffic } from '../node/traffic.ts';

/** What gossipsub calls D, Dlo, Dhi and Dout. */
export interface MeshSize {
  readonly wanted: number;
  readonly min: number;
  readonly max: number;
  readonly outbound: number;
  /** Whether to hear the run's messages at all. */
  readonly isListening: boolean;
}

/** Of a peer that is neither narrow nor needed by others. */
export const usualMesh: MeshSize = {
  wanted: meshDegree,
  min: meshDegreeLow,
  max: meshDegreeHigh,
  outbound: meshOutbound,
  isListening: true,
};
const deaf: MeshSize = { wanted: 0, min: 0, max: 0, outbound: 0, isListening: false };

export interface Line {
  /** As measured by what crossed it lately; absent until something did. */
  readonly downBytesPerSecond: number | undefined;
  readonly upBytesPerSecond: number | undefined;
}

/** Gossip in bytes per second. */
export interface GossipRate {
  readonly received: number;
  readonly sent: number;
}

const isGossip = (protocol: string): boolean => protocol.startsWith('/meshsub/');

/** Rates since the last call. */
export class GossipRateMeter {
  #before = { received: 0, sent: 0, atMs: 0 };

  rate({ byProtocol }: Traffic, nowMs: number): GossipRate {
    const sums = { received: 0, sent: 0, atMs: nowMs };
    for (const [protocol, { received, sent }] of Object.entries(byProtocol))
      if (isGossip(protocol)) {
        sums.received += received;
        sums.sent += sent;
      }
    const seconds = Math.max(0.001, (nowMs - this.#before.atMs) / 1_000);
    const rate = {
      received: (sums.received - this.#before.received) / seconds,
      sent: (sums.sent - this.#before.sent) / seconds,
    };
    this.#before = sums;
    return rate;
  }
}

/** Neighbours that a line can carry, if each costs as much as those that we have. */
const affordable = (lineRate: number | undefined, gossipRate: number, neighbours: number): number =>
  lineRate === undefined || gossipRate <= 0
    ? Number.POSITIVE_INFINITY
    : (gossipLineShare * lineRate * Math.max(1, neighbours)) / gossipRate;

export interface Neighbourhood {
  /** Connected peers of the run, and those of them that nobody can dial. */
  readonly connected: number;
  readonly dependent: number;
  /** Neighbours at the moment. */
  readonly neighbours: number;
  /** Whether nobody on the internet can dial us, and whether answers then take long, as when the line is full. */
  readonly isLeaf: boolean;
  readonly isCongested: boolean;
  readonly canFollowLedger: boolean;
  readonly line: Line;
  readonly gossip: GossipRate;
}

export function meshSize(
  { connected, dependent, neighbours, isLeaf, isCongested, canFollowLedger, line, gossip }: Neighbourhood,
  before: MeshSize = usualMesh,
): MeshSize {
  const isBridge = !isLeaf && dependent > 0 && connected > 1;
  const mayBeDeaf = canFollowLedger && !isBridge;
  if (mayBeDeaf && before.isListening === false) return before;
  const carried = Math.min(
    affordable(line.downBytesPerSecond, gossip.received, neighbours),
    affordable(line.upBytesPerSecond, gossip.sent, neighbours),
  );
  if (isLeaf && carried >= meshDegreeLeaf) return narrow(isCongested ? 1 : meshDegreeLeaf);
  if (carried >= meshDegree)
    return { ...usualMesh, max: Math.min(meshDegreeHub, meshDegreeHigh + dependent) };
  if (mayBeDeaf && carried < meshOutbound) return deaf;
  // Authors send to all whom they know where they are few: a neighbour would send the same again.
  const least = connected <= meshDegree ? 0 : 1;
  return narrow(Math.max(least, Math.floor(carried)));
}

const narrow = (wanted: number): MeshSize => ({
  wanted,
  min: Math.min(wanted, meshDegreeLow),
  max: wanted,
  outbound: 0,
  isListening: true,
});
