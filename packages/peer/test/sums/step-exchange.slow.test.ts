import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { maskedParametersMax, minute, nameBlob, type PeerId, runDigest } from '@murmuration/base';
import { createNetwork, type NetworkInit } from '@murmuration/network';
import { StepSums } from '@murmuration/secure';
import { openStore, type Store, verifySignature } from '@murmuration/store';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { until } from '../../../../test/until.ts';
import { SentNotes } from '../../src/sent/note-sent.ts';
import { exchangeSteps } from '../../src/sums/step-exchange.ts';

const runId = nameBlob(new Uint8Array(1)).cid;
const bounded = { timeout: 2 * minute };

function consortium(t: TestContext, count: number, values: number) {
  const stops: (() => unknown)[] = [];
  t.after(async () => {
    await Promise.all(stops.map((stop) => stop()));
    for (const store of [center, spare, ...stores]) store.close();
  });
  const folder = temporaryFolder(t);
  const [center, spare, ...stores] = Array.from({ length: count + 2 }, (_, at) =>
    openStore({ directory: join(folder, String(at)) }),
  );
  const sites = stores.map(({ identity }) => identity.peer).sort();
  async function start(store: Store, init: Partial<NetworkInit> = {}) {
    const { peer, seed } = store.identity;
    const self = sites.includes(peer) ? store.identity : undefined;
    const steps = new StepSums({ run: runDigest(runId), sites, verify: verifySignature }, values, self);
    const refused = new Set<PeerId>();
    const network = await createNetwork(
      { runId, seed, listen: ['/ip4/127.0.0.1/tcp/0'], bootstrap: [], mdns: false, ...init },
      {
        blobs: store,
        ledger: { entries: () => [], state: () => undefined },
        onMessage: () => 'ignore',
        admits: (other) => !refused.has(other),
        onSend: new SentNotes(store).note,
      },
    );
    stops.push(() => network.stop());
    const open = () => exchangeSteps(steps, network, assert.ifError);
    return { peer, store, steps, network, refused, open };
  }
  /** Sites that do not listen form a star. */
  async function startAll(init: Partial<NetworkInit> = {}) {
    const hub = await start(center);
    const peers = [];
    for (const store of stores)
      peers.push(await start(store, { bootstrap: hub.network.addresses(), ...init }));
    for (const { open } of peers) await open();
    await until('all reach the hub', () => hub.network.connected().length === count);
    await hub.open();
    return { hub, peers };
  }
  async function add(peers: readonly { peer: PeerId; steps: StepSums }[], times: number) {
    await until('all have the newest keys', () =>
      peers.every((site) => peers.every((other) => isCurrent(other, site))),
    );
    await Promise.all(
      peers.map(async ({ steps }) => {
        for (let time = 1; time <= times; time++) {
          steps.answer('start', new Int32Array(values).fill(time));
          while (!steps.sum()) await steps.changed();
          assert.equal(steps.sum()?.at(-1), count * time);
        }
      }),
    );
  }
  return { center, spare, stores, start, startAll, add };
}

function isCurrent(follower: { steps: StepSums }, site: { peer: PeerId; steps: StepSums }): boolean {
  const [held, newest] = [follower, site].map(({ steps }) => steps.statementsOf(site.peer).at(-1));
  return held !== undefined && Buffer.compare(held, newest) === 0;
}

const timesSent = ({ store }: { store: Store }, kind: string): number =>
  store.sentSums().find((sum) => sum.kind === kind)?.times ?? 0;

test(
  'exchangeSteps pushes directly in a mesh, and through a neighbor once a link is lost',
  bounded,
  async (t) => {
    const { startAll, add } = consortium(t, 3, 100);
    const { hub, peers } = await startAll();
    const [a, b] = peers;
    await until('all are connected', () => peers.every(({ network }) => network.connected().length === 3));
    await add(peers, 2);
    const counts = () => peers.map((peer) => [timesSent(hub, 'relay'), timesSent(peer, 'relay')]);
    const before = counts();
    await add(peers, 10);
    assert.deepEqual(counts(), before);
    assert.equal(a.store.sent().filter(({ kind, name }) => kind === 'masked' && name).length, 13);
    a.refused.add(b.peer);
    a.network.dropRefused();
    await add(peers, 2);
    assert.notDeepEqual(counts(), before);
    assert.equal(timesSent(hub, 'masked'), 0);
  },
);

