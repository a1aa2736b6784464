/**
 * Each write to a connection is encrypted, takes a system call and wakes the receiver, however short it is. So the frames
 * of one turn of the event loop are written together.
 */
import type { MessageStream } from '@libp2p/interface';
import type { AbstractStreamMuxer } from '@libp2p/utils';
import { Uint8ArrayList } from 'uint8arraylist';
import { frameBatchBytesMax } from '../defaults.ts';

export function batchFrames(muxer: AbstractStreamMuxer, connection: MessageStream): void {
  const send = muxer.send.bind(muxer);
  let batch = new Uint8ArrayList();

  function flush(): boolean {
    const frames = batch;
    batch = new Uint8ArrayList();
    return send(frames);
  }

  function flushRest(): void {
    try {
      if (batch.byteLength > 0 && connection.status === 'open') flush();
    } catch (error) {
      connection.abort(error as Error);
    }
  }

  muxer.send = (frame) => {
    const isFirst = batch.byteLength === 0;
    batch.append(frame);
    // Backpressure and errors reach the sender at once, and the last frame precedes the connection's end.
    const mayWait = muxer.status === 'open' && connection.status === 'open' && !connection.writableNeedsDrain;
    if (!mayWait || batch.byteLength >= frameBatchBytesMax) return flush();
    if (isFirst) setImmediate(flushRest);
    return true;
  };
}
