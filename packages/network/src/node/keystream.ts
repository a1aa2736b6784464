/// <reference path="./sodium-native.d.ts" />
import { xsalsa20 } from '@noble/ciphers/salsa.js';

const blockBytes = 64;

/** Encrypts the bytes at a position of the stream into a copy. Positions follow each other without a gap. */
type Cipher = (bytes: Uint8Array, position: number) => Uint8Array;

export interface Sodium {
  readonly crypto_stream_xor_STATEBYTES: number;
  crypto_stream_xor_init(state: Uint8Array, nonce: Uint8Array, key: Uint8Array): void;
  crypto_stream_xor_update(state: Uint8Array, into: Uint8Array, bytes: Uint8Array): void;
}

/** Resolves to nothing where the native module does not load. */
export const loadSodium = (): Promise<Sodium | undefined> =>
  import('sodium-native').then(
    (loaded) => loaded.default,
    () => undefined,
  );

function nativeCipher(key: Uint8Array, nonce: Uint8Array, library: Sodium): Cipher {
  const state = new Uint8Array(library.crypto_stream_xor_STATEBYTES);
  library.crypto_stream_xor_init(state, nonce, key);
  return (bytes) => {
    const result = new Uint8Array(bytes.length);
    if (bytes.length > 0) library.crypto_stream_xor_update(state, result, bytes);
    return result;
  };
}

/** Throws beyond 256 GiB, where the library's block counter ends. */
const portableCipher =
  (key: Uint8Array, nonce: Uint8Array): Cipher =>
  (bytes, position) => {
    const skipped = position % blockBytes;
    const padded = new Uint8Array(skipped + bytes.length);
    padded.set(bytes, skipped);
    xsalsa20(key, nonce, padded, padded, Math.floor(position / blockBytes));
    return padded.subarray(skipped);
  };

/** XSalsa20 over one direction of a connection, in pieces of any length. */
export class Keystream {
  readonly #cipher: Cipher;
  #position = 0;

  /** With `sodium` it gives the same bytes, faster. */
  constructor(key: Uint8Array, nonce: Uint8Array, sodium?: Sodium) {
    this.#cipher = sodium
      ? nativeCipher(key, nonce, sodium)
      : portableCipher(Uint8Array.from(key), Uint8Array.from(nonce));
  }

  /** Bytes so far. */
  get position(): number {
    return this.#position;
  }

  /** Encrypts or decrypts the next bytes, into a copy. */
  apply(bytes: Uint8Array): Uint8Array {
    const result = this.#cipher(bytes, this.#position);
    this.#position += bytes.length;
    return result;
  }
}
