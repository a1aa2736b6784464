/** Changes of the roster that somebody signed, or that the ledger itself calls for, until a block carries them. */

import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../../block.ts';
import { changesMax, keepUpBlocks, rekeyEvery, requestsMax } from '../../defaults.ts';
import type { BlockRecord } from '../../ledger/block-record.ts';
import {
  type Change,
  changeOf,
  checkChanges,
  encodeChange,
  staleChange,
  whyUnearned,
} from '../../ledger/roster-change.ts';
import { parseRequest } from '../../statements/request.ts';
import type { DurableRecord } from '../interface.ts';
import { headOf, type Machine, tipOf } from '../machine.ts';
import { knowsMembers, onlineAlwaysOn } from '../peers/always-on.ts';
import { isCoordinator, onlineCoordinators } from '../peers/coordinators.ts';
import { inOrder } from '../peers/lottery.ts';
import { convictions } from '../votes/accusations.ts';
import { ownRekey } from '../votes/own-signatures.ts';
import { isStopping, seatsAfterStop } from './clean-stop.ts';
import { agreedEnd, endNow } from './endings.ts';
import { ownRequests } from './own-requests.ts';
import { changesTo, seatChanges } from './seats.ts';
import { writable } from './state.ts';

const keyOfChange = ({ kind, peer }: Change): string => `${kind}/${peer}`;

/** Why a change cannot be in the block after the newest final one. */
export const stalenessOf = (machine: Machine, change: Change): string | undefined => {
  const { state, block } = tipOf(machine);
  return staleChange(change, machine.rules, state, block.height + 1);
};

export const knowsChange = (machine: Machine, change: Change): boolean =>
  machine.work.changes.has(keyOfChange(change));

/** Keeps a checked change until a block carries it. Returns whether there was room. */
export function noteChange(machine: Machine, change: Change, statement: Uint8Array): boolean {
  if (machine.work.changes.size >= requestsMax) return false;
  writable(machine).changes.set(keyOfChange(change), { change, statement });
  if (change.kind === 'rekey') {
    const height = tipOf(machine).block.height + 2 * rekeyEvery;
    const record = { key: `rekey/${change.peer}`, height, bytes: statement };
    machine.out.persist.push({ kind: 'persist', record });
  }
  return true;
}

/** Renewals of vote keys that earlier lives heard of: founders who reopen a run with this peer's folder need them. */
export function restoreRenewals(machine: Machine, records: readonly DurableRecord[]): void {
  for (const { key, bytes } of records) {
    if (!key.startsWith('rekey/')) continue;
    const change = changeOf('rekey', bytes);
    if (!stalenessOf(machine, change)) noteChange(machine, change, bytes);
  }
}

/** All known renewals that wait for a block, ours among them. */
export function renewalsOf(machine: Machine): readonly Uint8Array[] {
  const own = ownRekey(machine);
  const heard = [...machine.work.changes.values()].flatMap(({ change }) =>
    change.kind === 'rekey' && change.peer !== machine.init.self ? [change.request.bytes] : [],
  );
  return own ? [own.bytes, ...heard] : heard;
}

/** Drops what a settled block has made needless or impossible. */
export function sweepChanges(machine: Machine): void {
  for (const [key, { change }] of machine.work.changes)
    if (stalenessOf(machine, change)) writable(machine).changes.delete(key);
}

/** Members that were silent for too long. */
function silentIn(machine: Machine, { state, block }: BlockRecord): Change[] {
  const { silentAfter } = machine.rules.run.membership;
  return state.members
    .filter(({ contributed }) => silentAfter > 0 && block.height + 1 - contributed > silentAfter)
    .map(({ peer }) => ({ kind: 'silent', peer, value: peer }));
}

/** Guests that have earned membership, the best in rank first. */
function earnedIn(machine: Machine, { state }: BlockRecord): Change[] {
  const changes = state.guests
    .filter(({ peer }) => !isCoordinator(machine, peer))
    .map(({ peer }): Change => ({ kind: 'earned', peer, value: peer }))
    .filter(({ peer }) => !whyUnearned(machine.rules.run, state, peer));
  return inOrder(machine, changes, ({ peer }) => peer);
}

