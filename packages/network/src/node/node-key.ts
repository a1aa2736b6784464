import { createPrivateKey, sign } from 'node:crypto';
import { privateKeyFromRaw } from '@libp2p/crypto/keys';
import type { PrivateKey } from '@libp2p/interface';
import { NetworkError } from '../errors.ts';

/** What precedes an Ed25519 seed in PKCS #8 (RFC 8410). */
const pkcs8Prefix = Buffer.from('302e020100300506032b657004220420', 'hex');

/** The Ed25519 key of a node. `NetworkError` `bad-seed` unless the seed has 32 bytes. */
export async function nodeKey(seed: Uint8Array): Promise<PrivateKey> {
  if (seed.length !== 32)
    throw new NetworkError(`expected a seed of 32 bytes, got ${seed.length}`, {
      code: 'bad-seed',
      length: seed.length,
    });
  const imported = createPrivateKey({
    format: 'der',
    type: 'pkcs8',
    key: Buffer.concat([pkcs8Prefix, seed]),
  });
  // libp2p derives the public key in JavaScript, and imports the private one for each signature.
  const publicKey = Buffer.from(imported.export({ format: 'jwk' }).x as string, 'base64url');
  const key = privateKeyFromRaw(Uint8Array.of(...seed, ...publicKey));
  key.sign = (bytes) => sign(null, bytes.subarray(), imported);
  return key;
}
