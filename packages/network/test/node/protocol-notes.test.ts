import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import { createLibp2p } from 'libp2p';
import { stopClock } from '../../../../test/clock.ts';
import { protocolNoteMs } from '../../src/defaults.ts';
import { nodeKey } from '../../src/node/node-key.ts';
import { skipRepeatedProtocolNotes } from '../../src/node/protocol-notes.ts';

test('skipRepeatedProtocolNotes writes what is new, and renews the record', async (t) => {
  const clock = stopClock(t);
  const { peerStore } = await createLibp2p({ start: false });
  const writes = t.mock.method(peerStore, 'merge').mock;
  skipRepeatedProtocolNotes(peerStore);
  const id = peerIdFromPrivateKey(await nodeKey(new Uint8Array(32)));
  for (const protocol of ['/a', '/a', '/b', '/a']) await peerStore.merge(id, { protocols: [protocol] });
  assert.deepEqual([writes.callCount(), (await peerStore.get(id)).protocols], [2, ['/a', '/b']]);
  await peerStore.merge(id, { protocols: ['/a'], tags: { member: {} } });
  clock.advance(protocolNoteMs);
  await peerStore.merge(id, { protocols: ['/a'] });
  assert.equal(writes.callCount(), 4);
});
