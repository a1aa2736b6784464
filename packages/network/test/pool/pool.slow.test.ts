import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { hour, KiB, type PeerId } from '@murmuration/base';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { offencesMax, poolRequestsPerSecond } from '../../src/defaults.ts';
import { ByteRate } from '../../src/node/byte-rate.ts';
import { surplusOf } from '../../src/pool/connection-room.ts';
import { createPoolProtocol } from '../../src/pool/pool-exchange.ts';
import type { PoolNetworkInit } from '../../src/pool/pool-network.ts';
import { randomBytes } from '../blob-memory.ts';
import { bounded, networkError, roundTrip, startPeer, type TestPeer, until } from '../peers.ts';

const hello = Uint8Array.of(1);
const bytesMax = 1_024 * KiB;
const roleOf = (isVolunteer: boolean, roundMs = hour) => ({ isVolunteer, roundMs, hasPlace: () => false });

/** It echoes requests. */
async function startHost(t: TestContext, number: number, init: Partial<PoolNetworkInit> = {}) {
  const host = await startPeer(t, number, init);
  const placed = new Set<PeerId>();
  host.network.takePart({ ...roleOf(false), hasPlace: (peer) => placed.has(peer) });
  host.network.servePool(async (_, request) => request);
  return { ...host, placed, id: host.network.peer };
}

async function startVolunteer(t: TestContext, number: number, host: TestPeer, roundMs = hour) {
  const volunteer = await startPeer(t, number, { bootstrap: host.network.addresses(), awaitsRole: true });
  const { network } = volunteer;
  await until('the volunteer is connected', () => network.connected().includes(host.network.peer));
  network.takePart(roleOf(true, roundMs));
  assert.deepEqual(await network.askPool(host.network.peer, hello), hello);
  return { ...volunteer, id: network.peer };
}

/** Returns when blobs come from the neighbor. */
async function follow(volunteer: TestPeer, host: TestPeer, neighbor: TestPeer): Promise<void> {
  const { peer } = neighbor.network;
  await until('the host has its address', () => host.network.addressesOf(peer).length > 0);
  const neighbors = [{ peer, addresses: ['no address', ...host.network.addressesOf(peer)] }];
  volunteer.network.useSources({ host: host.network.peer, neighbors });
  await until('the neighbor is identified', () => volunteer.network.addressesOf(peer).length > 0);
}

test('a volunteer is no peer of the run, until its role changes', bounded, async (t) => {
  const host = await startHost(t, 1);
  const { network, id } = await startVolunteer(t, 2, host);
  await network.publish(hello);
  await network.askPool(host.id, hello);
  assert.deepEqual([host.events, host.messages, host.network.knownAddresses()], [[], [], []]);
  assert.deepEqual(host.network.volunteers(), [id]);
  network.takePart(undefined);
  await until('it is a peer', () => host.network.connected().includes(id));
  network.takePart(roleOf(true));
  await until('it is a volunteer again', () => host.network.volunteers().includes(id));
});

test(
  'askPool refuses long requests, and only malformed ones count against the sender',
  bounded,
  async (t) => {
    const host = await startHost(t, 1);
    const { network } = await startVolunteer(t, 2, host);
    const failAll = async (): Promise<void> => {
      for (let count = 0; count < offencesMax; count++)
        await assert.rejects(network.askPool(host.id, hello), networkError('unavailable'));
    };
    await assert.rejects(network.askPool(host.id, new Uint8Array(16 * KiB + 1)), networkError('too-long'));
    host.network.servePool(() => Promise.reject(new Error('no session')));
    await failAll();
    host.network.servePool(async (_, request) => (request.length > 1 ? request : undefined));
    assert.equal((await network.askPool(host.id, new Uint8Array(16 * KiB))).length, 16 * KiB);
    await failAll();
    await until('the sender is refused', () => host.network.volunteers().length === 0);
  },
);

test('createPoolProtocol limits the requests of each peer', async (t) => {
  const now = t.mock.method(performance, 'now', () => 5_000);
  const { respond } = createPoolProtocol(async () => hello);
  for (let count = 0; count < poolRequestsPerSecond; count++) await respond('a', hello);
  await assert.rejects(respond('a', hello), networkError('unavailable'));
  await respond('b', hello);
  now.mock.mockImplementation(() => 6_000);
  await respond('a', hello);
});

test('a crowded host admits newcomers, and keeps members and placed volunteers', bounded, async (t) => {
  const host = await startHost(t, 1, { limits: { connectionsMax: 2, servedStreamsMax: 1 } });
  const member = await startHost(t, 2, { bootstrap: host.network.addresses() });
  host.members.add(member.id);
  const block = Promise.withResolvers<Uint8Array>();
  host.network.servePool(async (_, request) => (request.length > 1 ? block.promise : request));
  const placed = await startVolunteer(t, 3, host);
  host.placed.add(placed.id);
  const poll = placed.network.askPool(host.id, new Uint8Array(2));
  const queued = await startVolunteer(t, 4, host);
  const newcomer = await startVolunteer(t, 5, host);
  await until('the queued one is disconnected', () =>
    queued.network.connected().every((peer) => peer !== host.id),
  );
  assert.deepEqual(host.network.volunteers(), [placed.id, newcomer.id]);
  for (const { network } of [queued, placed, member]) await network.askPool(host.id, hello);
  await roundTrip(member, host);
  block.resolve(hello);
  assert.deepEqual(await poll, hello);
  assert.deepEqual(host.events, [`+${member.id}`]);
});

