import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hour, type PeerId, peerIdOf, sha256 } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { linkAddresses } from '../../src/connecting/link-addresses.ts';
import { saveAddresses } from '../../src/connecting/saved-addresses.ts';

const peers = Array.from({ length: 9 }, (_, index) => peerIdOf(sha256(Uint8Array.of(index))));
const [self = '' as PeerId] = peers;
const at = (host: string, peer = 0): string => `/ip4/${host}/tcp/4150/p2p/${peers[peer]}`;

type Settings = Pick<Store, 'getSetting' | 'putSetting' | 'identity'>;

function settings(): Settings {
  const kept = new Map<string, Uint8Array>();
  return {
    identity: { peer: self } as Store['identity'],
    getSetting: (key) => kept.get(key),
    putSetting: (key, value) => void kept.set(key, value),
  };
}

interface Addresses {
  readonly own?: readonly string[];
  readonly announced?: readonly string[];
  readonly known?: readonly string[];
  readonly connected?: readonly PeerId[];
}

function folder(...saves: readonly Addresses[]): Settings {
  const store = settings();
  for (const save of saves)
    saveAddresses(store, { own: [], announced: [], known: [], connected: [], ...save });
  return store;
}

test('linkAddresses names public addresses only where there are any', () => {
  const own = [at('127.0.0.1'), at('192.168.1.5'), at('45.33.1.1')];
  const known = [at('10.0.0.2', 1), at('45.33.1.2', 1), at('10.0.0.3', 2)];
  const store = folder({ own, known });
  assert.deepEqual(linkAddresses(store), {
    addresses: [at('45.33.1.1'), at('45.33.1.2', 1)],
    reach: 'public',
  });
  assert.deepEqual(linkAddresses(store, { lan: true }).addresses, [
    ...[at('192.168.1.5'), at('45.33.1.1')],
    ...[at('10.0.0.3', 2), at('10.0.0.2', 1)],
  ]);
});

test('linkAddresses begins with others where this peer cannot be reached', () => {
  const store = folder({ own: [at('192.168.1.5')], known: [at('45.33.1.2', 1)] });
  assert.deepEqual(linkAddresses(store).addresses, [at('45.33.1.2', 1)]);
});

test('linkAddresses passes on the addresses of the link that a newcomer joined by', () => {
  const store = folder({ own: [at('192.168.1.5')] });
  const config = { bootstrap: [at('45.33.1.2', 1), '/ip4/45.33.1.3/tcp/4150'] };
  store.putSetting('peer-config', new TextEncoder().encode(JSON.stringify(config)));
  assert.deepEqual(linkAddresses(store).addresses, [at('45.33.1.2', 1)]);
});

test('linkAddresses prefers others to a public address by which nobody got through', () => {
  const own = [at('45.33.1.1')];
  const hide = (store: Settings, outcome = 'silent'): Settings => {
    const tried = [
      { address: '/ip4/45.33.1.1/tcp/4150', outcome: 'silent' },
      { address: at('45.33.1.1'), outcome },
    ];
    const status = { timeMs: 0, status: { surroundings: { reachable: false, tried } } };
    store.putSetting('status', new TextEncoder().encode(JSON.stringify(status)));
    return store;
  };
  const known = [at('45.33.1.2', 1)];
  assert.deepEqual(linkAddresses(hide(folder({ own, known }))).addresses, known);
  assert.deepEqual(linkAddresses(hide(folder({ own, known }), 'connected')).addresses, [...own, ...known]);
  assert.deepEqual(linkAddresses(hide(folder({ own }))), { addresses: own, reach: 'local' });
  assert.deepEqual(linkAddresses(hide(folder({ own, announced: own, known }))).addresses, [...own, ...known]);
});

test('linkAddresses falls back to the local network, then to this machine', () => {
  const own = [at('127.0.0.1'), at('192.168.1.5')];
  assert.deepEqual(linkAddresses(folder({ own })), { addresses: [at('192.168.1.5')], reach: 'local' });
  assert.deepEqual(linkAddresses(folder({ own: [at('127.0.0.1')] })).reach, 'loopback');
  assert.deepEqual(linkAddresses(folder()), { addresses: [], reach: undefined });
});

test('linkAddresses counts what the owner announces as public, with or without the peer’s id', () => {
  for (const given of ['/ip4/10.8.0.1/tcp/4150', at('10.8.0.1')]) {
    const store = folder({ own: [at('192.168.1.5'), at('10.8.0.1')], announced: [given] });
    assert.deepEqual(linkAddresses(store), { addresses: [at('10.8.0.1')], reach: 'public' });
  }
});

test('linkAddresses names nobody who only looked in, and follows who does only to public addresses', () => {
  const [, member, guest] = peers;
  const linkOf = (isConnected: boolean, host: string): readonly string[] => {
    const known = [at('127.0.0.1', 1), at(host, 2)];
    const store = folder({ own: [at('127.0.0.1')], known });
    const met = [{ peer: guest, isConnected, sinceMs: 0 }];
    const saved = { timeMs: 0, status: {}, roster: [self, member], met };
    store.putSetting('status', new TextEncoder().encode(JSON.stringify(saved)));
    return linkAddresses(store).addresses;
  };
  const here = [at('127.0.0.1'), at('127.0.0.1', 1)];
  assert.deepEqual(linkOf(true, '192.168.1.5'), here);
  assert.deepEqual(linkOf(false, '45.33.1.2'), here);
  assert.deepEqual(linkOf(true, '45.33.1.2'), [at('45.33.1.2', 2)]);
});

test('linkAddresses names few peers, those that were connected last, and the direct way to each', (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 1_000_000_000_000 });
  const known = peers.slice(1).map((_, index) => at(`45.33.1.${index + 1}`, index + 1));
  const relayed = `${at('45.33.1.9', 8)}/p2p-circuit/p2p/${peers[1]}`;
  const store = folder({ known: [relayed, ...known], connected: [peers[1] as PeerId, peers[2] as PeerId] });
  t.mock.timers.tick(8 * 24 * hour);
  saveAddresses(store, { own: [at('45.33.1.100')], announced: [], known, connected: peers.slice(2, 4) });
  assert.deepEqual(linkAddresses(store).addresses, [
    at('45.33.1.100'),
    ...[at('45.33.1.3', 3), at('45.33.1.2', 2)],
  ]);
  const all = folder({ known: [relayed, ...known], connected: peers.slice(1) });
  assert.deepEqual(linkAddresses(all).addresses.length, 5);
  assert.deepEqual(linkAddresses(folder({ known: [relayed, at('45.33.1.1', 1)] })).addresses, [
    at('45.33.1.1', 1),
  ]);
});

test("linkAddresses keeps another peer's WebSocket address, after its TCP address", () => {
  const webSocket = `/dns/hub.example.org/tcp/443/tls/ws/p2p/${peers[1]}`;
  const tcp = at('45.33.1.2', 1);
  for (const known of [
    [webSocket, tcp],
    [tcp, at('45.33.1.3', 1), webSocket],
  ])
    assert.deepEqual(linkAddresses(folder({ known })).addresses, [tcp, webSocket]);
});