/** What we ask for ourselves, when it is our turn to propose. */
const ownChanges = (machine: Machine): Change[] =>
  ownRequests(machine).map((bytes) => changeOf(parseRequest(bytes).kind, bytes));

/** Who is invited and still catching up would only slow the epoch down. Who has earned it shows that it is there. */
export const isReadyFor = (machine: Machine, { kind, peer }: Change): boolean =>
  kind !== 'admit' ||
  (machine.peers.standings.get(peer)?.final ?? -1) >= machine.chain.settled.block.height - keepUpBlocks;

/** R155: A guest's delta may enter a block after it has stopped. A seat would then stall those who stay. */
function isOnline(machine: Machine, peer: PeerId, contributions: readonly Contribution[]): boolean {
  const { init, peers, votes } = machine;
  if (isStopping(machine, peer)) return false;
  if (!init.handsOver || peer === init.self || peers.connected.has(peer)) return true;
  return !votes.partedAt.has(peer) && contributions.some(({ author }) => author === peer);
}

function nextSeats(
  machine: Machine,
  contributions: readonly Contribution[],
  leaving: readonly PeerId[],
): readonly Change[] {
  const head = headOf(machine);
  const { members, guests } = head.state;
  return seatChanges(machine.rules.run, head.state, {
    height: head.block.height + 1,
    contributions,
    silent: peersOf(silentIn(machine, head)),
    earned: peersOf(earnedIn(machine, head))
      .filter((peer) => isOnline(machine, peer, contributions))
      .slice(0, changesMax),
    coordinators: onlineCoordinators(machine),
    alwaysOn: onlineAlwaysOn(machine),
    leaving,
    connected: [...members, ...guests.filter(({ tokens }) => tokens > 0).toReversed()]
      .map(({ peer }) => peer)
      .filter((peer) => peer === machine.init.self || machine.peers.connected.has(peer)),
  });
}

/** The changes that the next block on the head may carry in `bytesMax`: one per peer, sorted, only on a final head. */
export function chooseChanges(
  machine: Machine,
  bytesMax: number,
  contributions: readonly Contribution[],
): readonly Change[] {
  const head = headOf(machine);
  const height = head.block.height + 1;
  if (machine.provisional || head !== tipOf(machine) || height === endNow(machine).rounds) return [];
  const signed = [...machine.work.changes.values()].map(({ change }) => change);
  let chosen: readonly Change[] = [];
  const take = (added: readonly Change[]): boolean => {
    const together = sorted([...chosen, ...added]);
    const bytes = together.reduce((sum, change) => sum + encodeChange(change).length, 0);
    const fits = together.length <= changesMax && bytes <= bytesMax;
    if (!fits || checkChanges(together, machine.rules, head.state, height)) return false;
    chosen = together;
    return true;
  };
  const heirs = seatsAfterStop(machine);
  if (heirs && take(changesTo(heirs, head.state))) return chosen;
  const end = agreedEnd(machine);
  const { trusted } = machine.rules.run;
  const asked = [...(end ? [end] : []), ...convictions(machine), ...ownChanges(machine), ...signed];
  const leaves = asked.filter(({ kind }) => trusted?.alwaysOn && kind === 'leave').slice(0, 1);
  if (leaves.length > 0 && knowsMembers(machine))
    take([...leaves, ...nextSeats(machine, contributions, peersOf(leaves))]);
  for (const change of asked)
    if (isReadyFor(machine, change) && !(leaves.length > 0 && change.kind === 'leave')) take([change]);
  if (trusted) {
    if (chosen.length === 0 && (!trusted.alwaysOn || knowsMembers(machine)))
      take(nextSeats(machine, contributions, []));
    return chosen;
  }
  for (const change of silentIn(machine, head)) take([change]);
  const earned = earnedIn(machine, head).slice(0, changesMax);
  for (let count = earned.length; count > 0 && !take(earned.slice(0, count)); count--);
  return chosen;
}

const peersOf = (changes: readonly Change[]): readonly PeerId[] => changes.map(({ peer }) => peer);

const sorted = (changes: readonly Change[]): Change[] =>
  [...changes].sort((a, b) => (a.peer < b.peer ? -1 : 1));
