/**
 * Who exists inside a replica. One `Machine` per replica holds everything that changes, in parts. Each part belongs to
 * one room, which declares it in its `state.ts` and alone writes it, by `writable(machine)`; all others see it
 * read-only.
 *
 *   peers      where the others stand, and what they may cost us         machine/peers
 *   votes      votes, certificates, proposals of the undecided views     machine/votes
 *   work       contributions, their blobs, changes of the roster         machine/work
 *   chain      which blocks are known, applied, final; the engine        machine/chain
 *   round      whether the current height may be closed                  machine/rounds
 *   speech     what we have said, and when we say it again               machine/publishing
 *   recovery   the machine beside this one, where an epoch has stalled   recovery
 *
 * An event changes one part (receiving/, replica.ts). Then `runUntilIdle` lets every room take the steps that have
 * become possible, until nothing moves. Effects gather in `out` and leave in the order: persist, serve, publish, rest.
 */
import type { Cid, PeerId } from '@murmuration/base';
import type { Seen } from '../collections.ts';
import type { BlockRecord } from '../ledger/block-record.ts';
import type { Recovery } from '../recovery/state.ts';
import { memberOf } from '../roster.ts';
import type { Rules } from '../rules.ts';
import { memberPeers } from '../state.ts';
import type { Opening } from '../statements/opening.ts';
import type { EpochId } from '../statements/vote.ts';
import type { Chain } from './chain/state.ts';
import type { Effect, ReplicaComponents, ReplicaInit } from './interface.ts';
import type { Peers } from './peers/state.ts';
import type { Speech } from './publishing/state.ts';
import type { Round } from './rounds/state.ts';
import type { Votes } from './votes/state.ts';
import type { Work } from './work/state.ts';

export interface Machine {
  readonly init: ReplicaInit;
  readonly components: ReplicaComponents;
  readonly rules: Rules;
  /** The block that the chain begins with: of the run, or the fork. */
  readonly genesis: BlockRecord;
  /** The opening whose recovery this machine is of; absent for the regular one. */
  readonly provisional: Opening | undefined;

  now: number;
  started: boolean;
  startedAt: number;
  readonly timers: Map<string, number>;
  readonly out: {
    readonly persist: Effect[];
    readonly serve: Effect[];
    readonly statements: Uint8Array[];
    /** What goes in a message of its own: a message is passed on whole where one statement in it is new. */
    readonly repeated: Uint8Array[];
    readonly rest: Effect[];
    readonly forget: Effect[];
  };

  readonly peers: Seen<Peers>;
  readonly votes: Seen<Votes>;
  readonly work: Seen<Work>;
  readonly chain: Seen<Chain>;
  readonly round: Seen<Round>;
  readonly speech: Seen<Speech>;
  readonly recovery: Seen<Recovery>;
}

/** The newest block known to be final, applied or not. Its state rules the epoch. */
export const tipOf = (machine: Machine): BlockRecord => machine.chain.decided.at(-1) ?? machine.chain.settled;

/** The newest block that the engine stands at. */
export const headOf = (machine: Machine): BlockRecord =>
  machine.chain.applied.at(-1) ?? machine.chain.settled;

export const votersOf = (machine: Machine): readonly PeerId[] => tipOf(machine).state.voters;
export const membersOf = (machine: Machine): readonly PeerId[] => memberPeers(tipOf(machine).state);
export const epochOf = (machine: Machine): number => tipOf(machine).next.epoch;
export const epochIdOf = (machine: Machine): EpochId => tipOf(machine).next;

/** Whether this peer belongs to the current roster. */
export const isMember = (machine: Machine): boolean =>
  machine.init.role !== 'observer' && memberOf(tipOf(machine).state, machine.init.self) !== undefined;

/** R140: Whether a peer's deltas are waited for and proposed as those of a member. */
export const countsAsMember = (machine: Machine, peer: PeerId): boolean =>
  machine.rules.run.trusted !== undefined || membersOf(machine).includes(peer);

/** The name of the opening whose recovery this machine is of. */
export const openingOf = ({ provisional, genesis }: Machine): Cid | null =>
  provisional ? genesis.next.opened : null;

/** Whether our θ is not what a certificate says. */
export const hasDiverged = ({ chain: { theta } }: Machine): boolean =>
  theta === 'wrong' || theta === 'given-up';

/** Whether the engine must get the state of a final block, newer or older than what it stands at. */
export const needsState = ({ chain: { theta } }: Machine): boolean => theta === 'lost' || theta === 'wrong';

/** Whether this peer takes no block any more: it saw two histories, or diverged again after it was mended. */
export const isStopped = (machine: Machine): boolean =>
  machine.peers.conflicted || machine.chain.theta === 'given-up';

/** Sets, moves or clears a timer. */
export function setTimer(machine: Machine, name: string, at: number | undefined): void {
  if (machine.timers.get(name) === at) return;
  if (at === undefined) machine.timers.delete(name);
  else machine.timers.set(name, at);
  machine.out.rest.push({ kind: 'timer', name, at });
}

export const report = (machine: Machine, value: Extract<Effect, { kind: 'report' }>['report']): void => {
  machine.out.rest.push({ kind: 'report', report: value });
};
