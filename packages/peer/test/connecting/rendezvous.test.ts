import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { defaultRendezvous, rendezvousHosts } from '@murmuration/network';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { consentedNodes } from '../../src/connecting/rendezvous.ts';

const bootstrap = ['/ip4/192.168.1.10/tcp/4150', defaultRendezvous];

/** Nothing here opens a socket. */
function hostsWith(environment: object, config: object) {
  const { env } = process;
  process.env = { ...environment };
  try {
    return rendezvousHosts(consentedNodes(config));
  } finally {
    process.env = env;
  }
}

test('tests run with rendezvous off, whatever a peer asks for', () => {
  assert.deepEqual(consentedNodes({ bootstrap, rendezvous: true, rendezvousNodes: ['a.example:1'] }), []);
});

test('the default nodes are host names, which the environment, the link and the owner replace in turn', () => {
  assert.deepEqual(
    hostsWith({}, { bootstrap }),
    [1, 2, 3].map((n) => `node${n}.hyperdht.org:49737`),
  );
  const environment = { MURMUR_RENDEZVOUS: 'a.example:1, 10.0.0.1:2' };
  assert.deepEqual(hostsWith(environment, { bootstrap }), ['a.example:1', '10.0.0.1:2']);
  assert.deepEqual(hostsWith(environment, { bootstrap: ['/dns4/b.example/udp/3'] }), ['b.example:3']);
  assert.deepEqual(hostsWith(environment, { bootstrap, rendezvousNodes: ['c.example:4'] }), ['c.example:4']);
});

test('rendezvous is off for a restricted peer and for a link without it, unless the owner asks', (t) => {
  const directory = temporaryFolder(t);
  writeFileSync(join(directory, 'policy.toml'), '');
  const cases = [
    [{}, { bootstrap: bootstrap.slice(0, 1) }],
    [{}, { rendezvous: false }],
    [{}, { privacy: { epsilon: 8, delta: 1e-6 } }],
    [{}, { directory }],
    [{}, { allow: 'peers.txt' }],
    [{}, { mdns: false }],
    [{}, { listen: ['/ip4/127.0.0.1/tcp/0', '/ip6/::1/tcp/0'] }],
    [{ HTTPS_PROXY: 'http://proxy.example:3128' }, {}],
  ];
  for (const [environment, config] of cases) {
    assert.deepEqual(hostsWith(environment, { bootstrap, ...config }), [], JSON.stringify(config));
    assert.equal(hostsWith(environment, { bootstrap, ...config, rendezvous: true }).length, 3);
  }
});

test('a mistyped node is refused, and never replaced by the public ones', () => {
  for (const node of ['of', 'a.example', 'a.example:0', 'a.example:65536', '[::1]:1', '0.0.0.0:49737']) {
    assert.throws(() => hostsWith({ MURMUR_RENDEZVOUS: node }, { bootstrap }), /Invalid MURMUR_RENDEZVOUS/);
    assert.throws(() => hostsWith({}, { rendezvousNodes: [node] }), /Invalid --rendezvous-node/);
  }
});
