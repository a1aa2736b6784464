/** What everybody sends and receives: gossip by message, pulled blobs, ledgers and states by bytes. */
import type { SimPeer } from '../peers/peer.ts';
import { readMessage } from '../statements.ts';

export interface PeerTraffic {
  messagesSent: number;
  bytesSent: number;
  messagesReceived: number;
  bytesReceived: number;
  /** Bytes of blobs, ledger entries and states that it gave and took. */
  servedBytes: number;
  pulledBytes: number;
  /** Signatures that its replica had checked. */
  checks: number;
}

/** How much of one kind of statement was sent, every copy counted. */
export interface KindTraffic {
  count: number;
  bytes: number;
}

/** All that was sent until some moment. */
export interface TrafficMark {
  readonly messages: number;
  readonly bytes: number;
  readonly kinds: Readonly<Record<string, KindTraffic>>;
}

export class Traffic {
  /** Statements sent, by kind. */
  readonly kinds: Record<string, KindTraffic> = {};
  /** What was sent until each height became final. */
  readonly marks: TrafficMark[] = [];
  readonly #peers = new Map<SimPeer, PeerTraffic>();

  of(peer: SimPeer): PeerTraffic {
    return this.#peers.getOrInsertComputed(peer, () => ({
      messagesSent: 0,
      bytesSent: 0,
      messagesReceived: 0,
      bytesReceived: 0,
      servedBytes: 0,
      pulledBytes: 0,
      checks: 0,
    }));
  }

  mark(): void {
    const sums = [...this.#peers.values()];
    this.marks.push({
      messages: sums.reduce((sum, { messagesSent }) => sum + messagesSent, 0),
      bytes: sums.reduce((sum, { bytesSent }) => sum + bytesSent, 0),
      kinds: Object.fromEntries(Object.entries(this.kinds).map(([kind, so]) => [kind, { ...so }])),
    });
  }

  sent(from: SimPeer, message: Uint8Array): void {
    const own = this.of(from);
    own.messagesSent++;
    own.bytesSent += message.length;
    for (const { kind, bytes } of readMessage(message)) {
      this.kinds[kind] ??= { count: 0, bytes: 0 };
      this.kinds[kind].count++;
      this.kinds[kind].bytes += bytes.length;
    }
  }

  received(to: SimPeer, bytes: number): void {
    const own = this.of(to);
    own.messagesReceived++;
    own.bytesReceived += bytes;
  }

  served(from: SimPeer, to: SimPeer, bytes: number): void {
    this.of(from).servedBytes += bytes;
    this.of(to).pulledBytes += bytes;
  }
}