test('surplusOf takes second connections, then idle strangers, then the oldest', () => {
  const all = (
    [
      ['m', 'member', true],
      ['old', 'stranger', false],
      ['idle', 'stranger', true],
      ['p', 'placed', true],
      ['p', 'placed', true],
      ['new', 'stranger', false],
    ] as const
  ).map(([peer, rank, isIdle]) => ({ peer, rank, isIdle }));
  assert.deepEqual(
    surplusOf(all, 2).map((each) => all.indexOf(each)),
    [3, 2, 1],
  );
});

test('pull asks nobody but the volunteer', bounded, async (t) => {
  const host = await startHost(t, 1);
  const member = await startHost(t, 2, { bootstrap: host.network.addresses() });
  const volunteer = await startVolunteer(t, 3, host);
  await until('the member is connected', () => host.network.connected().length === 1);
  const bytes = randomBytes(300 * KiB, 'delta');
  const cid = member.blobs.put(bytes);
  await assert.rejects(host.network.pull(volunteer.id, cid, { bytesMax }), networkError('unavailable'));
  volunteer.blobs.put(bytes);
  host.network.limitRates({ downBytesPerSecond: 10_000 * KiB });
  assert.deepEqual(await host.network.pull(volunteer.id, cid, { bytesMax }), bytes);
  assert.deepEqual(member.blobs.asked, []);
});

test('a volunteer waits for its neighbor, but not for one that lies or is gone', bounded, async (t) => {
  const host = await startHost(t, 1);
  const [first, second] = [await startVolunteer(t, 2, host), await startVolunteer(t, 3, host)];
  first.network.useSources({ host: host.id, neighbors: [] });
  await follow(second, host, first);
  const bytes = randomBytes(300 * KiB, 'late');
  const fetched = second.network.fetchBlob(host.blobs.put(bytes), { bytesMax });
  await until('the neighbor is asked', () => first.blobs.asked.length > 0);
  first.blobs.put(bytes);
  assert.deepEqual(await fetched, bytes);
  assert.deepEqual(host.blobs.asked, []);
  const cid = host.blobs.put(hello);
  first.blobs.set(cid, Uint8Array.of(2));
  assert.deepEqual(await second.network.fetchBlob(cid, { bytesMax }), hello);
  await first.network.stop();
  assert.deepEqual(await second.network.fetchBlob(cid, { bytesMax }), hello);
});

test('a silent neighbor is skipped, and volunteers do not lower the measured uplink', bounded, async (t) => {
  const host = await startHost(t, 1);
  const [first, second] = [await startVolunteer(t, 2, host), await startVolunteer(t, 3, host, 400)];
  await follow(second, host, first);
  const bytes = randomBytes(300 * KiB, 'silent');
  first.blobs.put(bytes);
  first.blobs.delayMs = hour;
  const fetch = () => second.network.fetchBlob(host.blobs.put(bytes), { bytesMax });
  const requests = () => second.sent.filter(({ to }) => to === first.id).length;
  const fetched = fetch();
  second.network.takePart(roleOf(true));
  assert.deepEqual(await fetched, bytes);
  const before = requests();
  assert.deepEqual(await fetch(), bytes);
  assert.equal(requests(), before);
  await roundTrip(second, host);
  assert.deepEqual(host.network.uplink(), { bytesPerSecond: undefined, servedBytes: 0 });
});

test('ByteRate serves spare turns last, and in order', async () => {
  const rate = new ByteRate();
  const { signal } = new AbortController();
  const order: string[] = [];
  rate.limit(1_000);
  rate.spend(20);
  for (const name of ['first', 'second']) void rate.spare(signal).then(() => order.push(name));
  void rate.ready(signal).then(() => order.push('member'));
  await until('all are served', () => order.length === 3);
  assert.deepEqual(order, ['member', 'first', 'second']);
});

virtualTest(
  'a volunteer closes an idle connection, keeps a long poll, and dials the member again',
  async (t) => {
    const founder = await startHost(t, 1);
    const host = await startHost(t, 2, { bootstrap: founder.network.addresses() });
    await until('the members are connected', () => founder.network.connected().length === 1);
    const { network } = await startVolunteer(t, 3, founder);
    await network.askPool(host.id, hello);
    const block = Promise.withResolvers<Uint8Array>();
    host.network.servePool(() => block.promise);
    const poll = network.askPool(host.id, hello);
    await until('the idle connection is closed', () => founder.network.volunteers().length === 0);
    block.resolve(hello);
    assert.deepEqual(await poll, hello);
    assert.deepEqual(network.connected(), [host.id]);
    await host.network.stop();
    await network.fetchEntries(founder.id, 0);
    assert.deepEqual(await network.askPool(founder.id, hello), hello);
  },
);
