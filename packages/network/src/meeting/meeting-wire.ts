/**
 * `/murmuration/meet/1` on the wire: one length-prefixed request, one length-prefixed answer, both canonical dag-cbor.
 *
 *   request  { run, near, reach }          near: private addresses of the asker, for peers of its own network
 *                                          reach: own addresses that the other is to dial back
 *   answer   { time, observed, peers, reached }  or  { refused: 'other-run' }
 *                                          time: the clock, in ms; observed: the asker's address as seen from there
 *                                          peers: addresses of other peers of the run, each with its id
 *                                          reached: [address, outcome], for those of `reach` that were tried
 */

import type { Multiaddr } from '@multiformats/multiaddr';
import { type Cid, encodeCbor } from '@murmuration/base';
import { addressIn } from '../addresses/address.ts';
import type { DialOutcome } from '../addresses/dial-outcome.ts';
import type { Tried } from '../addresses/reachability.ts';
import { meetingAddressesMax, metPeersMax } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import { decodeObject } from '../streams/ask.ts';

export interface MeetingRequest {
  readonly run: string;
  readonly near: readonly Multiaddr[];
  readonly reach: readonly Multiaddr[];
}

export interface MeetingAnswer {
  readonly timeMs: number;
  readonly observed: Multiaddr;
  readonly peers: readonly Multiaddr[];
  readonly reached: readonly Tried[];
}

const outcomes = {
  connected: true,
  silent: true,
  refused: true,
  'unknown-name': true,
  'no-route': true,
  'other-peer': true,
  'other-run': true,
  'not-admitted': true,
  'no-handshake': true,
  foreign: true,
  failed: true,
} as const satisfies Readonly<Record<DialOutcome, true>>;

const broken = (what: string): NetworkError =>
  new NetworkError(`meeting: expected ${what}`, { code: 'bad-message' });

function addressesOf(list: unknown, countMax: number): Multiaddr[] {
  if (!Array.isArray(list) || list.length > countMax) throw broken(`at most ${countMax} addresses`);
  return list.map((text) => addressIn(text, 'meeting'));
}

function triedOf(pair: unknown): Tried {
  const [address, outcome] = Array.isArray(pair) ? (pair as unknown[]) : [];
  // A later version may tell apart what this one does not.
  const known = typeof outcome === 'string' && outcome in outcomes ? (outcome as DialOutcome) : 'failed';
  return { address: addressIn(address, 'meeting'), outcome: known };
}

export const encodeMeetingRequest = (run: Cid, near: readonly Multiaddr[], reach: readonly Multiaddr[]) => ({
  run,
  near: near.slice(0, meetingAddressesMax).map(String),
  reach: reach.slice(0, meetingAddressesMax).map(String),
});

/** `NetworkError` `bad-message` on anything but a request. */
export function decodeMeetingRequest(bytes: Uint8Array): MeetingRequest {
  const { run, near, reach } = decodeObject(bytes, 'meeting request');
  if (typeof run !== 'string') throw broken('a run');
  return {
    run,
    near: addressesOf(near, meetingAddressesMax),
    reach: addressesOf(reach, meetingAddressesMax),
  };
}

export const encodeMeetingAnswer = ({ timeMs, observed, peers, reached }: MeetingAnswer): Uint8Array =>
  encodeCbor({
    time: timeMs,
    observed: observed.toString(),
    peers: peers.map(String),
    reached: reached.map(({ address, outcome }) => [address.toString(), outcome]),
  });

export const encodeOtherRun = (): Uint8Array => encodeCbor({ refused: 'other-run' });

/** `undefined` from a peer of another run; `NetworkError` `bad-message` on anything but an answer. */
export function decodeMeetingAnswer(bytes: Uint8Array): MeetingAnswer | undefined {
  const { refused, time, observed, peers, reached } = decodeObject(bytes, 'meeting answer');
  if (refused === 'other-run') return undefined;
  if (typeof time !== 'number' || !Array.isArray(reached) || reached.length > meetingAddressesMax)
    throw broken('a time and what was reached');
  return {
    timeMs: time,
    observed: addressIn(observed, 'meeting'),
    peers: addressesOf(peers, metPeersMax),
    reached: reached.map(triedOf),
  };
}
