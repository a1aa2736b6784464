import assert from 'node:assert/strict';
import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { test } from 'node:test';
import { cidOfDigest, peerIdOf } from '@murmuration/base';
import { createInvitation, signInvitation } from '@murmuration/protocol';
import { invitedUntil } from '../../src/pool/credentials.ts';
import type { PoolInit } from '../../src/pool/ports.ts';

function createKey() {
  const pair = generateKeyPairSync('ed25519');
  return { ...pair, peer: peerIdOf(pair.publicKey.export({ type: 'spki', format: 'der' }).subarray(-32)) };
}

test("invitedUntil counts an invitation that too few founders have signed in the signers' pools only", () => {
  const [founders, guest] = [[1, 2, 3].map(createKey), createKey().peer];
  const runId = cidOfDigest(new Uint8Array(32), 'raw');
  const run = { founders: founders.map(({ peer }) => peer), invitationSignatures: 3 } as PoolInit['run'];
  let bytes = createInvitation({ runId, guest, role: 'guest', expires: 9, uses: 1 });
  for (const { peer, privateKey } of founders.slice(0, 2))
    bytes = signInvitation(bytes, peer, (message) => sign(null, message, privateKey));
  assert.deepEqual(
    founders.map(({ peer: self }) =>
      invitedUntil(bytes, guest, { run, runId, self }, (signer, message, signature) =>
        founders.some(
          ({ peer, publicKey }) => peer === signer && verify(null, message, publicKey, signature),
        ),
      ),
    ),
    [9, 9, -1],
  );
});
