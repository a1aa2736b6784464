/** On loopback. test/firewall.release.test.ts has real proxies. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { type TestContext, test } from 'node:test';
import { MiB, second } from '@murmuration/base';
import { WebSocket } from 'ws';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { createAuthority, issue } from '../certificates.ts';
import { bounded, roundTrip, startPeer, until } from '../peers.ts';

const listen = ['/ip4/127.0.0.1/tcp/0/ws'];
const secret = new Uint8Array(32).fill(7);

async function portOf(t: TestContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

test('a closed run carries blobs over a WebSocket, and stays closed', bounded, async (t) => {
  const hub = await startPeer(t, 1, { listen, secret });
  const bootstrap = hub.network.addresses();
  const site = await startPeer(t, 2, { listen: [], secret, bootstrap });
  await until('they are connected', () => [hub, site].every(({ network }) => network.connected().length > 0));
  const bytes = new Uint8Array(randomBytes(3 * MiB));
  const cid = site.blobs.put(bytes);
  assert.equal(Buffer.compare(await hub.network.fetchBlob(cid, { bytesMax: bytes.length }), bytes), 0);
  assert.equal(hub.network.surroundings().reachable, true, 'a reverse proxy connects from loopback');

  const stranger = await startPeer(t, 3, { listen: [], bootstrap, limits: { dialTimeoutMs: 1 * second } });
  await until('the stranger has tried', () => stranger.dials.length > 0);
  assert.notEqual(stranger.dials[0]?.outcome, 'connected');
  assert.deepEqual(hub.network.connected(), [site.network.peer]);
});

test('a dial names the certificate or the web server that stopped it', bounded, async (t) => {
  const folder = temporaryFolder(t);
  const tls = issue(folder, 'hub', 'IP:127.0.0.1', createAuthority(folder, 'authority'));
  const hub = await startPeer(t, 1, { listen: ['/ip4/127.0.0.1/tcp/0/tls/ws'], tls });
  const web = createServer((request, response) =>
    response.writeHead(request.url === '/a/b' ? 404 : 500).end(),
  );
  const bootstrap = [
    ...hub.network.addresses(),
    `/ip4/127.0.0.1/tcp/${await portOf(t, web)}/ws/http-path/a%2Fb`,
  ];
  const { network } = await startPeer(t, 2, { listen: [], bootstrap });
  await until('both are dialled', () => network.surroundings().dialled?.length === 2);
  const found = network.surroundings().dialled?.map(({ obstacle, httpStatus }) => [obstacle, httpStatus]);
  assert.deepEqual(found?.sort(), [
    ['certificate-untrusted', undefined],
    ['no-upgrade', 404],
  ]);
});

test('a listener outlives a browser and an oversized message', bounded, async (t) => {
  const hub = await startPeer(t, 1, { listen });
  assert.equal((await fetch(`http://127.0.0.1:${hub.network.port}/`)).status, 426);
  const client = new WebSocket(`ws://127.0.0.1:${hub.network.port}/`).on('error', () => undefined);
  await once(client, 'open');
  client.send(new Uint8Array(2 * MiB));
  await new Promise((resolve) => client.once('close', resolve));
  const site = await startPeer(t, 2, { listen: [], bootstrap: hub.network.addresses() });
  await until('they are connected', () => site.network.connected().length === 1);
  await roundTrip(site, hub);
});
