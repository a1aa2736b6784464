import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HttpProxy, nameOfProxy, proxyFor } from '../../src/websocket/proxy-settings.ts';

const hub = { host: 'hub.example.org', port: 443 };

test('proxyFor reads passwords with any characters, encoded or not, and keeps them out of the name', () => {
  for (const [url, name, login] of [
    ['http://proxy:3128', 'http://proxy:3128', undefined],
    [' proxy.example.org:8080/ ', 'http://proxy.example.org:8080', undefined],
    ['HTTPS://[fd00::1]', 'https://[fd00::1]:443', undefined],
    ['http://ann:p%40ss%C3%A4@proxy', 'http://proxy:80', 'ann:p@ssä'],
    ['http://ann:123/p@s#s?100%@proxy:3128', 'http://proxy:3128', 'ann:123/p@s#s?100%'],
    ['CLINIC\\ann:a+b@proxy:3128', 'http://proxy:3128', 'CLINIC\\ann:a+b'],
    ['http://token@proxy:3128', 'http://proxy:3128', 'token:'],
  ] as const) {
    const proxy = proxyFor(hub, { HTTPS_PROXY: url }) as HttpProxy;
    assert.equal(nameOfProxy(proxy), name);
    assert.equal(proxy.authorization, login && `Basic ${Buffer.from(login).toString('base64')}`);
  }
});

test('proxyFor refuses what is no HTTP proxy, and prefers lower case', () => {
  for (const url of ['socks5://proxy:1080', 'http://', 'http://ann:secret', 'http://ann:secret@', 'a b'])
    assert.equal(proxyFor(hub, { HTTPS_PROXY: url }), 'invalid', url);
  assert.equal(
    (proxyFor(hub, { https_proxy: 'lower:1', HTTPS_PROXY: 'upper:1' }) as HttpProxy).host,
    'lower',
  );
  assert.equal(proxyFor(hub, { HTTPS_PROXY: '' }), undefined);
});

test('proxyFor connects directly to loopback and to what NO_PROXY lists', () => {
  const isDirect = (host: string, list: string): boolean =>
    proxyFor({ host, port: 443 }, { HTTPS_PROXY: 'proxy:3128', NO_PROXY: list }) === undefined;
  for (const list of ['*', 'example.org', '.example.org', '*.example.org', 'a, HUB.example.org:443'])
    assert.ok(isDirect(hub.host, list), list);
  for (const list of ['', ',', 'ample.org', 'example.org:80', 'a.hub.example.org', '10.0.0.0/8'])
    assert.ok(!isDirect(hub.host, list), list);
  for (const list of ['10.1.2.3', '10.0.0.0/8', '10.1.2.3:443']) assert.ok(isDirect('10.1.2.3', list), list);
  for (const list of ['2.3', '10.2.0.0/16', '10.0.0.0/99', '::/0'])
    assert.ok(!isDirect('10.1.2.3', list), list);
  for (const list of ['fd00::/8', '[fd00::1]:443', 'fd00::1']) assert.ok(isDirect('fd00::1', list), list);
  for (const host of ['localhost', '127.0.0.2', '::1']) assert.ok(isDirect(host, ''), host);
});
