/** Where the other peers stand, by their own word. */

import type { PeerId } from '@murmuration/base';
import { derived, keepAtMost, once } from '../../collections.ts';
import {
  failuresForgiven,
  longAgo,
  membersMax,
  otherQuietMs,
  presencesCounted,
  presencesMax,
  presentMs,
  stopHolding,
  strangerShare,
  syncRetryMaxMs,
  syncRetryMs,
  voterQuietMs,
} from '../../defaults.ts';
import { ancestorAt } from '../../ledger/block-record.ts';
import { witnessesOf } from '../../roster.ts';
import type { Presence } from '../../statements/statement.ts';
import { type Machine, membersOf, needsState, openingOf, tipOf, votersOf } from '../machine.ts';
import { classOf } from './lottery.ts';
import { noticeConflict } from './rival-blocks.ts';
import type { PeerStanding } from './state.ts';
import { writable } from './state.ts';

const holdingsIn = once((holds: readonly string[]): ReadonlySet<string> => new Set(holds));

/** Takes a checked presence in. */
export function notePresence(machine: Machine, presence: Presence): void {
  const { peer, life, count, epoch, view, head, final, holds, opening, block } = presence;
  if (opening !== openingOf(machine)) {
    if (classOf(machine, peer) === 'stranger') return;
    writable(machine).elsewhere.delete(peer);
    writable(machine).elsewhere.set(peer, { life, count, opening, final, heardAt: machine.now });
    keepAtMost(writable(machine).elsewhere, presencesMax);
    return;
  }
  const known = machine.peers.standings.get(peer);
  if (!known) makePlace(machine, peer);
  const moved = known === undefined || final > known.final;
  const before = known?.block === block ? known.holds : [];
  writable(machine).standings.set(peer, {
    life,
    count,
    epoch,
    view,
    head,
    final,
    block,
    holds: holds.length > 0 ? [...before, holdingsIn(holds)].slice(-presencesCounted) : before,
    offers: presence.offers,
    alwaysOn: presence.alwaysOn,
    stops: holds.includes(stopHolding),
    failures: known?.failures ?? 0,
    retryAt: known && (!moved || known.failures >= failuresForgiven) ? known.retryAt : machine.now,
    heardAt: machine.now,
  });
  const ours = ancestorAt(tipOf(machine), final);
  if (ours && ours.block.id !== block) noticeConflict(machine);
}

/** Of a presence that is not taken in since it says nothing new its number counts. */
export function noteRepeated(machine: Machine, { peer, count }: Presence): void {
  const known = machine.peers.standings.get(peer);
  if (known) known.count = count;
}

/** Remembers that a member has just said something new, whatever it was. */
export function noteWord(machine: Machine, peer: PeerId): void {
  if (classOf(machine, peer) !== 'member') return;
  writable(machine).spokeAt.delete(peer);
  writable(machine).spokeAt.set(peer, machine.now);
  keepAtMost(writable(machine).spokeAt, membersMax);
}

/** A peer's newest presence, if it is recent and came after its last connection closed. */
export function recentStanding(machine: Machine, peer: PeerId): PeerStanding | undefined {
  const standing = machine.peers.standings.get(peer);
  const since = Math.max(machine.now - presentMs, machine.votes.partedAt.get(peer) ?? longAgo);
  return standing && standing.heardAt > since ? standing : undefined;
}

/** Whether a peer has said that it holds a contribution's delta. */
export const saysItHolds = (standing: PeerStanding | undefined, holding: string): boolean =>
  standing?.holds.some((holds) => holds.has(holding)) ?? false;

/** Whether a presence is none that its sender signed after the newest that is known of it: it was sent again. */
export function isOutrun(machine: Machine, { peer, life, count, opening }: Presence): boolean {
  const known = (opening === openingOf(machine) ? machine.peers.standings : machine.peers.elsewhere).get(
    peer,
  );
  return known !== undefined && (life < known.life || (life === known.life && count <= known.count));
}

/** R230: Whether an outrun presence has holdings that still count. Its successors omit them. */
export function addsHoldings(machine: Machine, { peer, life, block, holds, opening }: Presence): boolean {
  const known = machine.peers.standings.get(peer);
  return (
    opening === openingOf(machine) &&
    known?.life === life &&
    known.block === block &&
    known.holds.length < presencesCounted &&
    holds.some((holding) => !saysItHolds(known, holding))
  );
}

/** Takes in the holdings of a checked, outrun presence, and nothing else of it. */
export function noteHoldings(machine: Machine, { peer, holds }: Presence): void {
  const known = machine.peers.standings.get(peer);
  if (known) writable(machine).standings.set(peer, { ...known, holds: [holdingsIn(holds), ...known.holds] });
}

/** Whether a checked presence says nothing that its sender has not said a short while ago. */
export function isRepeated(machine: Machine, presence: Presence): boolean {
  const { peer, life, epoch, view, head, block, holds, opening } = presence;
  const known = machine.peers.standings.get(peer);
  if (!known || opening !== openingOf(machine) || presence.offers || known.offers) return false;
  if (presence.alwaysOn || known.alwaysOn || holds.includes(stopHolding)) return false;
  const quietMs = votersOf(machine).includes(peer) ? voterQuietMs : otherQuietMs;
  return (
    known.life === life &&
    machine.now < known.heardAt + quietMs &&
    known.block === block &&
    known.epoch === epoch &&
    known.view === view &&
    known.head === head &&
    holds.every((holding) => saysItHolds(known, holding))
  );
}

