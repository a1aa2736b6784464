/** For each stream, libp2p decodes and rewrites the peer's whole record to note a protocol that it lists already. */
import type { Peer, PeerId, PeerStore } from '@libp2p/interface';
import { dhtProtocol, protocolNoteMs } from '../defaults.ts';

export function skipRepeatedProtocolNotes(store: Pick<PeerStore, 'merge'>): void {
  const merge = store.merge.bind(store);
  // Each connection has its own object for the peer's id, so a note ends with its connection.
  const notes = new WeakMap<PeerId, { readonly peer: Peer; readonly untilMs: number }>();
  store.merge = async (id, data, options) => {
    const note = notes.get(id);
    const isRepeated =
      note &&
      performance.now() < note.untilMs &&
      Object.keys(data).length === 1 &&
      // A rewrite drops expired addresses, and only then can a provider's announcement renew them.
      data.protocols?.every((protocol) => protocol !== dhtProtocol && note.peer.protocols.includes(protocol));
    if (isRepeated) return note.peer;
    const peer = await merge(id, data, options);
    notes.set(id, { peer, untilMs: performance.now() + protocolNoteMs });
    return peer;
  };
}
