/** What a peer says of itself: where it stands, and what it holds. */

import { decodeCbor, encodeCbor, genesisHeightOf, type PeerId } from '@murmuration/base';
import { derived } from '../../collections.ts';
import {
  farewellMs,
  holdingsDelayMs,
  holdsMax,
  spareDelayMs,
  spareShare,
  standInRepeats,
  stopHolding,
} from '../../defaults.ts';
import type { Presence } from '../../statements/statement.ts';
import type { DurableRecord } from '../interface.ts';
import { countsAsMember, epochOf, headOf, isMember, type Machine, openingOf, votersOf } from '../machine.ts';
import { isAlwaysOn } from '../peers/always-on.ts';
import { offersToVote } from '../peers/coordinators.ts';
import { offersToTrain } from '../peers/first-peers.ts';
import { recentStanding } from '../peers/peer-activity.ts';
import { expectedMembers, isSilent } from '../rounds/readiness.ts';
import { keepForever, signPresence } from '../votes/own-signatures.ts';
import { quorum } from '../votes/views.ts';
import { isHeld } from '../work/blobs.ts';
import { offersToInherit } from '../work/clean-stop.ts';
import { isKnownToBeHeld } from '../work/pool.ts';
import type { PoolEntry } from '../work/state.ts';
import { writable } from './state.ts';

const held: (machine: Machine) => readonly PoolEntry[] = derived(
  (machine) => [machine.work.pool.revision, machine.work.blobs.revision],
  (machine) =>
    [...machine.work.pool.values()]
      .filter(({ contribution, isCopy }) => !isCopy && isHeld(machine, contribution))
      .slice(-holdsMax)
      .sort((a, b) => (a.holding < b.holding ? -1 : 1)),
);

export const isVoter = (machine: Machine): boolean => votersOf(machine).includes(machine.init.self);

/**
 * Whether this peer voted in an epoch that others may not know to have ended: they need its last votes. A quorum of the
 * next voters can go on, and bring the others along.
 */
export function isFormerVoter(machine: Machine): boolean {
  const { now } = machine;
  const { votedAt, lastVote } = machine.votes;
  const { settled } = machine.chain;
  const { standings: peers } = machine.peers;
  if (isVoter(machine) || now >= votedAt + farewellMs) return false;
  const knows = (voter: PeerId): boolean =>
    lastVote.has(voter) || (peers.get(voter)?.final ?? 0) >= settled.block.height;
  return votersOf(machine).filter(knows).length < quorum(machine);
}

/** What a voter holds and has not said at this final block, as far as no quorum is known to hold it. */
function unsaid(machine: Machine): readonly PoolEntry[] {
  const { published } = machine.speech;
  const { settled } = machine.chain;
  if (!isVoter(machine)) return [];
  const before = published.of === settled.block.id ? published.holdings : new Set();
  return held(machine).filter((entry) => !before.has(entry.holding) && !isKnownToBeHeld(machine, entry));
}

/** Whether a proposer may still choose what goes into the next block. */
const isOpenRound = ({ round: { readyAt }, votes: { view, views } }: Machine): boolean =>
  readyAt !== undefined && views.get(view)?.proposal === undefined;

/** R225: A delta on the head, by which a resting voter shows its rest before it is ready. Two would wait for each other. */
function signOfRest(machine: Machine): PoolEntry | undefined {
  if (!machine.round.rests || !isVoter(machine) || !expectedMembers(machine).includes(machine.init.self))
    return;
  const { published } = machine.speech;
  const onHead = held(machine).filter(
    ({ contribution: { author, baseHeight } }) =>
      baseHeight === headOf(machine).block.height && countsAsMember(machine, author),
  );
  const isSaid = ({ holding }: PoolEntry): boolean => published.holdings.has(holding);
  return published.of === machine.chain.settled.block.id && onHead.some(isSaid) ? undefined : onHead[0];
}

/**
 * What others should learn of that. Members' deltas are waited for until we are ready, and there is a proposal soon
 * after; guests' are only taken if they are known to be held by then, so that they are said at other times, too.
 */
export function worthSaying(machine: Machine): readonly string[] {
  const isOpen = isOpenRound(machine);
  const chosen = unsaid(machine).filter(
    ({ contribution }) => isOpen || !countsAsMember(machine, contribution.author),
  );
  const sign = signOfRest(machine);
  if (sign && !chosen.includes(sign)) chosen.push(sign);
  return chosen.map(({ holding }) => holding).sort();
}

