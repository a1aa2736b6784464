/**
 * libp2p's private networks (pnet 1.0): each side sends a nonce, and encrypts all further bytes with XSalsa20 under the
 * shared secret. `@libp2p/pnet` has the same bytes on the wire, but all its connections share one WebAssembly memory that it
 * never frees: the process fails after about 5,000 connections, or after one message of 700 kB.
 */
import type { AbortOptions, ConnectionProtector, MultiaddrConnection } from '@libp2p/interface';
import { AbstractMultiaddrConnection, byteStream, type SendResult } from '@libp2p/utils';
import type { Uint8ArrayList } from 'uint8arraylist';
import { protectedBytesMax, protectTimeoutMs, secretLength } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import { Keystream, loadSodium, type Sodium } from './keystream.ts';

const nonceLength = 24;

class ProtectedConnection extends AbstractMultiaddrConnection {
  readonly #plain: MultiaddrConnection;
  readonly #outgoing: Keystream;

  constructor(plain: MultiaddrConnection, incoming: Keystream, outgoing: Keystream) {
    super({ log: plain.log.newScope('pnet'), remoteAddr: plain.remoteAddr, direction: plain.direction });
    this.#plain = plain;
    this.#outgoing = outgoing;
    plain.addEventListener('message', ({ data }) => {
      this.onData(incoming.apply(data.subarray()));
      if (incoming.position > protectedBytesMax) this.#retire();
    });
    plain.addEventListener('drain', () => this.onMuxerDrain());
    plain.addEventListener('close', ({ error, local }) => {
      if (!error) this.onTransportClosed();
      else if (local) this.abort(error);
      else this.onRemoteReset();
    });
  }

  sendData(data: Uint8ArrayList): SendResult {
    const canSendMore = this.#plain.send(this.#outgoing.apply(data.subarray()));
    if (this.#outgoing.position > protectedBytesMax) queueMicrotask(this.#retire);
    return { sentBytes: data.byteLength, canSendMore };
  }

  sendClose(options?: AbortOptions): Promise<void> {
    return this.#plain.close(options);
  }

  sendReset(error: Error): void {
    this.#plain.abort(error);
  }

  sendPause(): void {
    this.#plain.pause();
  }

  sendResume(): void {
    this.#plain.resume();
  }

  readonly #retire = (): void => this.abort(new Error('the keystream is used up'));
}

async function protect(
  secret: Uint8Array,
  loading: Promise<Sodium | undefined>,
  connection: MultiaddrConnection,
  options: AbortOptions = { signal: AbortSignal.timeout(protectTimeoutMs) },
): Promise<MultiaddrConnection> {
  const ours = crypto.getRandomValues(new Uint8Array(nonceLength));
  const stream = byteStream(connection);
  const [sodium, theirs] = await Promise.all([
    loading,
    stream.read({ bytes: nonceLength, ...options }),
    stream.write(ours, options),
  ]);
  const [incoming, outgoing] = [
    new Keystream(secret, theirs.subarray(), sodium),
    new Keystream(secret, ours, sodium),
  ];
  return new ProtectedConnection(stream.unwrap(), incoming, outgoing);
}

/**
 * Encrypts every connection from its first byte with a secret that all peers of a closed run share: without it nobody
 * gets as far as a handshake. Throws `NetworkError` `bad-secret`.
 */
export function privateNetwork(secret: Uint8Array): () => ConnectionProtector {
  if (secret.length !== secretLength)
    throw new NetworkError(`expected a secret of ${secretLength} bytes, got ${secret.length}`, {
      code: 'bad-secret',
      length: secret.length,
    });
  const loading = loadSodium();
  // libp2p protects the transport's own connection, before any other layer.
  return () => ({
    protect: (connection, options) => protect(secret, loading, connection as MultiaddrConnection, options),
  });
}