/** Members have places of their own; of the others the one of the same class that was heard longest ago goes. */
function makePlace(machine: Machine, peer: PeerId): void {
  const peerClass = classOf(machine, peer);
  if (peerClass === 'member') return;
  const placesMax = peerClass === 'guest' ? presencesMax : Math.floor(presencesMax / strangerShare);
  const others = [...machine.peers.standings].filter(([other]) => classOf(machine, other) === peerClass);
  if (others.length < placesMax) return;
  const [oldest] = others.sort(([, a], [, b]) => a.heardAt - b.heardAt);
  if (oldest) writable(machine).standings.delete(oldest[0]);
}

/** Whether a peer's claim is believed: a sync that brought nothing is not repeated at once. */
export const mayHave = (machine: Machine, { retryAt }: PeerStanding): boolean => retryAt <= machine.now;

/** Voters whose final height is known, this peer among them, by that height: the highest first. */
const heardVoters: (machine: Machine) => readonly number[] = derived(
  (machine) => [tipOf(machine), machine.peers.standings.revision],
  (machine) =>
    votersOf(machine)
      .map((voter) =>
        voter === machine.init.self ? tipOf(machine).block.height : machine.peers.standings.get(voter)?.final,
      )
      .filter((final) => final !== undefined)
      .sort((a, b) => b - a),
);

/** How many voters must say the same, so that one of them is honest. */
const witnesses = (machine: Machine): number =>
  witnessesOf(machine.rules.run.quorum, votersOf(machine).length);

/**
 * The highest final height that so many voters claim that one of them is honest: what a liar claims alone holds nobody
 * up.
 */
export const witnessedFinal = (machine: Machine): number => heardVoters(machine)[witnesses(machine) - 1] ?? 0;

/** Whether this peer has final blocks left to fetch or apply. */
export const isSyncing = (machine: Machine): boolean =>
  witnessedFinal(machine) > tipOf(machine).block.height + 1 ||
  machine.chain.installing !== undefined ||
  needsState(machine) ||
  machine.chain.decided.length > 0;

/** Whether so many voters said where they stand that one of them is honest. */
export const isOriented = (machine: Machine): boolean => heardVoters(machine).length >= witnesses(machine);

/**
 * Peers that say they have this final height: those that never failed, members and connected ones first, then the
 * highest.
 */
export function aheadOf(machine: Machine, height: number): PeerId[] {
  const members = membersOf(machine);
  const rank = (peer: PeerId): number =>
    (members.includes(peer) ? 2 : 0) +
    (machine.peers.connected.has(peer) ? 1 : 0) -
    4 * Math.min(2, machine.peers.standings.get(peer)?.failures ?? 0);
  return [...machine.peers.standings]
    .filter(([, standing]) => standing.final >= height && mayHave(machine, standing))
    .sort(([a, left], [b, right]) => rank(b) - rank(a) || right.final - left.final)
    .map(([peer]) => peer);
}

/**
 * R320: A connected peer to ask if none of those ahead is connected. Their claims were forwarded, and in a star only the
 * hub can be reached.
 */
export function neighborFor(machine: Machine, ahead: readonly PeerId[]): PeerId | undefined {
  const { connected, standings } = machine.peers;
  if (ahead.some((peer) => connected.has(peer))) return undefined;
  const [best] = [...standings]
    .filter(([peer]) => connected.has(peer) && classOf(machine, peer) !== 'stranger')
    .filter(([, standing]) => mayHave(machine, standing))
    .sort(([, a], [, b]) => a.failures - b.failures || b.final - a.final);
  return best?.[0];
}

/** These peers are not asked again until they claim a higher height or a while has passed, longer each time. */
export function markEmpty(machine: Machine, peers: readonly PeerId[]): void {
  for (const peer of peers) {
    const standing = machine.peers.standings.get(peer);
    if (!standing) continue;
    const { failures } = standing;
    standing.failures++;
    // biome-ignore lint/plugin: a local timer
    standing.retryAt = machine.now + Math.min(syncRetryMaxMs, syncRetryMs * 2 ** Math.min(failures, 16));
  }
}

/** These peers had nothing when another one had: they are asked after the others until they have. */
export function passOver(machine: Machine, peers: readonly PeerId[]): void {
  for (const peer of peers) {
    const standing = machine.peers.standings.get(peer);
    if (standing) standing.failures = Math.max(1, standing.failures);
  }
}

/** Who has sent final blocks has them, also where its last word on where it stands is older. */
export function noteServed(machine: Machine, peer: PeerId): void {
  const standing = machine.peers.standings.get(peer);
  if (!standing) return;
  const { id, height } = tipOf(machine).block;
  const isNews = standing.final < height;
  writable(machine).standings.set(peer, {
    ...standing,
    failures: 0,
    ...(isNews && { final: height, block: id }),
  });
}

/** A connection to a peer has begun, or its last one has ended. */
export function noteConnection(machine: Machine, peer: PeerId, isOpen: boolean): void {
  if (isOpen) writable(machine).connected.add(peer);
  else writable(machine).connected.delete(peer);
}

/** Others have been heard, or none will be: this peer goes on. */
export function stopWaitingForPeers(machine: Machine): void {
  writable(machine).heard = true;
}
