/** Real peers on loopback for the tests of this package: blobs in memory, a recorded ledger, recorded messages. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Connection, Stream } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import {
  type Cid,
  cidOf,
  hour,
  minute,
  type PeerId,
  type Release,
  second,
  thisRelease,
} from '@murmuration/base';
import {
  createNetwork,
  type DialReport,
  defaultLimits,
  NetworkError,
  type NetworkErrorCode,
  type NetworkInit,
  type Outgoing,
  type RunningCopy,
  type Verdict,
} from '@murmuration/network';
import { until } from '../../../test/until.ts';
import { OwnAddresses } from '../src/addresses/own-addresses.ts';
import { topicOf } from '../src/node/gossip-options.ts';
import { type Node, type NodeInit, startNode } from '../src/node/node.ts';
import { nodeKey } from '../src/node/node-key.ts';
import { newStart } from '../src/node/node-start.ts';
import { TrafficMeter } from '../src/node/traffic.ts';
import type { PoolNetwork, PoolNetworkInit } from '../src/pool/pool-network.ts';
import { BlobMemory } from './blob-memory.ts';

export { until };

export const runId: Cid = cidOf(Uint8Array.of(1, 2, 3), 'dag-cbor');
export const loopback = '/ip4/127.0.0.1/tcp/0';

/** Impatient versions of the limits, so that a test of a time-out takes little time. */
export const impatient = { stallMs: 1 * second, redialFirstMs: 100, redialLongestMs: 500 };

/** So patient that whoever waits for a source's silence to end the transfer hangs. */
export const patient = { stallMs: hour };
/** Ends a test that hangs. */
export const bounded = { timeout: 2 * minute };

/** Matches a `NetworkError` of this code. */
export const networkError =
  (code: NetworkErrorCode) =>
  (error: unknown): boolean => {
    assert.ok(error instanceof NetworkError, String(error));
    assert.equal(error.code, code, error.message);
    return true;
  };

export interface TestPeer {
  readonly network: PoolNetwork;
  readonly members: Set<PeerId>;
  readonly blobs: BlobMemory;
  readonly messages: { readonly from: PeerId; readonly bytes: Uint8Array }[];
  readonly events: string[];
  /** What it has sent, libp2p's own messages apart. */
  readonly sent: Outgoing[];
  /** What came of dialling bootstrap addresses. */
  readonly dials: DialReport[];
  readonly releases: Map<PeerId, Release>;
  /** Other nodes with the same key. */
  readonly copies: RunningCopy[];
  readonly ledger: Uint8Array[];
  readonly states: Map<number, Uint8Array>;
  /** Entries of recoveries, from height 1 on. */
  readonly recoveries: Map<Cid, readonly Uint8Array[]>;
  /** How this peer judges messages from now on. */
  judge: (from: PeerId, bytes: Uint8Array) => Verdict | Promise<Verdict>;
}

export const seedOf = (number: number): Uint8Array =>
  new Uint8Array(32).fill(number & 255).fill(number >> 8, 16);

/** Starts a peer that stops with the test. */
export async function startPeer(
  t: TestContext,
  number: number,
  init: Partial<PoolNetworkInit> = {},
  admits: (peer: PeerId) => boolean = () => true,
): Promise<TestPeer> {
  const peer = {
    blobs: new BlobMemory(),
    members: new Set(),
    messages: [],
    events: [],
    sent: [],
    dials: [],
    releases: new Map(),
    copies: [],
    ledger: [],
    states: new Map(),
    recoveries: new Map(),
    judge: () => 'accept',
  } as Omit<TestPeer, 'network'>;
  const network = await createNetwork(
    { runId, seed: seedOf(number), listen: [loopback], bootstrap: [], mdns: false, ...init },
    {
      blobs: peer.blobs,
      ledger: {
        entries(from, countMax, _bytesMax, opening) {
          const entries = opening ? [new Uint8Array(), ...(peer.recoveries.get(opening) ?? [])] : peer.ledger;
          return entries
            .slice(from, from + countMax)
            .map((bytes, index) => ({ height: from + index, bytes }));
        },
        state: (height) => peer.states.get(height),
      },
      onMessage: (from, bytes) => {
        peer.messages.push({ from, bytes });
        return peer.judge(from, bytes);
      },
      admits,
      isMember: (other) => peer.members.has(other),
      onDial: (report) => peer.dials.push(report),
      onConnect: (other) => peer.events.push(`+${other}`),
      onDisconnect: (other) => peer.events.push(`-${other}`),
      onCopy: (copy) => peer.copies.push(copy),
      onRelease: (other, release) => peer.releases.set(other, release),
      onSend: (message) => peer.sent.push(message),
    },
  );
  t.after(() => network.stop());
  return Object.assign(peer, { network: network as PoolNetwork });
}

export interface Rogue {
  readonly node: Node;
  readonly peer: PeerId;
}

/** A bare node that speaks the run's gossip, and on other protocols says whatever the test wants. */
export async function startRogue(
  t: TestContext,
  number: number,
  bootstrap: readonly string[],
  answer: { readonly [protocol: string]: (stream: Stream, connection: Connection) => void } = {},
  init: Partial<NodeInit> = {},
): Promise<Rogue> {
  const node = await startNode({
    runId,
    key: await nodeKey(seedOf(number)),
    start: newStart(Date.now()),
    release: thisRelease,
    listen: [loopback],
    own: new OwnAddresses({ announce: [], isOnInternet: () => false }),
    mdns: false,
    topic: topicOf(runId),
    limits: defaultLimits,
    meter: new TrafficMeter(),
    gater: {},
    admitsGossip: () => Promise.resolve(true),
    onLanPeer: () => undefined,
    ...init,
  });
  t.after(async () => {
    for (const connection of node.getConnections()) connection.abort(new Error('the test is over'));
    await node.stop();
  });
  node.services.gossip.subscribe(topicOf(runId));
  for (const [protocol, handler] of Object.entries(answer))
    await node.handle(protocol, handler, { maxInboundStreams: 64 });
  for (const address of bootstrap)
    await node.dial(multiaddr(address), { signal: AbortSignal.timeout(minute) });
  return { node, peer: node.peerId.toString() as PeerId };
}

/** A request and its answer, on the connection that carries whatever `from` has sent before. */
export async function roundTrip(from: TestPeer, to: TestPeer): Promise<void> {
  await from.network.fetchEntries(to.network.peer, 0);
}

/** Two or more peers that know each other through the first one. */
export async function startPeers(
  t: TestContext,
  count: number,
  init: Partial<NetworkInit> = {},
): Promise<[TestPeer, ...TestPeer[]]> {
  const first = await startPeer(t, 1, init);
  const others: TestPeer[] = [];
  for (let number = 2; number <= count; number++)
    others.push(await startPeer(t, number, { bootstrap: first.network.addresses(), ...init }));
  const all: [TestPeer, ...TestPeer[]] = [first, ...others];
  await until(`${count} peers are connected`, () =>
    all.every(({ network }) => network.connected().length === count - 1),
  );
  return all;
}