test('exchangeSteps continues in a closed star after the hub restarts', bounded, async (t) => {
  const { center, stores, start, add } = consortium(t, 3, 100);
  const secret = new Uint8Array(32);
  const hub = await start(center, { secret });
  const peers = await Promise.all(
    stores.map((store) => start(store, { secret, listen: [], bootstrap: hub.network.addresses() })),
  );
  for (const { open } of [...peers, hub]) await open();
  await add(peers, 2);
  const asked = timesSent(peers[0], 'question');
  await add(peers, 5);
  assert.equal(timesSent(peers[0], 'question'), asked);
  await hub.network.stop();
  const added = add(peers, 2);
  const again = await start(center, { secret });
  for (const { network } of peers) network.dialKnown?.(again.network.addresses());
  await until('all reach the hub', () => again.network.connected().length === 3);
  await again.open();
  await added;
});

for (const [fault, length] of [
  ['an invalid statement', 9],
  ['an oversized frame', 100_000],
] as const)
  test(`exchangeSteps leaves a relay that sends ${fault}`, bounded, async (t) => {
    const { center, spare, stores, start } = consortium(t, 3, 100);
    const [faulty, hub] = await Promise.all([spare, center].map((store) => start(store)));
    const garbage = [new Uint8Array(length)];
    faulty.steps.statementsOf = () => garbage;
    const bootstrap = [faulty, hub].flatMap(({ network }) => network.addresses());
    const [a, b] = await Promise.all(stores.slice(1).map((store) => start(store, { listen: [], bootstrap })));
    const take = t.mock.method(a.steps, 'take');
    for (const { open } of [faulty, a, b]) await open();
    await until('the garbage is sent', () =>
      faulty.store.sent().some(({ kind, to }) => kind === 'relay' && to.includes(a.peer)),
    );
    await hub.open();
    await until('the statement arrives', () => isCurrent(a, b));
    assert.ok(take.mock.calls.every((call) => call.arguments[1].length <= a.steps.bytesMax));
  });

test('exchangeSteps follows a site that returns while its dead connection looks open', async (t) => {
  const { center, stores, start, add } = consortium(t, 3, 100);
  const hub = await start(center);
  const sockets: Socket[] = [];
  const line = createServer((near) => {
    const far = connect(hub.network.port, '127.0.0.1');
    for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined));
    near.pipe(far).pipe(near);
  }).listen(0, '127.0.0.1');
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    line.close();
  });
  await once(line, 'listening');
  const init = { listen: [], bootstrap: [`/ip4/127.0.0.1/tcp/${(line.address() as AddressInfo).port}`] };
  const direct = { listen: [], bootstrap: hub.network.addresses() };
  const peers = await Promise.all(stores.map((store, at) => start(store, at === 0 ? init : direct)));
  for (const { open } of [hub, ...peers]) await open();
  await add(peers, 2);
  for (const socket of sockets) socket.unpipe();
  await peers[0].network.stop();
  assert.ok(hub.network.connected().includes(peers[0].peer));
  peers[0] = await start(stores[0], direct);
  await peers[0].open();
  await add(peers, 2);
});

for (const [count, values] of [
  [20, 5_000],
  [3, maskedParametersMax],
])
  test(`exchangeSteps carries ${values} values of ${count} sites through one hub`, async (t) => {
    const { startAll, add } = consortium(t, count, values);
    await add((await startAll({ listen: [] })).peers, 2);
  });

for (const limit of ['upBytesPerSecond', 'downBytesPerSecond'])
  test(`exchangeSteps obeys ${limit}`, async (t) => {
    const { startAll, add } = consortium(t, 3, 25_000);
    const { peers } = await startAll({ listen: [] });
    await add(peers, 1);
    peers[0].network.limitRates({ [limit]: 100 });
    const added = add(peers, 1);
    const unlimited = consortium(t, 3, 25_000);
    const overtaken = unlimited.add((await unlimited.startAll({ listen: [] })).peers, 3).then(() => true);
    assert.ok(await Promise.race([added, overtaken]));
    peers[0].network.limitRates({});
    await added;
  });
