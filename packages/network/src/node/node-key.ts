import { createPrivateKey, sign } from 'node:crypto';
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys';
import type { PrivateKey } from '@libp2p/interface';
import { NetworkError } from '../errors.ts';

/** The Ed25519 key of a node. `NetworkError` `bad-seed` unless the seed has 32 bytes. */
export async function nodeKey(seed: Uint8Array): Promise<PrivateKey> {
  if (seed.length !== 32)
    throw new NetworkError(`expected a seed of 32 bytes, got ${seed.length}`, {
      code: 'bad-seed',
      length: seed.length,
    });
  const key = await generateKeyPairFromSeed('Ed25519', seed);
  const [d, x] = [
    Buffer.from(seed).toString('base64url'),
    Buffer.from(key.publicKey.raw).toString('base64url'),
  ];
  // libp2p imports the key for each signature, which costs more than signing.
  const imported = createPrivateKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', d, x } });
  key.sign = (bytes) => sign(null, bytes.subarray(), imported);
  return key;
}
