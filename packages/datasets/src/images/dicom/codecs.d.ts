/** The Emscripten modules of Cornerstone, which have no declarations. */
declare module '@cornerstonejs/codec-*' {
  export interface Decoder {
    getEncodedBuffer(length: number): Uint8Array;
    decode(): void;
    getDecodedBuffer(): Uint8Array;
    getInterleaveMode?(): number;
    delete(): void;
  }
  export default function load(options: object): Promise<Record<string, new () => Decoder>>;
}

/** Its package names declarations that it lacks. */
declare module 'jpeg-lossless-decoder-js' {
  export class Decoder {
    decode(buffer: ArrayBufferLike, offset: number, length: number): Uint8Array | Uint16Array;
  }
}
