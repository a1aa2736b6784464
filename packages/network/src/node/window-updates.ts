/**
 * libp2p's yamux answers every data frame with a window update, so each vote costs two encrypted packets. The protocol
 * leaves the moment to the receiver. Here the update waits until `windowUpdateBytesMin` have arrived.
 */
import type { AbstractStream } from '@libp2p/utils';
import { windowUpdateBytesMin } from '../defaults.ts';

/** What the library's types keep private. */
interface YamuxStream {
  readonly recvWindow: number;
  readonly recvWindowCapacity: number;
  sendWindowUpdate(): void;
}

export function batchWindowUpdates(stream: AbstractStream): void {
  const yamux = stream as unknown as YamuxStream;
  const send = yamux.sendWindowUpdate.bind(yamux);
  let isFirst = true;
  yamux.sendWindowUpdate = () => {
    // The first one opens or acknowledges the stream.
    if (!isFirst && yamux.recvWindow - yamux.recvWindowCapacity < windowUpdateBytesMin) return;
    isFirst = false;
    send();
  };
}
