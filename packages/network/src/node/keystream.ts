import { xsalsa20 } from '@noble/ciphers/salsa.js';

const blockBytes = 64;

/** XSalsa20 over one direction of a connection, in pieces of any length. */
export class Keystream {
  readonly #key: Uint8Array;
  readonly #nonce: Uint8Array;
  #position = 0;

  constructor(key: Uint8Array, nonce: Uint8Array) {
    this.#key = Uint8Array.from(key);
    this.#nonce = Uint8Array.from(nonce);
  }

  /** Bytes so far. */
  get position(): number {
    return this.#position;
  }

  /** Encrypts or decrypts the next bytes, into a copy. Throws beyond 256 GiB, where the library's block counter ends. */
  apply(bytes: Uint8Array): Uint8Array {
    const skipped = this.#position % blockBytes;
    const padded = new Uint8Array(skipped + bytes.length);
    padded.set(bytes, skipped);
    xsalsa20(this.#key, this.#nonce, padded, padded, Math.floor(this.#position / blockBytes));
    this.#position += bytes.length;
    return padded.subarray(skipped);
  }
}
