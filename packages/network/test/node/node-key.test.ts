import assert from 'node:assert/strict';
import { test } from 'node:test';
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys';
import { Uint8ArrayList } from 'uint8arraylist';
import { nodeKey } from '../../src/node/node-key.ts';

test('nodeKey signs as libp2p does', async () => {
  const seed = new Uint8Array(32).fill(7);
  const [ours, theirs] = [await nodeKey(seed), await generateKeyPairFromSeed('Ed25519', seed)];
  assert.ok(ours.equals(theirs) && ours.publicKey.equals(theirs.publicKey));
  for (const bytes of [Uint8Array.of(1, 2), new Uint8ArrayList(Uint8Array.of(1), Uint8Array.of(2))])
    assert.deepEqual(await ours.sign(bytes), await theirs.sign(bytes));
});
