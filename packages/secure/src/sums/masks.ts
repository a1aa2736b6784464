/** Pairwise masks (Bonawitz et al. 2017, without dropouts): X25519, HKDF-SHA-256 and ChaCha20. */
import {
  createCipheriv,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from 'node:crypto';
import type { PeerId } from '@murmuration/base';

/** Little-endian, like every platform that onnxruntime supports. */
export const valuesIn = (bytes: Uint8Array): BigInt64Array => new BigInt64Array(new Uint8Array(bytes).buffer);

/** Modulo 2⁶⁴. */
export function addTo(total: BigInt64Array, values: BigInt64Array): void {
  for (let at = 0; at < total.length; at++) (total[at] as bigint) += values[at] as bigint;
}

/** It lives in memory only, so a restarted or restored site cannot repeat a mask. */
export class MaskKey {
  readonly publicKey: Uint8Array;
  readonly #privateKey: KeyObject;

  constructor(secret: Uint8Array = randomBytes(32)) {
    this.#privateKey = createPrivateKey({ key: secret, format: 'raw-private', asymmetricKeyType: 'x25519' });
    this.publicKey = new Uint8Array(createPublicKey(this.#privateKey).export({ format: 'raw-public' }));
  }

  /** `undefined` for a key of low order, with which anybody would know the secret. */
  secretWith(key: Uint8Array): Uint8Array | undefined {
    try {
      const publicKey = createPublicKey({ key, format: 'raw-public', asymmetricKeyType: 'x25519' });
      const secret = diffieHellman({ privateKey: this.#privateKey, publicKey });
      return secret.some(Boolean) ? secret : undefined;
    } catch {
      return undefined;
    }
  }
}

export function maskBytesOf(
  secret: Uint8Array,
  context: Uint8Array,
  pair: readonly [PeerId, PeerId],
  bytes: number,
): Uint8Array {
  const info = ['murmuration/1/mask', ...pair.toSorted()].join('\0');
  const key = new Uint8Array(hkdfSync('sha256', secret, context, info, 32));
  // A key expands one mask only, so counter and nonce are zero.
  return createCipheriv('chacha20', key, new Uint8Array(16)).update(new Uint8Array(bytes));
}

/** What `self` adds for its pair with `other`, who adds the negative. */
export function maskOf(
  secret: Uint8Array,
  context: Uint8Array,
  [self, other]: readonly [PeerId, PeerId],
  length: number,
): BigInt64Array {
  const mask = valuesIn(maskBytesOf(secret, context, [self, other], 8 * length));
  return self < other ? mask : mask.map((value) => -value);
}
