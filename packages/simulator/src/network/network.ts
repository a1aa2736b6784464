/**
 * The network between the peers: how long a message takes, whether it is lost, doubled or overtaken, and how gossip
 * spreads: from each to all at once, or from neighbour to neighbour, each of which passes on what its replica accepted
 * and nothing twice. A real mesh also tells from time to time what it has, and is asked for what others lack; here a
 * lost message is lost on that way.
 */
import type { PeerId, Random } from '@murmuration/base';
import type { Judge } from '../judge/judge.ts';
import type { SimPeer } from '../peers/peer.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { drawMs } from '../time/distribution.ts';
import type { World } from '../time/world.ts';
import { createLinks } from './links.ts';
import { announcedBytes, announcementBytes, createMesh, type Envelope } from './mesh.ts';
import type { Traffic } from './traffic.ts';

export interface Network {
  publish(from: SimPeer, bytes: Uint8Array): void;
  /** To these peers only, as if it had been published. */
  send(from: SimPeer, to: readonly PeerId[], bytes: Uint8Array): void;
  /** The running peer of this name that `from` can talk to now. */
  reach(from: SimPeer, to: PeerId): SimPeer | undefined;
  /** Who asks for a peer of this name gets to another one: a free identity has no process of its own. */
  answerFor(id: PeerId, peer: SimPeer): void;
  /** One way between two peers, or from a peer into nowhere. */
  delay(from: SimPeer, to?: SimPeer): number;
  /** Counts bytes that leave a peer for another, and how long they wait for its uplink. */
  transfer(from: SimPeer, to: SimPeer, bytes: number): number;
  /** The peer is reachable (again): all that it is connected to hear of it. */
  join(peer: SimPeer): void;
  leave(peer: SimPeer): void;
}

interface NetworkParts {
  readonly world: World;
  readonly random: Random;
  readonly judge: Judge;
  readonly traffic: Traffic;
  /** Everybody so far; grows with churn. */
  readonly peers: readonly SimPeer[];
}

/** A message that is overtaken comes so much later. */
const overtakenMs = [200, 3_000] as const;

/** Connections to members that a peer of a mesh keeps beside its neighbours. */
const membersConnected = 4;

const envelopeOf = (origin: SimPeer, bytes: Uint8Array, now: number): Envelope => ({
  origin,
  bytes,
  heardMs: new Map(origin.life && [[origin.life, now]]),
});

export function createNetwork(scenario: Scenario, parts: NetworkParts): Network {
  const { world, random, judge, traffic, peers } = parts;
  const { canSend, connects, namesakes, answerFor } = createLinks(scenario, world, peers);
  const mesh =
    scenario.gossip === 'full'
      ? undefined
      : createMesh(scenario.gossip.degree, random, peers, (a, b) => b.life !== undefined && connects(a, b));
  const uplinkFreeMs = new Map<SimPeer, number>();
  const delay = (from: SimPeer, to?: SimPeer): number =>
    drawMs(scenario.latency, random) + (from.traits.slowMs ?? 0) + (to?.traits.slowMs ?? 0);
  const chance = (probability: number): boolean => probability > 0 && random.unit() < probability;

  /** Whether a neighbour has said, and it was heard in time, that it has a long message. */
  const isUnwanted = ({ bytes, heardMs }: Envelope, from: SimPeer, to: SimPeer): boolean => {
    const since = bytes.length >= announcedBytes && to.life ? heardMs.get(to.life) : undefined;
    return since !== undefined && since + delay(to, from) <= world.now;
  };
  const passOn = (envelope: Envelope, by: SimPeer, next: readonly SimPeer[]): void => {
    for (const to of next) if (!isUnwanted(envelope, by, to)) carry(envelope, by, to);
  };
  const arrive = (envelope: Envelope, from: SimPeer, to: SimPeer): void => {
    if (!to.life || world.now < to.aloneUntilMs) return;
    traffic.received(to, envelope.bytes.length);
    if (mesh && envelope.heardMs.has(to.life)) return;
    if (mesh) envelope.heardMs.set(to.life, world.now);
    const next = (mesh?.neighboursOf(to) ?? []).filter((peer) => peer !== from);
    if (envelope.bytes.length >= announcedBytes) traffic.of(to).bytesSent += next.length * announcementBytes;
    to.life.handle({ kind: 'message', from: from.id, bytes: envelope.bytes }, (verdict) => {
      judge.heard(to, envelope.origin, envelope.bytes, verdict);
      if (verdict === 'accept') passOn(envelope, to, next);
    });
  };
  /** One copy. */
  const carry = (envelope: Envelope, from: SimPeer, to: SimPeer): void => {
    // Volunteers stay outside gossip.
    if (to.role === 'observer') return;
    traffic.sent(from, envelope.bytes);
    if (!canSend(from, to)) return;
    if (chance(scenario.loss) || chance(from.traits.loss ?? 0) || chance(to.traits.loss ?? 0)) return;
    const copies = chance(scenario.duplication) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      const overtaken = chance(scenario.reordering) ? drawMs(overtakenMs, random) : 0;
      world.after(delay(from, to) + overtaken, () => arrive(envelope, from, to));
    }
  };

  return {
    delay,
    answerFor,
    publish(from, bytes) {
      const envelope = envelopeOf(from, bytes, world.now);
      const to = mesh?.neighboursOf(from) ?? peers.filter((peer) => peer !== from && peer.life);
      for (const peer of to) carry(envelope, from, peer);
    },
    send(from, to, bytes) {
      const envelope = envelopeOf(from, bytes, world.now);
      for (const id of to) for (const peer of namesakes(id)) if (peer !== from) carry(envelope, from, peer);
    },
    reach: (from, to) =>
      from.id === to ? from : namesakes(to).find((peer) => peer.life && connects(from, peer)),
    transfer(from, to, bytes) {
      traffic.served(from, to, bytes);
      const rate = from.traits.uplinkBytesPerSecond;
      if (rate === undefined) return 0;
      const startMs = Math.max(world.now, uplinkFreeMs.get(from) ?? 0);
      const endMs = startMs + (1_000 * bytes) / rate;
      uplinkFreeMs.set(from, endMs);
      return endMs - world.now;
    },
    join(peer) {
      if (!peer.life) return;
      const members = peers.filter(({ index }) => index < scenario.members);
      const some = Array.from(
        { length: Math.min(membersConnected, members.length) },
        () => members.splice(random.below(members.length), 1)[0] as SimPeer,
      );
      const others = mesh ? new Set([...mesh.neighboursOf(peer), ...some]) : peers;
      for (const other of [...others]) {
        if (other === peer || !other.life || !connects(peer, other)) continue;
        peer.handle({ kind: 'connected', peer: other.id });
        other.handle({ kind: 'connected', peer: peer.id });
      }
    },
    leave(peer) {
      mesh?.forget(peer);
      for (const other of peers) if (other.life) other.handle({ kind: 'disconnected', peer: peer.id });
    },
  };
}
