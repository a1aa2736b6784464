import type { AbortOptions } from '@libp2p/interface';
import {
  AbstractMultiaddrConnection,
  type AbstractMultiaddrConnectionInit,
  type SendResult,
} from '@libp2p/utils';
import type { Uint8ArrayList } from 'uint8arraylist';
import type { WebSocket } from 'ws';
import { webSocketBufferBytes, webSocketOptions } from '../defaults.ts';

/** An open WebSocket as the byte stream on which libp2p runs the protector, Noise and Yamux. */
export class WebSocketConnection extends AbstractMultiaddrConnection {
  readonly #socket: WebSocket;

  constructor(socket: WebSocket, init: AbstractMultiaddrConnectionInit) {
    super({ ...init, maxMessageSize: webSocketOptions.maxPayload });
    this.#socket = socket;
    socket.on('message', (data: Buffer) => this.onData(data));
    socket.on('error', (error) => this.abort(error));
    socket.once('close', () => this.onTransportClosed());
    socket.resume();
  }

  sendData(data: Uint8ArrayList): SendResult {
    this.#socket.send(data.subarray(), this.#onWritten);
    return { sentBytes: data.byteLength, canSendMore: this.#hasRoom() };
  }

  async sendClose(options?: AbortOptions): Promise<void> {
    this.#socket.close();
    options?.signal?.throwIfAborted();
  }

  sendReset(): void {
    this.#socket.terminate();
  }

  sendPause(): void {
    this.#socket.pause();
  }

  sendResume(): void {
    this.#socket.resume();
  }

  #hasRoom(): boolean {
    return this.#socket.bufferedAmount < webSocketBufferBytes;
  }

  readonly #onWritten = (): void => {
    if (this.writableNeedsDrain && this.#hasRoom()) this.safeDispatchEvent('drain');
  };
}
