/**
 * What one simulated run is: a seed, sizes, a network and a plan of faults. All of it is data, so it can be printed.
 */
import type { RunConfigInput } from '@murmuration/base';
import * as z from 'zod';
import {
  type Data,
  distribution,
  guestsMax,
  index,
  indices,
  isOrdered,
  listMax,
  peersMax,
  spanMs,
  timeMax,
  timeMs,
} from './bounds.ts';
import { crowdSchema } from './crowd.ts';
import { lieSchema } from './lie.ts';

const chance = z.number().min(0).max(1);
const factor = z.number().min(0.001).max(1_000);
const rounds = z.int().min(1).max(10_000);

/** What sets one peer apart from the others. */
const traitsSchema = z.strictObject({
  /** It asks for a seat as an always-on peer. */
  alwaysOn: z.boolean().exactOptional(),
  /** It takes the seat of a peer that stops. */
  handsOver: z.boolean().exactOptional(),
  /** It has no data: it votes and relays, and does not train. */
  observes: z.boolean().exactOptional(),
  /** All other peers can connect only to hubs, if there is one. Needs a mesh. */
  isHub: z.boolean().exactOptional(),
  /** Added on the way to and from this peer. */
  slowMs: spanMs.exactOptional(),
  /** Probability that a message to or from this peer is lost, beside the network's. */
  loss: chance.exactOptional(),
  /** Its training and executions take so many times as long. */
  trainFactor: factor.exactOptional(),
  executeFactor: factor.exactOptional(),
  /** Blobs leave it one after the other at this rate; absent: at once. */
  uplinkBytesPerSecond: z.number().min(1).max(1e12).exactOptional(),
  /** Its clock runs so many millionths too fast. */
  driftPpm: z.number().min(-100_000).max(100_000).exactOptional(),
  /** Its clock is set forward or back. */
  jumps: z
    .array(z.strictObject({ atMs: timeMs, byMs: z.int().min(-timeMax).max(timeMax) }))
    .max(listMax)
    .exactOptional(),
});

const window = { fromMs: timeMs, untilMs: timeMs };
/** `untilMs` absent: for ever. */
const openWindow = { fromMs: timeMs, untilMs: timeMs.exactOptional() };
/** The peer restarts after `downMs`; then it is cut off for another `aloneMs` (default 0), so that it has only what it kept. */
const restart = { downMs: spanMs, aloneMs: spanMs.exactOptional() };
const effect = z.int().min(1).max(1e9);
const effects = z.tuple([effect, effect]).refine(isOrdered, 'expected [low, high]');

const faultSchema = z.discriminatedUnion('kind', [
  /** The peer's process is down between two times. It restarts from its disk. */
  z.strictObject({ kind: z.literal('away'), peer: index, ...openWindow }),
  /**
   * As `away`, but the peer first hands its seat over. Meanwhile `crash.peer` is killed after a number of effects within
   * `crash.effects`, as in the fault `crash`.
   */
  z.strictObject({
    kind: z.literal('stop'),
    peer: index,
    ...openWindow,
    crash: z.strictObject({ peer: index, effects, ...restart }).exactOptional(),
  }),
  /** The peer is killed right after performing its effect number `effect` (from 1). */
  z.strictObject({ kind: z.literal('crash'), peer: index, effect, ...restart }),
  /** The peers are killed again and again: each after so many effects of each of its lives, `times` in all. */
  z.strictObject({
    kind: z.literal('crashes'),
    peers: indices,
    everyEffects: effects,
    times: z.int().min(1).max(listMax),
    down: distribution,
  }),
  /** Messages, blobs and ledgers do not cross between `side` and the others; one way: nothing leaves `side`. */
  z.strictObject({
    kind: z.literal('partition'),
    side: indices,
    ...openWindow,
    oneWay: z.boolean().exactOptional(),
  }),
  /** The process stands still (a closed lid) and then finds everything that came meanwhile. */
  z.strictObject({ kind: z.literal('pause'), peer: index, ...window }),
  /**
   * As soon as these founders stand at one final block, they sign that it is gone on from by the members in `listed`,
   * and the first of them tells the others.
   */
  z.strictObject({ kind: z.literal('reopening'), atMs: timeMs, founders: indices, listed: indices }),
  /** The operators of these founders want the run to end with another round. The last one counts. */
  z.strictObject({ kind: z.literal('ending'), atMs: timeMs, founders: indices, rounds }),
  /**
   * The operators of these peers, founders or not, approve an amendment, and the first one chooses the last block. It may go
   * `back` to a round, and name other founders.
   */
  z.strictObject({
    kind: z.literal('amendment'),
    atMs: timeMs,
    signers: indices.min(1),
    back: z.int().min(1).exactOptional(),
    newFounders: indices.min(1).exactOptional(),
  }),
  /** A bit of θ in the engine turns over. */
  z.strictObject({ kind: z.literal('bit-flip'), peer: index, atMs: timeMs }),
  /**
   * The peer is down between two times; meanwhile its disk is set back to what it was at `copyMs`. Its driver makes a
   * new vote key at once, unless it is `unnoticed`: then the replica must find out.
   */
  z.strictObject({
    kind: z.literal('restore'),
    peer: index,
    copyMs: timeMs,
    ...window,
    unnoticed: z.boolean().exactOptional(),
  }),
]);

