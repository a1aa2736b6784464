/**
 * The answering side of `/murmuration/meet/1`: tells a peer who else is in the run, how it looks from here, and whether
 * it can be dialled. Private addresses go only to peers that come from a private address themselves.
 */

import { peerIdFromString } from '@libp2p/peer-id';
import type { Multiaddr } from '@multiformats/multiaddr';
import type { Cid } from '@murmuration/base';
import { isFromAfar, isPublic } from '../addresses/address.ts';
import type { RunPeers } from '../connections/run-peers.ts';
import { meetingBytesMax, metPeersMax, nearPeersMax } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import { createLog, shortName } from '../log.ts';
import type { Node } from '../node/node.ts';
import { setNewest } from '../set-newest.ts';
import type { RequestProtocol } from '../streams/serve.ts';
import { createDialBack } from './dial-back.ts';
import { decodeMeetingRequest, encodeMeetingAnswer, encodeOtherRun } from './meeting-wire.ts';

const log = createLog('network:meeting');

export interface MeetingProtocolInit {
  readonly runId: Cid;
  readonly node: Node;
  readonly peers: RunPeers;
  readonly signal: AbortSignal;
}

export function createMeetingProtocol({ runId, node, peers, signal }: MeetingProtocolInit): RequestProtocol {
  const dialBack = createDialBack(node, signal);
  const nearOf = new Map<string, readonly Multiaddr[]>();

  const othersFor = (asker: string, isNear: boolean): Multiaddr[] =>
    peers
      .connected()
      .filter((peer) => peer !== asker)
      .flatMap((peer) => [
        ...peers.addressesOf(peer).filter(isPublic).slice(0, 2),
        ...(isNear ? (nearOf.get(peer) ?? []).slice(0, 2) : []),
      ])
      .slice(0, metPeersMax);

  return {
    requestBytesMax: meetingBytesMax,
    backlogBytesMax: 2 * meetingBytesMax,
    async respond(peer, bytes) {
      const { run, near, reach } = decodeMeetingRequest(bytes);
      log(() => `${shortName(peer)} requests addresses${run === runId ? '' : ' for another run'}`);
      if (run !== runId) return encodeOtherRun();
      const [connection] = node.getConnections(peerIdFromString(peer));
      if (!connection) throw new NetworkError(`${peer} disconnected`, { code: 'unavailable', peer });
      const observed = connection.remoteAddr;
      const isNear = !isFromAfar(connection);
      if (isNear) setNewest(nearOf, peer, near, nearPeersMax);
      return encodeMeetingAnswer({
        timeMs: Date.now(),
        observed,
        peers: othersFor(peer, isNear),
        reached: await dialBack(peer, observed, reach),
      });
    },
  };
}
