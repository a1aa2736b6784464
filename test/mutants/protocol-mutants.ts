/** Broken builds of the replica itself, and of the deltas that it counts on. */
import { decodeCbor } from '@murmuration/base';
import type { Contribution } from '@murmuration/protocol';
import { encodeList, listCid } from '../../packages/protocol/src/ledger/block-record.ts';
import { writable as votesOf } from '../../packages/protocol/src/machine/votes/state.ts';
import { writable as workOf } from '../../packages/protocol/src/machine/work/state.ts';
import type { MachineDoor } from '../../packages/protocol/src/recovery/two-machines.ts';
import {
  conflict,
  type Deed,
  deedOf,
  type Evidence,
} from '../../packages/protocol/src/statements/evidence.ts';
import { withEffects } from './changed-effects.ts';
import type { Mutant } from './mutant.ts';
import { type Replacement, replacing } from './replacement.ts';

/** Peers do not notice that a connection has ended. */
const nobodyParts = replacing(
  'protocol/src/machine/votes/view-patience.ts',
  'noteDisconnected',
  () => () => undefined,
);

const byCid = (a: Contribution, b: Contribution): number => (a.cid < b.cid ? -1 : 1);

/** Proposers list contributions in another order than that of their names, and nobody minds. */
const inAnyOrder: readonly Replacement[] = [
  replacing(
    'protocol/src/machine/work/pool.ts',
    'selectForBlock',
    (original) => (machine) => original(machine).reverse(),
  ),
  replacing(
    'protocol/src/ledger/next-state.ts',
    'nextState',
    (original) => (run, state, height, contributions, changes) =>
      original(run, state, height, contributions.toSorted(byCid), changes),
  ),
  replacing(
    'protocol/src/ledger/block-record.ts',
    'buildRecord',
    (original) => (rules, parent, id, header, headerBytes, announcements) => {
      const sorted = announcements.toSorted((a, b) => byCid(a.contribution, b.contribution));
      const list = listCid(encodeList(sorted), rules.hash);
      const { record, problem } = original(rules, parent, id, { ...header, list }, headerBytes, sorted);
      if (!record) return { problem };
      const contributions = announcements.map(({ contribution }) => contribution);
      const { execution } = record.block;
      const inputs = contributions.flatMap(({ cid }) =>
        execution.inputs.filter(({ contribution }) => contribution === cid),
      );
      const block = { ...record.block, contributions, execution: { ...execution, inputs } };
      return { record: { ...record, announcements, block } };
    },
  ),
];

/** Whether survivors carry home what a recovery did that is given up. */
const carrying = (carries: boolean): readonly Replacement[] => [
  withEffects(
    () => (effects) =>
      effects.map((effect) => (effect.kind === 'rewind' ? { ...effect, carry: carries } : effect)),
  ),
  replacing(
    'protocol/src/recovery/records.ts',
    'passedRecord',
    (original) => (opening, chain, height) => original(opening, chain, height, carries),
  ),
];

type Conflict = typeof conflict;

/** More statements of one peer count as a contradiction. */
const contradicting = (
  isContradiction: (a: Deed, b: Deed, original: Conflict) => boolean,
): readonly Replacement[] => [
  replacing(
    'protocol/src/statements/evidence.ts',
    'conflict',
    (original) => (a, b) => original(a, b) || isContradiction(a, b, original),
  ),
  replacing('protocol/src/statements/evidence.ts', 'parseEvidence', (original) => (bytes) => {
    try {
      return original(bytes);
    } catch (error) {
      const { body } = decodeCbor(bytes) as {
        readonly body: Record<'first' | 'second' | 'rekey', unknown> & Pick<Evidence, 'run' | 'peer'>;
      };
      const [first, second] = [deedOf(body.first), deedOf(body.second)];
      if (body.rekey !== null || !conflict(first, second)) throw error;
      return { run: body.run, peer: body.peer, first, second, rekey: undefined, bytes };
    }
  }),
];