/** With every certified round some peers go. Members come back after a while, guests are replaced by new ones. */
const churnSchema = z.strictObject({
  who: z.enum(['guests', 'members']),
  /** Share of those who are there, per round. */
  share: z.number().positive().max(1),
  /** How long a member is away. */
  awayMs: distribution.exactOptional(),
  /** It asks to be a member no more and goes when it is none; it comes back as a guest. */
  retires: z.boolean().exactOptional(),
});

/** A peer that joins as a guest: with an invitation unless `uninvited`, from a pinned `checkpoint` or genesis. */
const guestSchema = z.strictObject({
  atMs: timeMs,
  uninvited: z.boolean().exactOptional(),
  checkpoint: z.boolean().exactOptional(),
});

/** A part of the run's settings; what is in it is checked as for any run. */
const part = <Key extends keyof RunConfigInput>(key: Key) =>
  z.custom<RunConfigInput[Key]>(
    (value) => typeof value === 'object' && value !== null,
    `expected an object, the run's "${key}"`,
  );

/** Settings of the run that differ from the simulator's. */
const settings = z.strictObject({
  round: part('round').exactOptional(),
  membership: part('membership').exactOptional(),
  aggregation: part('aggregation').exactOptional(),
  lateHeights: z.int().exactOptional(),
  invitationSignatures: z.int().exactOptional(),
  privacy: part('privacy').exactOptional(),
  pools: part('pools').exactOptional(),
  trusted: part('trusted').exactOptional(),
});

export const scenarioSchema = z.strictObject({
  seed: z.string().min(1).max(256),
  members: z.int().min(1).max(64),
  /** Keys in a drawer, which sign with the founders that reopen the run. */
  spares: z.int().min(0).max(64),
  guests: z.array(guestSchema).max(guestsMax),
  quorum: z.enum(['crash', 'byzantine']),
  rounds,
  snapshotEvery: z.int().min(1).max(65_536),
  /** Values in θ. */
  parameters: z.int().min(1).max(65_536),
  /** Everybody to everybody, or a mesh of so many neighbours that forwards what it accepts. */
  gossip: z.union(
    [z.literal('full'), z.strictObject({ degree: z.int().min(1).max(64) })],
    'expected "full" or { "degree": 1 to 64 }',
  ),
  /** A message's way from one peer to the next. */
  latency: distribution,
  /** Probability that a gossip message is lost on one way, that it arrives twice, that it is overtaken by later ones. */
  loss: chance,
  duplication: chance,
  reordering: chance,
  /** Time that a round's training takes, and that an execution takes. */
  training: distribution,
  execution: distribution,
  traits: z.record(z.string().regex(/^\d{1,4}$/, 'expected the index of a peer'), traitsSchema),
  faults: z.array(faultSchema).max(listMax),
  liars: z.array(z.strictObject({ peer: index, lies: z.array(lieSchema).max(listMax) })).max(peersMax),
  churn: z.array(churnSchema).max(4),
  crowd: crowdSchema.exactOptional(),
  settings,
  /** Peers of which the run's end is not expected, beside those who lie or are gone for ever. */
  excused: indices,
  /** Virtual time after which the run must have ended. */
  limitMs: z.int().min(1).max(timeMax),
});

export type Traits = Data<typeof traitsSchema>;
export type Fault = Data<typeof faultSchema>;
export type Churn = Data<typeof churnSchema>;
export type Scenario = Omit<Data<typeof scenarioSchema>, 'settings'> & {
  readonly settings: Partial<RunConfigInput>;
};

/** The peers that a fault names. */
export function peersIn(fault: Fault): readonly number[] {
  if (fault.kind === 'partition') return fault.side;
  if (fault.kind === 'stop' && fault.crash) return [fault.peer, fault.crash.peer];
  if (fault.kind === 'crashes') return fault.peers;
  if (fault.kind === 'amendment') return [...fault.signers, ...(fault.newFounders ?? [])];
  if (fault.kind === 'ending') return fault.founders;
  return fault.kind === 'reopening' ? [...fault.founders, ...fault.listed] : [fault.peer];
}

/** The round with which a scenario's run must end. */
export const lastRoundOf = ({ rounds, faults }: Scenario): number =>
  faults.reduce(
    (last: { atMs: number; rounds: number }, fault) =>
      fault.kind === 'ending' && fault.atMs >= last.atMs ? fault : last,
    { atMs: 0, rounds },
  ).rounds;

/** Four peers in a quiet network: the scenario that the others differ from. */
export const calm: Scenario = {
  seed: 'calm',
  members: 4,
  spares: 0,
  guests: [],
  quorum: 'crash',
  rounds: 6,
  snapshotEvery: 64,
  parameters: 64,
  gossip: 'full',
  latency: [5, 30],
  loss: 0,
  duplication: 0,
  reordering: 0,
  training: [450, 750],
  execution: [20, 60],
  traits: {},
  faults: [],
  liars: [],
  churn: [],
  settings: {},
  excused: [],
  limitMs: 600_000,
};
