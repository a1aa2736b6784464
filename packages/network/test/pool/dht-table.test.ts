import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEEP_ALIVE } from '@libp2p/interface';
import { guardDhtTable } from '../../src/pool/dht-table.ts';
import { bounded, startRogue, until } from '../peers.ts';

test('guardDhtTable fails at once if libp2p renames its tagger', async (t) => {
  const { node } = await startRogue(t, 1, []);
  const { routingTable } = node.services.dht;
  routingTable.closestPeerTagger.stop();
  routingTable.closestPeerTagger = undefined;
  assert.throws(() => guardDhtTable(node, () => true), /closestPeerTagger/);
});

test('guardDhtTable keeps libp2p from redialling a volunteer', bounded, async (t) => {
  const { node } = await startRogue(t, 1, []);
  const { peerId } = (await startRogue(t, 2, node.getMultiaddrs().map(String))).node;
  const { routingTable } = node.services.dht;
  const isKept = async () =>
    (await node.peerStore.get(peerId)).tags.keys().some((tag) => tag.startsWith(KEEP_ALIVE));
  await until('it is in the table', () => routingTable.size === 1);
  await until('libp2p tags it', () => routingTable.closestPeerTagger.updatePeerTags().then(isKept));
  guardDhtTable(node, () => false)(peerId);
  await until('the tag is gone', async () => !(await isKept()));
  assert.equal(routingTable.closestPeerTagger.running, false);
});