/** Whether others should learn what we hold: there is more than we have said, and it makes a difference. */
export const holdingsChanged = (machine: Machine): boolean =>
  (isOpenRound(machine) && unsaid(machine).length > 0) || signOfRest(machine) !== undefined;

/** Whether the next blocks may admit us, if we are there. Who earns membership shows that by its contributions. */
export const asksForMembership = (machine: Machine): boolean =>
  (!isMember(machine) && (machine.work.invitation !== undefined || isAlwaysOn(machine))) ||
  offersToVote(machine);

/** R344: Whether the run stands still, and no voter that is online tells lagging peers of our final block. */
export function standsInForVoters(machine: Machine): boolean {
  const { height } = machine.chain.settled.block;
  if (machine.speech.repeats < standInRepeats || height === genesisHeightOf(machine.rules.run)) return false;
  const hasBlock = (voter: PeerId): boolean => (recentStanding(machine, voter)?.final ?? -1) >= height;
  return !isVoter(machine) && !votersOf(machine).some(hasBlock);
}

/**
 * Says where we stand, and what we hold beside what we have said at this final block. Who neither votes nor is about to
 * become a member is asked for nothing by anybody, and says nothing once training has started.
 */
export function publishPresence(machine: Machine): void {
  const isAsked = isVoter(machine) || isFormerVoter(machine) || asksForMembership(machine);
  if (isAsked || standsInForVoters(machine) || machine.provisional || offersToTrain(machine))
    sendPresence(machine, worthSaying(machine));
}

function offerOf(machine: Machine): Presence['offers'] {
  if (offersToVote(machine) || offersToInherit(machine)) return 'votes';
  return offersToTrain(machine) ? 'training' : undefined;
}

export function sendPresence(
  machine: Machine,
  holds: readonly string[],
  offers: Presence['offers'] = offerOf(machine),
): void {
  const { init } = machine;
  const { published, voice } = writable(machine);
  const { settled } = machine.chain;
  if (init.role === 'observer') return;
  if (published.of !== settled.block.id) published.holdings.clear();
  published.of = settled.block.id;
  published.at = machine.now;
  for (const holding of holds) published.holdings.add(holding);
  const presence: Presence = {
    peer: init.self,
    life: voice.life,
    count: ++voice.count,
    epoch: epochOf(machine),
    view: machine.votes.view,
    head: headOf(machine).block.height,
    final: settled.block.height,
    block: settled.block.id,
    holds: machine.speech.stop ? [stopHolding, ...holds].slice(0, holdsMax) : holds,
    opening: openingOf(machine),
    ...(offers && { offers }),
    ...(isAlwaysOn(machine) && { alwaysOn: true }),
  };
  machine.out.statements.push(signPresence(machine, presence));
}

/**
 * Somewhat more voters than a quorum, those who propose next and are not silent, say first what they hold; the others
 * when it has turned out that this was not enough.
 */
function speaksFirst(machine: Machine): boolean {
  const voters = votersOf(machine);
  const next = machine.votes.view % voters.length;
  const turns = [...voters.slice(next), ...voters.slice(0, next)].filter(
    (voter) => !isSilent(machine, voter),
  );
  return turns.indexOf(machine.init.self) < quorum(machine) + Math.ceil(voters.length / spareShare);
}

/** How long what we hold since we were ready is gathered. */
export const holdingsWait = (machine: Machine): number =>
  speaksFirst(machine) ? holdingsDelayMs : spareDelayMs;

/**
 * R230: A voter that is ready says what it holds, unless it can make no difference; who is invited, that it is there.
 */
export function publishHoldings(machine: Machine): void {
  const holds = worthSaying(machine);
  if (holds.length > 0 || asksForMembership(machine)) sendPresence(machine, holds);
}

/** What is said at once when we have become ready. */
export function publishReadiness(machine: Machine): void {
  if (speaksFirst(machine) || asksForMembership(machine)) publishHoldings(machine);
}

/** Everything that we hold once more: somebody may have missed what we said. */
export function repeatPresence(machine: Machine): void {
  writable(machine).published.of = undefined;
  publishPresence(machine);
}

/**
 * Begins a life whose presences come after those of all lives before it: by the record, and where that was put back, by
 * the clock.
 */
export function beginLife(machine: Machine, records: readonly DurableRecord[]): void {
  const { init, provisional } = machine;
  const { voice } = writable(machine);
  if (provisional || init.role === 'observer') return;
  const before = records.find(({ key }) => key === 'life');
  const next = before ? (decodeCbor(before.bytes) as number) + 1 : 0;
  voice.life = Math.max(Math.floor(init.wallMs), next);
  keepForever(machine, 'life', encodeCbor(voice.life));
}
