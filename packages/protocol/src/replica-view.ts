import { hasConverged } from './ledger/convergence.ts';
import { totalOf } from './ledger/sample-counts.ts';
import type { ReplicaView } from './machine/interface.ts';
import {
  epochOf,
  hasDiverged,
  headOf,
  isMember,
  type Machine,
  membersOf,
  tipOf,
  votersOf,
} from './machine/machine.ts';
import { peersMissing } from './machine/peers/first-peers.ts';
import { isOriented, isSyncing, recentStanding, witnessedFinal } from './machine/peers/peer-activity.ts';
import { quorum } from './machine/votes/views.ts';
import { uncountedVoters } from './machine/votes/vote-key.ts';
import { endNow } from './machine/work/endings.ts';
import { hasTurn, waitingOwn } from './machine/work/own-contributions.ts';
import { renewalsOf } from './machine/work/waiting-changes.ts';
import type { LedgerState } from './state.ts';

function phaseOf(machine: Machine): ReplicaView['phase'] {
  if (!machine.started) return 'starting';
  if (machine.peers.conflicted) return 'conflict';
  if (hasDiverged(machine)) return 'diverged';
  if (isSyncing(machine)) return 'syncing';
  return machine.chain.ended ? 'ended' : 'running';
}

/** A member that was alone at its start goes on by itself; a guest waits until it hears where the voters stand. */
const isIntroduced = (machine: Machine): boolean =>
  isMember(machine) ? machine.peers.heard || membersOf(machine).length === 1 : isOriented(machine);

/** A voter's messages may arrive through other peers. */
const lacksQuorum = (machine: Machine): boolean =>
  votersOf(machine).filter(
    (peer) =>
      peer === machine.init.self || machine.peers.connected.has(peer) || recentStanding(machine, peer),
  ).length < quorum(machine);

export interface RosterView extends ReplicaView {
  /** In a trusted run: too few voters are online. */
  readonly lacksQuorum?: boolean;
  /** At `head`. */
  readonly roster?: Pick<LedgerState, 'members' | 'guests' | 'convicted' | 'samples'>;
}

export function viewOf(machine: Machine): RosterView {
  const head = headOf(machine).block;
  const { members, guests, convicted, samples } = headOf(machine).state;
  const final = machine.chain.settled.block;
  const waiting = waitingOwn(machine).map(({ contribution }) => contribution);
  const phase = phaseOf(machine);
  const end = endNow(machine);
  const observes = machine.init.role === 'observer';
  const missing = peersMissing(machine);
  const uncounted = uncountedVoters(machine, votersOf(machine));
  return {
    role: observes ? 'observer' : isMember(machine) ? 'member' : 'guest',
    epoch: epochOf(machine),
    view: machine.votes.view,
    opens: machine.chain.settled.next,
    rekeys: renewalsOf(machine),
    members: membersOf(machine),
    voters: votersOf(machine),
    ...(machine.rules.run.trusted && {
      guests: tipOf(machine).state.guests,
      lacksQuorum: lacksQuorum(machine),
    }),
    roster: { members, guests, convicted, ...(samples && { samples }) },
    head: { block: head.id, height: head.height },
    final: { block: final.id, height: final.height, stateRoot: final.stateRoot },
    mayContribute:
      phase === 'running' &&
      !observes &&
      (!machine.rules.run.pools || isMember(machine)) &&
      missing === 0 &&
      hasTurn(machine, waiting) &&
      !machine.work.gone &&
      !machine.speech.stop &&
      head.height < end.rounds &&
      isIntroduced(machine),
    end,
    endings: [...machine.work.endings.values()].map(({ ending: { founder, number, rounds } }) => ({
      founder,
      number,
      rounds,
    })),
    waiting,
    phase,
    known: tipOf(machine).block.height,
    behind: Math.max(0, witnessedFinal(machine) - tipOf(machine).block.height),
    tokens: machine.chain.settled.state.tokens,
    evaluations: machine.chain.settled.state.evaluations,
    ...(hasConverged(headOf(machine).state) && { converged: true }),
    ...scheduleAt(headOf(machine)),
    ...(missing > 0 && { peersMissing: missing }),
    ...(uncounted.length > 0 && { uncounted }),
    ...(final.height === machine.rules.run.follows?.height && {
      unheard: votersOf(machine).filter(
        (peer) => peer !== machine.init.self && !machine.peers.standings.has(peer),
      ),
    }),
    recovery: undefined,
  };
}

function scheduleAt({ block, state }: ReturnType<typeof headOf>): Pick<ReplicaView, 'schedule'> {
  const { samples, restartedAt = 0 } = state;
  return samples ? { schedule: { samples: totalOf(samples), round: block.height - restartedAt } } : {};
}
