/** Downloads from a mock hub that only a proxy on loopback can reach by its names. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { TLSSocket } from 'node:tls';
import { downloadModel, type HubName, parseHubName } from '@murmuration/models/hub';
import { createAuthority, issue } from '../packages/network/test/certificates.ts';
import { llamaHeader, startMockHub } from './mock-hub.ts';
import { temporaryFolder } from './temporary-folder.ts';

test('downloadModel goes through HTTPS_PROXY, and gives each secret only to its owner', {
  timeout: 60_000,
}, async (t) => {
  const folder = temporaryFolder(t);
  const { config, head, size } = llamaHeader({ width: 64, layers: 4 });
  const weights = Buffer.concat([head, Buffer.alloc(size - head.length, 'weights')]);
  const files = new Map([
    ['config.json', config],
    ['tokenizer.json', Buffer.from('{"model":{}}')],
    ['model.safetensors', weights],
  ]);
  const hub = await startMockHub(t, { 'us/tiny': { files, token: 'secret' } });
  const servers = new Map([
    ['hub.test:443', hub.endpoint],
    ['cdn.test:443', hub.cdn],
  ]);
  hub.cdn = 'https://cdn.test';
  const authority = createAuthority(folder, 'authority');
  const { cert, key } = issue(folder, 'hub', 'DNS:hub.test,DNS:cdn.test,IP:127.0.0.1', authority);

  const tunnels = new Set<string>();
  const proxy = createServer().on('connect', ({ url = '', headers }, socket) => {
    if (headers['proxy-authorization'] !== `Basic ${btoa('site:p/ss')}`)
      return void socket.end('HTTP/1.1 407 Login\r\n\r\n');
    tunnels.add(url);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    const client = new TLSSocket(socket, {
      isServer: true,
      cert: readFileSync(cert),
      key: readFileSync(key),
    });
    const server = connect(Number(new URL(servers.get(url) as string).port), '127.0.0.1');
    client
      .on('error', () => server.destroy())
      .pipe(server)
      .on('error', () => client.destroy())
      .pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close());

  function download(name: string, password: string, endpoint = 'https://hub.test'): Promise<string> {
    for (const other of ['https_proxy', 'no_proxy', 'NO_PROXY']) delete process.env[other];
    Object.assign(process.env, {
      HTTPS_PROXY: `http://site:${password}@127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      NODE_EXTRA_CA_CERTS: authority.cert,
    });
    const settings = {
      endpoint,
      cache: join(folder, 'cache'),
      token: 'secret',
      isOffline: false,
      timeoutMs: 30_000,
    };
    return downloadModel(parseHubName(name) as HubName, { settings });
  }

  await assert.rejects(
    download('us/none', 'wrong', hub.endpoint),
    { code: 'not-found' },
    'loopback is direct',
  );
  await assert.rejects(
    download('us/tiny', 'wrong'),
    ({ message }: Error) => /HTTP 407.*HTTPS_PROXY/.test(message) && !message.includes('wrong'),
  );
  await assert.rejects(download('us/none', 'p/ss'), { code: 'not-found' });
  const path = await download('us/tiny', 'p/ss');
  assert.ok(readFileSync(join(path, 'model.safetensors')).equals(weights));
  assert.deepEqual([...tunnels], [...servers.keys()]);
  for (const { isCdn, authorization } of hub.requests)
    assert.equal(authorization, isCdn ? undefined : 'Bearer secret');

  const direct = createSecureServer({ cert: readFileSync(cert), key: readFileSync(key) }, (_, response) =>
    response.writeHead(404).end(),
  );
  await once(direct.listen(0, '127.0.0.1'), 'listening');
  t.after(() => direct.close());
  delete process.env.HTTPS_PROXY;
  const endpoint = `https://127.0.0.1:${(direct.address() as AddressInfo).port}`;
  await assert.rejects(
    downloadModel({ repository: 'us/none' }, { settings: { endpoint, cache: folder, timeoutMs: 30_000 } }),
    { code: 'not-found' },
    'the same authorities are trusted without a proxy',
  );
});
