import type { MultiaddrConnection, StreamMuxer, StreamMuxerFactory } from '@libp2p/interface';
import { AbstractStream, AbstractStreamMuxer } from '@libp2p/utils';
import { yamux } from '@libp2p/yamux';
import { streamBufferBytes, streamsPerConnectionMax, streamWindowBytes } from '../defaults.ts';
import { batchFrames } from './frame-batches.ts';
import type { TrafficMeter } from './traffic.ts';
import { batchWindowUpdates } from './window-updates.ts';

/** Yamux with our limits. Each stream that it opens or accepts is metered before anybody reads from it. */
export function createMuxer(meter: Pick<TrafficMeter, 'track'>): StreamMuxerFactory {
  const factory: StreamMuxerFactory = yamux({
    maxInboundStreams: streamsPerConnectionMax,
    maxOutboundStreams: streamsPerConnectionMax,
    streamOptions: {
      maxStreamWindowSize: streamWindowBytes,
      maxReadBufferLength: streamBufferBytes,
      maxWriteBufferLength: streamBufferBytes,
    },
  })();
  const prepared = <Stream>(stream: Stream): Stream => {
    if (stream instanceof AbstractStream) {
      meter.track(stream);
      batchWindowUpdates(stream);
    }
    return stream;
  };
  const createStreamMuxer = (connection: MultiaddrConnection): StreamMuxer => {
    const muxer = factory.createStreamMuxer(connection);
    if (!(muxer instanceof AbstractStreamMuxer))
      throw new TypeError('expected a multiplexer of @libp2p/utils');
    const onCreateStream = muxer.onCreateStream.bind(muxer);
    const onRemoteStream = muxer.onRemoteStream.bind(muxer);
    muxer.onCreateStream = (options) => prepared(onCreateStream(options));
    muxer.onRemoteStream = (stream) => onRemoteStream(prepared(stream));
    batchFrames(muxer, connection);
    return muxer;
  };
  return { ...factory, protocol: factory.protocol, createStreamMuxer };
}
