/**
 * Counts bytes where they enter and leave the streams. Each stream that the
 * multiplexer makes or accepts gets its two lowest methods, `sendData` and `onData`, counted before anybody reads
 * from it. (A listener for `message` events would be the documented way, but the first listener makes a stream
 * deliver what it holds, and what the protocol's own handler should have read is lost.)
 * libp2p's own metrics replace methods of the streams in the same way; they would see transports that bring their own
 * streams, too, but not the negotiation of a protocol.
 */
import type { AbstractStream } from '@libp2p/utils';
import { ByteRate } from './byte-rate.ts';

/** The bytes sent and received since the node started. */
export interface Traffic {
  /** Bytes through all streams since the start, framing included, as counted at the streams. */
  readonly sent: number;
  readonly received: number;
  readonly byProtocol: Readonly<Record<string, { readonly sent: number; readonly received: number }>>;
}

interface Count {
  sent: number;
  received: number;
}

const negotiation = 'negotiation';

/** One node's counts by protocol. */
export class TrafficMeter {
  /** What the owner lets cross the line: all that is counted here is spent of it. */
  readonly up: ByteRate = new ByteRate();
  readonly down: ByteRate = new ByteRate();
  readonly #closed = new Map<string, Count>();
  readonly #open = new Map<AbstractStream, Count>();

  /** Counts every byte of a stream from now on; protocol negotiation included. */
  track(stream: AbstractStream): void {
    if (this.#open.has(stream)) return;
    const count: Count = { sent: 0, received: 0 };
    this.#open.set(stream, count);
    const sendData = stream.sendData.bind(stream);
    const onData = stream.onData.bind(stream);
    stream.sendData = (data) => {
      const result = sendData(data);
      count.sent += result.sentBytes;
      this.up.spend(result.sentBytes);
      return result;
    };
    stream.onData = (data) => {
      count.received += data.byteLength;
      this.down.spend(data.byteLength);
      onData(data);
    };
    stream.addEventListener('close', () => this.#close(stream), { once: true });
  }

  traffic(): Traffic {
    const byProtocol: Record<string, Count> = {};
    let sent = 0;
    let received = 0;
    const add = (protocol: string, count: Count): void => {
      const sum = byProtocol[protocol] ?? { sent: 0, received: 0 };
      byProtocol[protocol] = { sent: sum.sent + count.sent, received: sum.received + count.received };
      sent += count.sent;
      received += count.received;
    };
    for (const [protocol, count] of this.#closed) add(protocol, count);
    for (const [stream, count] of this.#open) add(stream.protocol || negotiation, count);
    return { sent, received, byProtocol };
  }

  #close(stream: AbstractStream): void {
    const count = this.#open.get(stream);
    if (!count) return;
    this.#open.delete(stream);
    const protocol = stream.protocol || negotiation;
    const sum = this.#closed.get(protocol) ?? { sent: 0, received: 0 };
    sum.sent += count.sent;
    sum.received += count.received;
    this.#closed.set(protocol, sum);
  }
}
