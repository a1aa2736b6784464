import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { hour } from '@murmuration/base';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { authoritiesIn, readCertificate } from '../../src/websocket/certificate.ts';
import { createAuthority, issue } from '../certificates.ts';
import { bounded, startPeer } from '../peers.ts';

const listen = ['/ip4/127.0.0.1/tcp/0/tls/ws'];
const textOf = (path: string): string => readFileSync(path, 'utf8');

test('readCertificate finds the key and the name, however the files were saved', (t) => {
  const folder = temporaryFolder(t);
  const authority = createAuthority(folder, 'authority');
  const { cert, key } = issue(folder, 'hub', 'DNS:*.example.org,IP:192.0.2.1,DNS:hub.example.org', authority);
  const [leaf, root, secret] = [cert, authority.cert, key].map(textOf);
  assert.equal(readCertificate({ cert }).host, '/dns/hub.example.org');
  const expected = { cert: `${leaf}${root}`, key: secret, host: '/dns/hub.example.org' };
  const windows = `\uFEFFBag Attributes\n${secret}${root}${leaf}`.replaceAll('\n', ' \r\n').trimEnd();
  const fullchain = join(folder, 'fullchain.pem');
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(fullchain, windows, encoding);
    assert.deepEqual(readCertificate({ cert: fullchain }), expected);
  }
  writeFileSync(fullchain, `${leaf}${root}`);
  renameSync(key, join(folder, 'privkey.pem'));
  assert.deepEqual(readCertificate({ cert: fullchain }), expected);
});

test('authoritiesIn reads PEM and DER', (t) => {
  const { cert } = createAuthority(temporaryFolder(t), 'company');
  const pem = textOf(cert);
  assert.deepEqual(authoritiesIn(cert), [pem]);
  writeFileSync(cert, new X509Certificate(pem).raw);
  assert.deepEqual(authoritiesIn(cert), [pem]);
  assert.deepEqual(authoritiesIn(`${cert}.absent`), []);
});

test('an unusable certificate is refused with its cause', async (t) => {
  const folder = temporaryFolder(t);
  const authority = createAuthority(folder, 'authority');
  const { cert, key } = issue(folder, 'hub', 'DNS:*.example.org', authority);
  const [der, alone] = [join(folder, 'hub.der'), join(folder, 'alone.pem')];
  writeFileSync(der, new X509Certificate(textOf(cert)).raw);
  copyFileSync(cert, alone);
  for (const [tls, message] of [
    [undefined, /needs a certificate. Pass --tls-cert/],
    [{ cert }, /without a wildcard. Pass --announce/],
    [{ cert: join(folder, 'absent') }, /ENOENT/],
    [{ cert: folder }, /not a PEM file/],
    [{ cert: der, key }, /no certificate in PEM format/],
    [{ cert: alone }, /Pass the key with --tls-key/],
    [{ cert, key: cert }, /no private key/],
    [{ cert, key: authority.key }, /belongs to another certificate/],
  ] as const)
    await assert.rejects(startPeer(t, 1, { listen, tls }), { code: 'bad-certificate', message });
  assert.throws(() => readCertificate({ cert }, Date.now() + 10_000 * hour), /expired on/);
});

test('a listener serves a renewed certificate once both files are replaced', bounded, async (t) => {
  const folder = temporaryFolder(t);
  const authority = createAuthority(folder, 'authority');
  const old = issue(folder, 'old', 'IP:127.0.0.1', authority);
  const renewed = issue(folder, 'renewed', 'IP:127.0.0.1', authority);
  const { network } = await startPeer(t, 1, { listen, tls: old });
  const served = async (): Promise<string | undefined> => {
    const socket = connect({ host: '127.0.0.1', port: network.port, ca: textOf(authority.cert) });
    await once(socket, 'secureConnect');
    const subject = socket.getPeerX509Certificate()?.subject;
    socket.destroy();
    return subject;
  };
  assert.equal(await served(), 'CN=old');
  renameSync(renewed.cert, old.cert);
  assert.equal(await served(), 'CN=old');
  renameSync(renewed.key, old.key);
  assert.equal(await served(), 'CN=renewed');
});
