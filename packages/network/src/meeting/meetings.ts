/**
 * Asks each peer of the run that connects who else is there, and now and then one of them whether we can be reached. A
 * peer that does not know the protocol is left alone: it is found by the DHT.
 */

import type { PeerInfo } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { Multiaddr } from '@multiformats/multiaddr';
import type { PeerId, Random } from '@murmuration/base';
import { isFromAfar, isPublic, isPunched } from '../addresses/address.ts';
import type { NearAddresses } from '../addresses/near-addresses.ts';
import type { OwnAddresses } from '../addresses/own-addresses.ts';
import type { ReachabilityWatch } from '../addresses/reachability.ts';
import { isWebSocket } from '../addresses/websocket-endpoint.ts';
import type { RunPeers } from '../connections/run-peers.ts';
import { meetingBytesMax, meetingProtocol, otherRunMs } from '../defaults.ts';
import { reasonOf } from '../errors.ts';
import { limited } from '../limited.ts';
import { createLog, shortName } from '../log.ts';
import { ask, type RunComponents } from '../streams/ask.ts';
import { decodeMeetingAnswer, encodeMeetingRequest, type MeetingAnswer } from './meeting-wire.ts';

const log = createLog('network:meeting');

export interface MeetingsComponents extends RunComponents {
  readonly random: Random;
  readonly own: OwnAddresses;
  readonly near: NearAddresses;
  readonly reachability: ReachabilityWatch;
  readonly peers: RunPeers;
  meet(peer: Pick<PeerInfo, 'id' | 'multiaddrs'>): void;
}

const inWords = ({ observed, peers, reached }: MeetingAnswer): string => {
  const tried = reached.map(({ address, outcome }) => `, ${address}: ${outcome}`);
  return `observed this peer at ${observed} and sent ${peers.length} addresses${tried.join('')}`;
};

export class Meetings {
  readonly #components: MeetingsComponents;
  #isAsking = false;

  constructor(components: MeetingsComponents) {
    this.#components = components;
  }

  /** Meets whom a newly connected peer knows. */
  async introduce(peer: PeerId): Promise<void> {
    const answer = await this.#ask(peer, []).catch(() => undefined);
    if (!answer) return;
    const { reachability } = this.#components;
    const seesUs = this.#seesUs(peer);
    reachability.noteMeeting(seesUs ? answer : { timeMs: answer.timeMs });
    this.#meetAll(answer, this.#isNear(peer));
    if (seesUs && reachability.isDue) await this.#checkBy(peer, answer.observed);
  }

  /** Whether a peer says that it follows another run; one that does not answer soon has not said so. */
  async isOfOtherRun(peer: PeerId): Promise<boolean> {
    if (this.#components.peers.has(peer)) return false;
    const answer = limited(otherRunMs, this.#components.signal, (signal) => this.#ask(peer, [], signal));
    return answer.then(
      (met) => met === undefined,
      () => false,
    );
  }

  /** Asks one of the connected peers to dial back, if it is time. */
  async check(): Promise<void> {
    const { peers, reachability } = this.#components;
    if (!reachability.isDue || this.#isAsking) return;
    const judges = peers.connected().filter((peer) => !this.#isNear(peer) && this.#seesUs(peer));
    const judge = judges[this.#components.random.below(Math.max(1, judges.length))];
    if (!judge) return;
    const answer = await this.#ask(judge, []).catch(() => undefined);
    if (answer) await this.#checkBy(judge, answer.observed);
  }

  async #checkBy(peer: PeerId, observed: Multiaddr): Promise<void> {
    const { own, reachability } = this.#components;
    const candidates = reachability.candidates(observed);
    if (candidates.length === 0 || this.#isAsking) return;
    this.#isAsking = true;
    try {
      const answer = await this.#ask(peer, candidates);
      if (answer && reachability.note(peer, answer.reached)) await own.refresh();
    } catch {
      // Another peer is asked at the next turn.
    } finally {
      this.#isAsking = false;
    }
  }

  #isNear(peer: PeerId): boolean {
    const [connection] = this.#components.node.getConnections(peerIdFromString(peer));
    return connection !== undefined && !isFromAfar(connection);
  }

  /** On a WebSocket the other peer may see a proxy's address instead of ours, and must not dial that back. A punched hole needs no open port. */
  #seesUs(peer: PeerId): boolean {
    const connections = this.#components.node.getConnections(peerIdFromString(peer));
    return !connections.some((each) => isWebSocket(each.remoteAddr) || isPunched(each));
  }

  async #ask(
    peer: PeerId,
    reach: readonly Multiaddr[],
    signal: AbortSignal = this.#components.signal,
  ): Promise<MeetingAnswer | undefined> {
    const near = this.#isNear(peer) ? this.#components.own.near() : [];
    const request = encodeMeetingRequest(this.#components.runId, near, reach);
    const answerMax = meetingBytesMax;
    try {
      const answer = await ask(
        { protocol: meetingProtocol, request, answerMax, peer, signal },
        decodeMeetingAnswer,
        this.#components,
      );
      log(() => `${shortName(peer)} ${answer ? inWords(answer) : 'follows another run'}`);
      return answer;
    } catch (error) {
      log(() => `${shortName(peer)} did not respond: ${reasonOf(error)}`);
      throw error;
    }
  }

  #meetAll({ peers }: MeetingAnswer, isNear: boolean): void {
    const addressesOf = new Map<string, Multiaddr[]>();
    for (const address of peers) {
      const peer = address.getComponents().findLast(({ name }) => name === 'p2p')?.value;
      if (peer === undefined || (!isNear && !isPublic(address))) continue;
      this.#components.near.add(address);
      addressesOf.set(peer, [...(addressesOf.get(peer) ?? []), address]);
    }
    for (const [peer, multiaddrs] of addressesOf)
      this.#components.meet({ id: peerIdFromString(peer), multiaddrs });
  }
}
