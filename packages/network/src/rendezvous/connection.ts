import {
  AbstractMultiaddrConnection,
  type AbstractMultiaddrConnectionInit,
  type SendResult,
} from '@libp2p/utils';
import { multiaddr } from '@multiformats/multiaddr';
import type { Socket } from 'hyperdht';
import type { Uint8ArrayList } from 'uint8arraylist';
import { punchedMessageBytes } from '../defaults.ts';

/** A HyperDHT stream as the byte stream on which libp2p runs the protector, Noise and Yamux. */
export class PunchedConnection extends AbstractMultiaddrConnection {
  readonly #socket: Socket;

  constructor(socket: Socket, init: Pick<AbstractMultiaddrConnectionInit, 'direction' | 'log'>) {
    const { remoteHost, remotePort } = socket.rawStream;
    super({
      ...init,
      remoteAddr: multiaddr(`/ip4/${remoteHost}/udp/${remotePort}`),
      maxMessageSize: punchedMessageBytes,
    });
    this.#socket = socket;
    socket.on('data', (data: Buffer) => this.onData(data));
    socket.on('drain', () => this.safeDispatchEvent('drain'));
    socket.on('error', (error) => this.abort(error));
    socket.once('end', () => socket.end());
    socket.once('close', () => this.onTransportClosed());
  }

  sendData(data: Uint8ArrayList): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.#socket.write(data.subarray()) };
  }

  async sendClose(): Promise<void> {
    this.#socket.end();
  }

  sendReset(): void {
    this.#socket.destroy();
  }

  sendPause(): void {
    this.#socket.pause();
  }

  sendResume(): void {
    this.#socket.resume();
  }
}
