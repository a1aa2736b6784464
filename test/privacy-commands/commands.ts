/** What the owner of protected data may do, as data: a failing sequence can be printed and replayed. */
import { fc } from '../properties.ts';

/** Two data directories in two runs. */
export type PeerName = 'first' | 'second';

export interface Start {
  readonly kind: 'start';
  readonly peer: PeerName;
  /** An ε, `none`, or a promise that is refused; absent: no `--privacy`. */
  readonly privacy?: number | 'none' | 'refused' | undefined;
  /** The records, a copy of them, or text that nobody protects; absent: what the peer remembers. */
  readonly data?: 'records' | 'copy' | 'public' | undefined;
  /** `SIGKILL` or `SIGTERM` after so many deltas. */
  readonly deltas?: number;
  readonly isKilled?: boolean;
}

export type Command =
  | Start
  /** `murmur service install`, then a start in a service's environment. */
  | { readonly kind: 'service'; readonly peer: PeerName }
  /** Some records change; all change, as in a new export; all are replaced by those of other people. */
  | { readonly kind: 'edit' | 'export' | 'cohort' }
  /** Of the first peer. `elsewhere`: the machine is lost, with its ledger and the second peer. */
  | { readonly kind: 'backup' | 'restore' | 'elsewhere' };

const peer = fc.constantFrom<PeerName>('first', 'first', 'second');

const start: fc.Arbitrary<Command> = fc.record({
  kind: fc.constant('start' as const),
  peer,
  privacy: fc.constantFrom<Start['privacy']>(undefined, undefined, 8, 8, 8, 3, 'none', 'refused'),
  data: fc.constantFrom<Start['data']>(undefined, undefined, 'records', 'records', 'copy', 'public'),
  deltas: fc.constantFrom(1, 2, 3, 30),
  isKilled: fc.boolean(),
});

const other: fc.Arbitrary<Command> = fc.oneof(
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('service' as const), peer }) },
  {
    weight: 7,
    arbitrary: fc.record({
      kind: fc.constantFrom('edit', 'export', 'export', 'cohort', 'backup', 'restore', 'elsewhere'),
    }),
  },
);

/** A backup, a first private start, and then so many starts, each after another command. */
export const sequenceOf = async (seed: number, starts: number): Promise<readonly Command[]> => [
  { kind: 'backup' },
  { kind: 'start', peer: 'first', privacy: 8, data: 'records' },
  ...(await fc.sample(fc.noBias(fc.tuple(other, start)), { seed, numRuns: starts })).flat(),
];
