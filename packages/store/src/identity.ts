import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hash,
  type KeyObject,
  sign,
  verify,
} from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { DigestError, type PeerId, peerIdOf, publicKeyOf } from '@murmuration/base';
import { keyFileBytesMax, publicKeysMax } from './defaults.ts';
import { writeFileDurably } from './durable-file.ts';
import { StoreError, translated } from './errors.ts';

/** The peer's Ed25519 identity. The raw seed leaves only towards libp2p. */
export interface Identity {
  readonly peer: PeerId;
  readonly publicKey: Uint8Array;
  /** 32-byte seed of the private key. */
  readonly seed: Uint8Array;
  sign(bytes: Uint8Array): Uint8Array;
}

const signatureLength = 64;
const othersMayRead = 0o077;

/** SHA-256 by the platform: some 1 GB/s. */
export const hashBytes = (bytes: Uint8Array): Uint8Array => new Uint8Array(hash('sha256', bytes, 'buffer'));

/** A new key as text: PKCS #8 in PEM. */
export const newKeyText = (): string =>
  generateKeyPairSync('ed25519').privateKey.export({ format: 'pem', type: 'pkcs8' }) as string;

/** Makes a new key file (mode 0600); there must be none. */
export const createKeyFile = (path: string): void => writeFileDurably(path, newKeyText());

/** How the file of a spare key begins: it signs for founders who are gone, and runs no peer. */
export const spareHeading = 'SPARE KEY';

/** Reads a peer's key file. Throws `StoreError` `missing`, `key-permissions` or `bad-key`. */
export function readIdentity(path: string): Identity {
  const text = readKeyText(path);
  if (text.startsWith(spareHeading))
    throw new StoreError(`${path} is a spare key, which cannot run a peer. Move it back to its safe place.`, {
      code: 'bad-key',
      path,
    });
  return identityIn(text, path);
}

/** The identity whose key is in a file's text, which may say more around it. Throws `StoreError` `bad-key`. */
export function identityIn(text: string, path: string): Identity {
  const privateKey = privateKeyIn(text, path);
  const { d, x } = privateKey.export({ format: 'jwk' });
  const seed = new Uint8Array(Buffer.from(d as string, 'base64url'));
  const publicKey = new Uint8Array(Buffer.from(x as string, 'base64url'));
  return {
    peer: peerIdOf(publicKey),
    publicKey,
    seed,
    sign: (bytes) => new Uint8Array(sign(null, bytes, privateKey)),
  };
}

function readKeyText(path: string): string {
  const file = lstatSync(path, { throwIfNoEntry: false });
  if (!file) throw new StoreError(`The peer's key file ${path} is missing.`, { code: 'missing', path });
  if (!file.isFile() || file.size === 0 || file.size > keyFileBytesMax)
    throw new StoreError(
      `${path} is not a key file: ` +
        `${file.isFile() ? `it has ${file.size} bytes` : 'it is not a regular file'}. ` +
        `A key file has 1 to ${keyFileBytesMax} bytes.`,
      { code: 'bad-key', path, size: file.size },
    );
  if (process.platform !== 'win32' && (file.mode & othersMayRead) !== 0) {
    const mode = (file.mode & 0o777).toString(8).padStart(4, '0');
    throw new StoreError(
      `Other users can access the key ${path}: its mode is ${mode}, not 0600. Run: chmod 600 ${path}`,
      { code: 'key-permissions', path, mode },
    );
  }
  return translated(path, () => readFileSync(path, 'utf8'));
}

function privateKeyIn(text: string, path: string): KeyObject {
  let key: KeyObject | undefined;
  try {
    key = createPrivateKey(text);
  } catch {
    key = undefined;
  }
  if (key?.asymmetricKeyType !== 'ed25519')
    throw new StoreError(
      `${path} is not an Ed25519 private key in PEM (PKCS #8) ` +
        `format${key ? `: its type is ${key.asymmetricKeyType}` : ''}.`,
      { code: 'bad-key', path },
    );
  return key;
}

const publicKeys = new Map<PeerId, KeyObject>();

/** Keeps the most lately used keys: parsing one costs about as much as a verification. */
function publicKeyObject(signer: PeerId): KeyObject {
  const known = publicKeys.get(signer);
  if (known) {
    publicKeys.delete(signer);
    publicKeys.set(signer, known);
    return known;
  }
  const x = Buffer.from(publicKeyOf(signer)).toString('base64url');
  const key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
  if (publicKeys.size >= publicKeysMax) publicKeys.delete(publicKeys.keys().next().value as PeerId);
  publicKeys.set(signer, key);
  return key;
}

/** Whether `signature` is the peer's Ed25519 signature of `bytes`; `false` for anything malformed, it never throws. */
export function verifySignature(signer: PeerId, bytes: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== signatureLength) return false;
  try {
    return verify(null, bytes, publicKeyObject(signer), signature);
  } catch (error) {
    if (error instanceof DigestError) return false;
    throw error;
  }
}
