/**
 * In a run without class names each peer numbers its own labels, so two peers can train opposite ones. Connected peers
 * compare a hash of their names. The notice is not signed or forwarded: the connection authenticates its sender.
 */

import { encodeCbor, namesInWords, type PeerId } from '@murmuration/base';
import type { SamplesReport } from '@murmuration/datasets';
import type { Network, Notices } from '@murmuration/network';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { fieldsOf } from './read-notices.ts';

interface ClassOrderInit {
  readonly self: PeerId;
  /** The hash depends on the data, so a peer with differential privacy or secure aggregation only receives. */
  sends(): boolean;
}

interface ClassOrderComponents {
  network(): Pick<Network, 'connected' | 'exchangeNotices'> | undefined;
  founders(): readonly PeerId[];
  /** Whether the run had certified work of this peer before this start. */
  hasContributed(): boolean;
  onEvent(event: PeerEvent): void;
  onFailure(error: PeerError): void;
}

/** A hash in hex, in its CBOR map. */
const noticeBytes = encodeCbor({ classOrder: '0'.repeat(64) }).length;

/** `undefined` for a notice of another kind. */
function hashIn(notice: Uint8Array): string | undefined {
  if (notice.length !== noticeBytes) return undefined;
  const { classOrder } = fieldsOf(notice);
  return typeof classOrder === 'string' ? classOrder : undefined;
}

const otherClasses = (founder: PeerId, { classes = [] }: SamplesReport): PeerError =>
  new PeerError(
    `Cannot train on the classes ${namesInWords(classes.map(({ name }) => name))}: the founder ${founder} has other ` +
      'names or another order. The run has no class names, so this peer sorted its labels, and could train the ' +
      "opposite of what the founder trains. Ask for the founder's order, and list this peer's labels in that order " +
      'in a file classes.txt beside the images, one per line.',
    { code: 'other-classes', founder },
  );

export class ClassOrderCheck {
  readonly #init: ClassOrderInit;
  readonly #components: ClassOrderComponents;
  /** Of connected peers. */
  readonly #hashes = new Map<PeerId, string>();
  readonly #reported = new Set<PeerId>();
  #read: SamplesReport | undefined;
  #own: SamplesReport | undefined;

  constructor(init: ClassOrderInit, components: ClassOrderComponents) {
    this.#init = init;
    this.#components = components;
  }

  /** For the network to exchange. */
  readonly notices: Notices = {
    list: () => {
      const order = this.#own?.classOrder;
      return order && this.#init.sends() ? [encodeCbor({ classOrder: order.hash })] : [];
    },
    take: (from, notices) => {
      const hash = notices.map(hashIn).find(Boolean);
      if (hash === undefined) return true;
      this.#hashes.set(from, hash);
      this.#compare(from, hash);
      return true;
    },
  };

  /** Takes the peer's own events. Acts on `opened`, so that a warning follows the list of classes in the log. */
  handle(event: PeerEvent): void {
    if (event.kind === 'samples') this.#read = event;
    if (event.kind === 'opened') this.#announce();
    if (event.kind !== 'disconnected') return;
    this.#hashes.delete(event.peer);
    this.#reported.delete(event.peer);
  }

  #announce(): void {
    const order = this.#read?.classOrder;
    const isNew = order?.hash !== this.#own?.classOrder?.hash;
    this.#own = this.#read;
    if (!order || !isNew) return;
    if (order.isSorted) this.#components.onEvent({ kind: 'unnamed-classes' });
    for (const [peer, hash] of this.#hashes) this.#compare(peer, hash);
    const network = this.#components.network();
    // A peer that has gone exchanges notices when it connects again.
    for (const peer of network?.connected() ?? []) void network?.exchangeNotices(peer).catch(() => undefined);
  }

  /**
   * Only a newcomer stops, and of two founders only the later one: a run that already trains with `cat` and `cats`
   * must continue. A `classes.txt` is its owner's decision, and may translate the names.
   */
  #compare(peer: PeerId, hash: string): void {
    const own = this.#own;
    if (!own?.classOrder || own.classOrder.hash === hash) return;
    const { founders, hasContributed, onEvent, onFailure } = this.#components;
    const [theirs, ours] = [founders().indexOf(peer), founders().indexOf(this.#init.self)];
    if (own.classOrder.isSorted && theirs >= 0 && (ours < 0 || theirs < ours) && !hasContributed())
      onFailure(otherClasses(peer, own));
    else if (!this.#reported.has(peer)) onEvent({ kind: 'other-classes', peer });
    this.#reported.add(peer);
  }
}