const isSkipAfterNotarize = (a: Deed, b: Deed, original: Conflict): boolean =>
  a.act === 'notarize' && b.act === 'skip' && original({ ...a, act: 'finalize' }, b);

/** Records are written after the messages that follow from them. */
const recordsLast = (door: MachineDoor): MachineDoor => {
  const reorder = (effects: readonly ReturnType<MachineDoor['turn']>[number][]) => [
    ...effects.filter(({ kind }) => kind !== 'persist'),
    ...effects.filter(({ kind }) => kind === 'persist'),
  ];
  return {
    ...door,
    handle: (...event) => reorder(door.handle(...event)),
    turn: (...at) => reorder(door.turn(...at)),
  };
};

/** Views in which a vote is forgotten although they may still be decided. */
const viewsForgotten = 3;

export const protocolMutants: readonly Mutant[] = [
  {
    name: 'half of the voters are a quorum',
    breaks: 'G1',
    plan: 'halves',
    replacements: [
      replacing(
        'protocol/src/roster.ts',
        'quorumOf',
        (original) => (mode, voters) => (mode === 'crash' ? Math.ceil(voters / 2) : original(mode, voters)),
      ),
    ],
  },
  {
    name: 'certificates of ledger entries unchecked',
    breaks: 'G1',
    plan: 'forked-ledger',
    replacements: [
      replacing('protocol/src/statements/certificate.ts', 'checkFinality', () => () => undefined),
    ],
  },
  {
    name: 'contributions in any order',
    breaks: 'G2',
    plan: 'earned',
    replacements: inAnyOrder,
  },
  {
    name: 'notarized without comparing roots',
    breaks: 'G2',
    plan: 'wrong-execution',
    replacements: [
      replacing('protocol/src/machine/chain/apply-blocks.ts', 'examine', (original) => (machine, record) => {
        original(machine, record);
        return 'equal';
      }),
    ],
  },
  {
    name: 'the old values are rounded before an undo',
    breaks: 'G2',
    plan: 'slow-network',
    replacements: [
      replacing('delta/src/aggregate.ts', 'applyUpdate', (original) => (...update) => {
        const { indices, values } = original(...update);
        return { indices, values: values.map((value) => Math.round(value * 2 ** 20) / 2 ** 20) };
      }),
    ],
  },
  {
    name: 'what was notarized is forgotten with its proposer',
    breaks: 'G3',
    plan: 'forgotten-proposal',
    replacements: [
      replacing('protocol/src/machine/votes/own-signatures.ts', 'keepProposal', () => () => undefined),
    ],
  },
  {
    name: 'only its proposer repeats a notarized block',
    breaks: 'G3',
    plan: 'cut-from-dead-of-four',
    replacements: [
      replacing(
        'protocol/src/machine/publishing/rebroadcast.ts',
        'nextRebroadcast',
        (original) => (machine) => {
          const before = machine.out.repeated.length;
          const at = original(machine);
          const others = [...machine.votes.views.values()]
            .filter(({ proposal }) => proposal?.proposal.proposer !== machine.init.self)
            .map(({ proposal }) => proposal?.bytes);
          const repeated = machine.out.repeated.splice(before);
          machine.out.repeated.push(...repeated.filter((bytes) => !others.includes(bytes)));
          return at;
        },
      ),
    ],
  },
  {
    name: 'a view timer that never ends',
    breaks: 'G3',
    plan: 'dead-proposer',
    replacements: [
      replacing('protocol/src/machine/votes/view-patience.ts', 'viewEndsAt', () => () => undefined),
    ],
  },
  {
    name: 'dead proposers get their time',
    breaks: 'G3',
    plan: 'third-dead-4',
    replacements: [
      replacing(
        'protocol/src/machine/votes/views.ts',
        'startView',
        (original) => (machine, timeoutMs) =>
          original(machine, timeoutMs || machine.rules.run.round.viewTimeoutMs),
      ),
      nobodyParts,
    ],
  },
  {
    name: 'who has just gone is waited for',
    breaks: 'G3',
    plan: 'three-die-at-once',
    replacements: [nobodyParts],
  },
  {
    name: 'nothing is said again',
    breaks: 'G3',
    plan: 'halves',
    replacements: [
      replacing(
        'protocol/src/machine/publishing/rebroadcast.ts',
        'nextRebroadcast',
        (original) => (machine) => {
          const { statements, repeated } = machine.out;
          const before = [statements.length, repeated.length] as const;
          const at = original(machine);
          statements.splice(before[0]);
          repeated.splice(before[1]);
          return at;
        },
      ),
    ],
  },
  {
    name: 'certified work may be certified again',
    breaks: 'G4',
    plan: 'slow-network',
    replacements: [
      replacing('protocol/src/state.ts', 'recentNames', () => () => new Set()),
      replacing('protocol/src/state.ts', 'recentSlots', () => () => new Set()),
    ],
  },
  {
    name: 'own work stays in the parameters',
    breaks: 'G4',
    plan: 'calm',
    replacements: [replacing('protocol/src/machine/work/own-contributions.ts', 'ownIn', () => () => [])],
  },
  {
    name: 'nobody carries what was given up',
    breaks: 'G4',
    plan: 'survivors-alone',
    replacements: carrying(false),
  },
  {
    name: 'everybody carries what was given up',
    breaks: 'G4',
    plan: 'survivors-alone',
    replacements: carrying(true),
  },
  {
    name: 'accusations with unchecked signatures',
    breaks: 'G5',
    plan: 'forged-accusation',
    replacements: [
      replacing(
        'protocol/src/statements/evidence.ts',
        'checkEvidence',
        (original) => (evidence, rules) => original(evidence, { ...rules, verify: () => true }),
      ),
    ],
  },
  {
    name: 'votes of two epochs contradict each other',
    breaks: 'G5',
    plan: 'cross-epoch-accusation',
    replacements: contradicting((a, b, original) => original(a, { ...b, epoch: a.epoch, opened: a.opened })),
  },
  {
    name: 'a notarization and a skip contradict each other',
    breaks: 'G5',
    plan: 'replayed-accusation',
    replacements: contradicting(
      (a, b, original) => isSkipAfterNotarize(a, b, original) || isSkipAfterNotarize(b, a, original),
    ),
  },
  {
    name: 'convicts nobody',
    breaks: 'G5',
    plan: 'twins',
    replacements: [replacing('protocol/src/machine/votes/accusations.ts', 'convictions', () => () => [])],
  },
  {
    name: 'statements of the next epoch are rejected',
    breaks: 'G5',
    plan: 'late-guest',
    replacements: [
      replacing(
        'protocol/src/machine/receiving/receive.ts',
        'receiveMessage',
        (original) => (machine, bytes) => {
          const before = machine.peers.deferred.size;
          const judgement = original(machine, bytes);
          return machine.peers.deferred.size > before
            ? { verdict: 'reject', reason: 'statement of the next epoch' }
            : judgement;
        },
      ),
    ],
  },
  {
    name: 'no budget of signature checks',
    breaks: 'G6',
    plan: 'identity-flood',
    replacements: [
      replacing('protocol/src/machine/peers/budget.ts', 'mayCheck', () => () => true),
      replacing('protocol/src/machine/work/pool.ts', 'lacksRoom', () => () => undefined),
    ],
  },
  {
    name: 'views that last no longer than the first',
    breaks: 'G6',
    plan: 'slow-network',
    replacements: [
      replacing(
        'protocol/src/machine/votes/views.ts',
        'startView',
        (original) => (machine, timeoutMs) =>
          original(machine, Math.min(timeoutMs, machine.rules.run.round.viewTimeoutMs)),
      ),
    ],
  },
  {
    name: 'signatures kept for ever',
    breaks: 'G6',
    plan: 'long-away',
    replacements: [
      replacing('protocol/src/machine/chain/finality.ts', 'settle', (original) => (machine) => {
        const hasSettled = original(machine);
        machine.out.forget.length = 0;
        return hasSettled;
      }),
    ],
  },
  {
    name: 'ledger entries are asked for and never taken',
    breaks: 'G7',
    plan: 'minority',
    replacements: [
      replacing(
        'protocol/src/machine/chain/sync.ts',
        'onSynced',
        (original) => (machine, from) => original(machine, from, []),
      ),
    ],
  },
  {
    name: 'messages leave before records are written',
    breaks: 'G8',
    plan: 'crash-storm',
    replacements: [
      replacing(
        'protocol/src/recovery/recovery.ts',
        'createRecovering',
        (original) => (machine, door) => original(machine, recordsLast(door)),
      ),
    ],
  },
  {
    name: 'own votes not restored',
    breaks: 'G8',
    plan: 'slow-crashes',
    replacements: [
      replacing(
        'protocol/src/machine/votes/restored-signatures.ts',
        'restoreSignatures',
        (original) => (machine, records) => {
          const { ownVotes } = votesOf(machine);
          const before = new Set(ownVotes.keys());
          original(machine, records);
          for (const key of ownVotes.keys()) if (!before.has(key)) ownVotes.delete(key);
        },
      ),
    ],
  },
  {
    name: 'finalize signed after skip',
    breaks: 'G8',
    plan: 'slow-network',
    replacements: [
      replacing(
        'protocol/src/machine/votes/own-signatures.ts',
        'ownVote',
        (original) => (machine, view, choice) => {
          const isBeforeFinalize =
            choice === 'skip' && machine.votes.views.get(view)?.notarized?.block !== undefined;
          return isBeforeFinalize ? undefined : original(machine, view, choice);
        },
      ),
    ],
  },
  {
    name: 'announcements counted anew after a restart',
    breaks: 'G8',
    plan: 'crashes',
    replacements: [
      replacing('protocol/src/start.ts', 'start', (original) => (machine, event) => {
        original(machine, event);
        workOf(machine).sequence = 0;
      }),
    ],
  },
  {
    name: 'votes of open views forgotten with a block',
    breaks: 'G8',
    plan: 'crash-storm',
    replacements: [
      replacing(
        'protocol/src/machine/votes/own-signatures.ts',
        'retainSignatures',
        (original) => (machine) => {
          const { block, finality } = machine.chain.settled;
          const decided = (finality?.view ?? block.view) + viewsForgotten;
          const { ownVotes } = votesOf(machine);
          for (const key of ownVotes.keys()) {
            const [epoch, view] = key.split('/').map(Number) as [number, number];
            if (epoch === block.epoch && view <= decided) ownVotes.delete(key);
          }
          original(machine);
        },
      ),
    ],
  },
  {
    name: 'laptops vote beside an always-on peer',
    breaks: 'G3',
    plan: 'time-zones',
    replacements: [replacing('protocol/src/machine/peers/always-on.ts', 'onlineAlwaysOn', () => () => [])],
  },
  {
    name: 'one founder amends a run',
    breaks: 'G1',
    plan: 'amend-rivals',
    replacements: [replacing('protocol/src/amendment/signatures.ts', 'hasQuorum', () => () => true)],
  },
  {
    name: 'a roll-back keeps the newest parameters',
    breaks: 'G2',
    plan: 'roll-back',
    replacements: [
      replacing(
        'protocol/src/amendment/successor.ts',
        'successorOf',
        (original) =>
          (run, { back, ...amendment }, fork) =>
            original(run, { ...amendment, back: back && { ...back, tensors: fork.block.tensors } }, fork),
      ),
    ],
  },
];
