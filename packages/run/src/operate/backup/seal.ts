import { MiB } from '@murmuration/base';
import { hashBytes } from '@murmuration/store';

const pieceBytes: number = 1 * MiB;

/** What tells whether a long file is still as it was written: the SHA-256 of the SHA-256 of each MiB. */
export class Seal {
  readonly #piece = new Uint8Array(pieceBytes);
  readonly #hashes: Uint8Array[] = [];
  #filled = 0;

  add(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const part = bytes.subarray(at, at + pieceBytes - this.#filled);
      this.#piece.set(part, this.#filled);
      this.#filled += part.length;
      at += part.length;
      if (this.#filled === pieceBytes) this.#endPiece();
    }
  }

  /** In hex. Nothing can be added afterwards. */
  close(): string {
    this.#endPiece();
    return hashBytes(new Uint8Array(Buffer.concat(this.#hashes))).toHex();
  }

  #endPiece(): void {
    this.#hashes.push(hashBytes(this.#piece.subarray(0, this.#filled)));
    this.#filled = 0;
  }
}
