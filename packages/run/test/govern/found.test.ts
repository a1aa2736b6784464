import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { RunConfigError } from '@murmuration/base';
import { textModel } from '@murmuration/peer';
import { parseInvitation } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { currentLink, found, invite, parseRunLink, peerOf, RunError } from '../../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-found-'));
after(() => rmSync(directory, { recursive: true }));
const folder = (name: string): string => join(directory, name);
const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });

const fails =
  (code: RunError['code']) =>
  (error: unknown): boolean =>
    error instanceof RunError && error.code === code;

const runIn = (name: string): string | undefined => {
  const store = openStore({ directory: folder(name), readOnly: true });
  const { runId } = store;
  store.close();
  return runId;
};

test('peerOf makes a key once, and finds it while somebody else has the folder', () => {
  const peer = peerOf(folder('keyed'));
  const store = openStore({ directory: folder('keyed') });
  assert.equal(peerOf(folder('keyed')), peer);
  assert.equal(store.identity.peer, peer);
  store.close();
});

test('found puts a run into the folder of its first founder, and links to where that will be', async () => {
  const other = peerOf(folder('second'));
  const founded = await found({
    directory: folder('first'),
    name: 'ours',
    model,
    rounds: 7,
    coFounders: [other],
    addresses: ['/ip4/127.0.0.1/tcp/4150'],
  });
  assert.equal(founded.peer, peerOf(folder('first')));
  assert.deepEqual(founded.run.founders, [founded.peer, other]);
  assert.deepEqual([founded.run.name, founded.run.rounds], ['ours', 7]);
  assert.equal(runIn('first'), founded.runId);
  assert.deepEqual(parseRunLink(founded.link), {
    runId: founded.runId,
    peers: [`/ip4/127.0.0.1/tcp/4150/p2p/${founded.peer}`],
  });
  await assert.rejects(found({ directory: folder('first'), name: 'again', model }), fails('store-exists'));
});

test('found refuses a model that no peer could train, and leaves no folder behind', async () => {
  const huge = textModel({ context: 32, width: 16_384, layers: 256, heads: 2 });
  await assert.rejects(found({ directory: folder('huge'), name: 'huge', model: huge }), {
    code: 'too-many-parameters',
  });
  assert.equal(existsSync(folder('huge')), false);
});

test('currentLink and invite know the addresses of a founder that has not run yet', async () => {
  const directory = folder('announced');
  const { runId, peer } = await found({
    directory,
    name: 'ours',
    model,
    addresses: ['/ip4/203.0.113.7/tcp/4150'],
  });
  const peers = [`/ip4/203.0.113.7/tcp/4150/p2p/${peer}`];
  assert.deepEqual(await currentLink(directory), { runId, peers, reach: 'public' });
  const { link } = await invite({ directory, guest: peerOf(folder('guest of it')) });
  assert.deepEqual(parseRunLink(link).peers, peers);
  peerOf(folder('without a run'));
  await assert.rejects(currentLink(folder('without a run')), fails('no-store'));
});

test('found leaves no folder behind when a setting is wrong', async () => {
  const run = { directory: folder('wrong'), name: 'wrong', model };
  await assert.rejects(found({ ...run, coFounders: ['nobody'] }), RunConfigError);
  await assert.rejects(found({ ...run, addresses: ['127.0.0.1:4150'] }), fails('bad-link'));
  assert.equal(existsSync(folder('wrong')), false);
  assert.equal((await found(run)).runId, runIn('wrong'));
});

test('invite collects the signatures of founders in one link, for one guest', async () => {
  const founders = ['a', 'b', 'c'].map(folder);
  const [directory = '', ...others] = founders;
  const founded = await found({
    directory,
    name: 'closed',
    model,
    quorum: 'byzantine' as const,
    coFounders: others.map(peerOf),
  });
  const settings = openStore({ directory, readOnly: true });
  const bytes = await settings.getBlob(founded.runId);
  settings.close();
  for (const other of others) {
    const store = openStore({ directory: other, runId: founded.runId });
    await store.putBlob(founded.runId, bytes as Uint8Array);
    store.close();
  }
  const guest = peerOf(folder('guest'));
  let { link } = founded;
  for (const [signed, founder] of founders.entries()) {
    const invited = await invite({ directory: founder, guest, link });
    assert.deepEqual([invited.signatures, invited.needed], [signed + 1, 3]);
    link = invited.link;
  }
  const { invitation } = parseRunLink(link);
  assert.equal(parseInvitation(invitation as Uint8Array).guest, guest);
  const stranger = peerOf(folder('stranger'));
  await assert.rejects(invite({ directory, guest: stranger, link }), fails('bad-link'));
  await assert.rejects(invite({ directory: folder('stranger'), guest, link }), fails('bad-link'));
});
