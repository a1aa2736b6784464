import crypto from 'node:crypto';
import { secretUniform } from '../../packages/training/src/private/secret-random.ts';
import type { SystemCalls } from './system-calls.ts';

const ed25519Prefix = Buffer.from('302e020100300506032b657004220420', 'hex');

/** Keys, nonces, jitter and noise follow from the seed. Returns what the first process must call. */
export function simulateRandomness(calls: SystemCalls, seed: string): () => void {
  const stream = crypto.createCipheriv(
    'aes-256-ctr',
    crypto.hash('sha256', seed, 'buffer'),
    Buffer.alloc(16),
  );
  let hasDrawn = false;
  const draw = (length: number): Buffer => {
    hasDrawn = true;
    return stream.update(Buffer.alloc(length));
  };
  const fill = (view: ArrayBufferView): ArrayBufferView => {
    new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(draw(view.byteLength));
    return view;
  };
  const uuid = (): string =>
    draw(15)
      .toString('hex')
      .replace(/(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-8$4-');
  calls.replace(Math, 'random', () => () => draw(6).readUIntLE(0, 6) / 2 ** 48);
  calls.replace(crypto, 'randomBytes', () => draw);
  calls.replace(crypto, 'randomFillSync', () => fill);
  calls.replace(globalThis.crypto, 'getRandomValues', () => fill);
  for (const owner of [crypto, globalThis.crypto]) calls.replace(owner, 'randomUUID', () => uuid);
  // Ephemeral keys of a handshake decide nothing.
  calls.replace(crypto, 'generateKeyPairSync', (_, real) => (type, options) => {
    if (type !== 'ed25519' || options) return real(type, options);
    const key = Buffer.concat([ed25519Prefix, draw(32)]);
    const privateKey = crypto.createPrivateKey({ key, format: 'der', type: 'pkcs8' });
    return { privateKey, publicKey: crypto.createPublicKey(privateKey) };
  });
  // DP-SGD draws ahead, and would begin with the numbers of the world before.
  return () => {
    while (!hasDrawn) secretUniform();
  };
}
