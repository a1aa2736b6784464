/** Mutants of what stands around the replica: its components, its effects, its disk, its trainer. */
import type { SparseDelta } from '@murmuration/delta';
import type { Effect, Replica, ReplicaEvent } from '@murmuration/protocol';
import { bendStatements } from '../lies/lies-about-own.ts';
import type { RawStatement } from '../statements.ts';
import type { Trainer } from '../training/trainer.ts';
import type { Mutant } from './mutant.ts';

/** A mutant with where it is caught: by this seed of a plan, or, when the protocol has changed, by one of the first. */
export interface MutantCase {
  readonly mutant: Mutant;
  readonly plan: string;
  readonly seed: number;
}

/** A replica of which the effects are changed before they are performed. */
const withEffects =
  (change: (effects: Effect[], event: ReplicaEvent) => Effect[]) =>
  (replica: Replica): Replica => ({
    handle: (event, now) => change(replica.handle(event, now), event),
    get view() {
      return replica.view;
    },
  });

const without = (isDropped: (effect: Effect) => boolean) =>
  withEffects((effects) => effects.filter((effect) => !isDropped(effect)));

/** A replica that leaves out statements; `choose` is made anew for each life. */
const withStatements =
  (choose: () => (statement: RawStatement) => boolean) =>
  (replica: Replica): Replica => {
    const isSent = choose();
    return withEffects(
      (effects) =>
        bendStatements(effects, (statement) => (isSent(statement) ? statement.bytes : undefined)) as Effect[],
    )(replica);
  };

const forgetRecords =
  (prefix: RegExp): NonNullable<Mutant['restart']> =>
  ({ records }) => {
    for (const key of records.keys()) if (prefix.test(key)) records.delete(key);
  };

/** Sums of shares in float32, in the order of arrival: each peer another rounding. */
const roundedSums: NonNullable<Mutant['aggregate']> = (inputs, { kappa, length }): SparseDelta => {
  const sums = new Float32Array(length);
  const weights = new Float32Array(length);
  const all = Math.hypot(...inputs.map(({ weight }) => weight));
  for (const { delta, weight } of inputs)
    for (const index of delta.indices) weights[index] = (weights[index] as number) + weight;
  for (const { delta, clip, weight } of inputs.toReversed())
    delta.indices.forEach((index, at) => {
      const share = (weight * clip) / Math.max(weights[index] as number, kappa * all);
      sums[index] = (sums[index] as number) + share * (delta.values[at] as number);
    });
  const indices = Uint32Array.from(weights.keys()).filter((index) => (weights[index] as number) > 0);
  return { length, indices, values: Float32Array.from(indices, (index) => sums[index] as number) };
};

function sloppyUndo(trainer: Trainer): void {
  const undo = trainer.undo.bind(trainer);
  trainer.undo = (block) => {
    undo(block);
    (trainer.state.theta[0] as number) *= 1.001;
  };
}

/** The mutants that `simulate` runs by its option `mutant`, each with the plan that catches it. */
export const mutantCases: readonly MutantCase[] = [
  {
    mutant: {
      name: 'quorum off by one',
      breaks: 'G1',
      run: (run) => ({ ...run, quorum: 'crash' }),
    },
    plan: 'twins-across-a-cut',
    seed: 0,
  },
  {
    mutant: { name: 'sums in float32, unsorted', breaks: 'G2', aggregate: roundedSums },
    plan: 'calm',
    seed: 0,
  },
  {
    mutant: { name: 'undo not to the bit', breaks: 'G2', trainer: sloppyUndo },
    plan: 'slow-network',
    seed: 1,
  },
  {
    mutant: { name: 'state installed unchecked', breaks: 'G2', trustsStates: true },
    plan: 'forked-ledger',
    seed: 12,
  },
  {
    mutant: {
      name: 'skips never sent',
      breaks: 'G3',
      replica: withStatements(
        () =>
          ({ kind, body }) =>
            kind !== 'vote' || body.choice !== 'skip',
      ),
    },
    plan: 'dead-proposer',
    seed: 0,
  },
  {
    mutant: {
      name: 'nothing said twice',
      breaks: 'G3',
      replica: withStatements(() => {
        const said = new Set<string>();
        return ({ bytes }) => said.size < said.add(String(bytes)).size;
      }),
    },
    plan: 'pair',
    seed: 8,
  },
  {
    mutant: {
      name: 'own work counted again',
      breaks: 'G4',
      replica: withEffects((effects) =>
        effects.map((effect) => (effect.kind === 'apply' ? { ...effect, own: [] } : effect)),
      ),
    },
    plan: 'calm',
    seed: 0,
  },
  {
    mutant: { name: 'deltas taken undecoded', breaks: 'G4', trustsDeltas: true },
    plan: 'wrong-norm',
    seed: 0,
  },
  {
    mutant: {
      name: 'good signatures refused now and then',
      breaks: 'G5',
      components: (components) => ({
        ...components,
        verify: (signer, bytes, signature) =>
          components.verify(signer, bytes, signature) && (bytes.at(-1) ?? 0) % 64 !== 0,
      }),
    },
    plan: 'calm',
    seed: 0,
  },
  {
    mutant: {
      name: 'records never forgotten',
      breaks: 'G6',
      replica: without(({ kind }) => kind === 'forget'),
    },
    plan: 'long-away',
    seed: 0,
  },
  {
    mutant: {
      name: 'ledger entries never asked for',
      breaks: 'G7',
      replica: without(({ kind }) => kind === 'sync'),
    },
    plan: 'minority',
    seed: 0,
  },
  {
    mutant: {
      name: 'vote sent before it is durable',
      breaks: 'G8',
      replica: withEffects((effects) => [
        ...effects.filter(({ kind }) => kind !== 'persist'),
        ...effects.filter(({ kind }) => kind === 'persist'),
      ]),
    },
    plan: 'slow-crashes',
    seed: 0,
  },
  {
    mutant: { name: 'votes lost at a restart', breaks: 'G8', restart: forgetRecords(/^vote\//) },
    plan: 'slow-crashes',
    seed: 0,
  },
  {
    mutant: { name: 'skips lost at a restart', breaks: 'G8', restart: forgetRecords(/^vote\/.*\/skip$/) },
    plan: 'slow-crashes',
    seed: 0,
  },
  {
    mutant: {
      name: 'announcements lost at a restart',
      breaks: 'G8',
      restart: forgetRecords(/^contribution\//),
    },
    plan: 'crashes',
    seed: 0,
  },
  {
    mutant: {
      name: 'successions lost at a restart',
      breaks: 'G7',
      restart(disk) {
        disk.successions = [];
      },
    },
    plan: 'amend-crashes',
    seed: 0,
  },
  {
    mutant: {
      name: 'a peer that stops sends its hand-over without storing its votes',
      breaks: 'G1',
      replica(replica) {
        let isStopping = false;
        return withEffects((effects, event) => {
          isStopping ||= event.kind === 'stop';
          return effects.filter(({ kind }) => !isStopping || kind !== 'persist');
        })(replica);
      },
    },
    plan: 'leaver-crashes-1',
    seed: 3,
  },
];
