/** What we use of a package without types. */
declare module 'hyperdht' {
  import type { Duplex } from 'node:stream';

  export interface KeyPair {
    readonly publicKey: Buffer;
    readonly secretKey: Buffer;
  }
  export interface Socket extends Duplex {
    readonly rawStream: { readonly remoteHost: string; readonly remotePort: number };
  }
  export interface Server {
    listen(keyPair: KeyPair): Promise<void>;
    refresh(): void;
  }
  interface Address {
    readonly host: string;
    readonly port: number;
  }
  /** `bootstrap` is required here: without it the library contacts the public DHT. */
  interface Options {
    readonly bootstrap: readonly string[];
    readonly ephemeral?: boolean;
    readonly randomPunchInterval?: number;
  }

  class HyperDht {
    constructor(options: Options);
    static bootstrapper(port: number, host: string, options: Options): HyperDht;
    static keyPair(seed: Buffer): KeyPair;
    /** Whether our NAT is symmetric. */
    readonly randomized: boolean;
    /** `random`: the punches through a symmetric NAT that have begun. */
    readonly stats: { readonly punches: { readonly random: number } };
    readonly io: { readonly networkInterfaces: { destroy(): Promise<void> } };
    fullyBootstrapped(): Promise<void>;
    toArray(options: { readonly limit: number }): Address[];
    ping(node: Address): Promise<{ readonly to: Address }>;
    lookup(topic: Buffer): AsyncIterable<{ readonly peers: readonly Pick<KeyPair, 'publicKey'>[] }>;
    announce(topic: Buffer, keyPair: KeyPair): { finished(): Promise<void> };
    createServer(options: { firewall(from: Buffer): boolean }, accept: (socket: Socket) => void): Server;
    /** `holepunch` gets the kinds of both NATs unless both are symmetric, and may abort the punch. */
    connect(
      publicKey: Buffer,
      options: { readonly keyPair: KeyPair; holepunch(theirs: number, ours: number): boolean },
    ): Socket;
    destroy(options: { readonly force: boolean }): Promise<void>;
  }

  export { HyperDht as default };
}
