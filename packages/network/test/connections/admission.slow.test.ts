import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { createNetwork, type DialReport, type Network, type NetworkInit } from '@murmuration/network';
import { impatient, loopback, runId, seedOf, until } from '../peers.ts';

interface Started {
  readonly network: Network;
  readonly dials: DialReport[];
  /** Peers that it has connected to, once for each time. */
  readonly met: PeerId[];
}

async function start(
  t: TestContext,
  number: number,
  admits: (peer: PeerId) => boolean,
  init: Partial<NetworkInit> = {},
): Promise<Started> {
  const dials: DialReport[] = [];
  const met: PeerId[] = [];
  const network = await createNetwork(
    {
      runId,
      seed: seedOf(number),
      listen: [loopback],
      bootstrap: [],
      mdns: false,
      limits: impatient,
      ...init,
    },
    {
      blobs: { openBlob: async () => undefined },
      ledger: { entries: () => [] },
      onMessage: () => 'accept',
      admits,
      onDial: (report) => dials.push(report),
      onConnect: (peer) => met.push(peer),
    },
  );
  t.after(() => network.stop());
  return { network, dials, met };
}

const anybody = (): boolean => true;

/** A peer dials again only after its last dial has failed or its connection was closed. */
async function untilRefused({ network, dials }: Started, address: string): Promise<void> {
  const before = dials.length;
  await until(
    `${address} is dialled twice`,
    () =>
      dials.slice(before).filter((dial) => dial.address === address).length >= 2 ||
      network.connected().length > 0,
  );
}

test('createNetwork connects to nobody that it does not admit, whoever dials', async (t) => {
  const allowed = new Set<PeerId>();
  const strict = await start(t, 1, (peer) => allowed.has(peer));
  const guest = await start(t, 2, anybody, { bootstrap: strict.network.addresses() });
  const dialled = await start(t, 3, anybody);
  const addresses = dialled.network.addresses();
  const nameless = addresses.map((address) => address.replace(/\/p2p\/.*$/, ''));
  const bootstrap = [...addresses, ...nameless];
  const dialler = await start(t, 4, (peer) => allowed.has(peer), { bootstrap });
  await Promise.all([
    ...strict.network.addresses().map((address) => untilRefused(guest, address)),
    ...bootstrap.map((address) => untilRefused(dialler, address)),
  ]);
  for (const { met } of [strict, guest, dialled, dialler]) assert.deepEqual(met, []);
  assert.deepEqual(new Set(dialler.dials.map(({ outcome }) => outcome)), new Set(['not-admitted']));

  allowed.add(guest.network.peer).add(dialled.network.peer);
  await until('who is allowed is connected', () => strict.met.includes(guest.network.peer));
  await until('who is allowed is dialled', () => dialler.met.includes(dialled.network.peer));
});

test('dropRefused disconnects who is admitted no more', async (t) => {
  let isOpen = true;
  const host = await start(t, 1, () => isOpen);
  const [address = ''] = host.network.addresses();
  const guest = await start(t, 2, anybody, { bootstrap: [address] });
  const connections = (): number => host.network.connected().length + guest.network.connected().length;
  await until('they are connected', () => connections() === 2);
  host.network.dropRefused();
  await guest.network.fetchEntries(host.network.peer, 0);
  assert.deepEqual([connections(), host.met], [2, [guest.network.peer]]);
  isOpen = false;
  host.network.dropRefused();
  await until('they are not connected', () => connections() === 0);
  await untilRefused(guest, address);
  assert.deepEqual([connections(), host.met], [0, [guest.network.peer]]);
});
