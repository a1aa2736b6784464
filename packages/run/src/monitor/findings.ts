/** Whether all is well with a peer and its run, and what is not: what a page, a terminal or an alarm tells first. */
import { hour, type PeerId, second } from '@murmuration/base';
import type { PeerStatus, SavedStatus } from '@murmuration/peer';
import type { WayOn } from '../govern/way-on.ts';

interface RequiredPrivacy {
  /** The value of `--privacy` that a peer needs to train in this run. */
  readonly privacy?: string;
}

interface Kinds {
  /** The peer's process does not run; `sinceMs`: when it was last heard of. */
  readonly stopped: { readonly sinceMs?: number };
  /** It computed another model than the others did. */
  readonly diverged: object;
  /** It has seen two final blocks of one height. */
  readonly conflict: object;
  /** The peer has not followed an amendment yet. A public dashboard omits why. */
  readonly amendment: { readonly pending?: PeerStatus['amendment'] };
  readonly starting: object;
  readonly 'catching-up': { readonly round: number };
  /** No other peer of the run is connected. `isExcluded`: the founders have excluded this one. */
  readonly alone: { readonly sinceMs?: number; readonly isExcluded?: boolean };
  /** Members are not connected. `stops`: too few of them are left to certify rounds. */
  readonly 'members-missing': {
    readonly peers: readonly PeerId[];
    readonly members: number;
    readonly sinceMs?: number;
    readonly stops: boolean;
    /** Those of `peers` that are connected, but have not followed the last amendment. */
    readonly unfollowed?: readonly PeerId[];
    /** What this peer's owner can do if they never come back, where the run stops without them. */
    readonly wayOn?: WayOn;
    /** In place of `sinceMs`: no round was certified since the last amendment. */
    readonly sinceAmendment?: true;
  };
  /** A trusted run has not started: so many of its `minPeers` training peers are missing. */
  readonly 'too-few-peers': { readonly missing: number; readonly minPeers: number } & RequiredPrivacy;
  /** Secure aggregation waits for these sites: a sum needs all of them. */
  readonly 'sites-missing': { readonly peers: readonly PeerId[] };
  /** No member sends deltas, so no round is certified. */
  readonly 'no-trainer': {
    /** This peer, the only one that could train, is an `observer` or `resting`; or the others have sent none for long. */
    readonly cause: 'observer' | 'resting' | 'no-deltas';
    readonly sinceMs: number;
    /** This peer is `paused` by its owner, or trains as a `guest`, whose deltas do not count alone. */
    readonly own?: 'paused' | 'guest';
    /** Peers that a founder could make members. */
    readonly invite: readonly PeerId[];
    readonly budgets?: PeerStatus['budgets'];
  } & RequiredPrivacy;
  /** A volunteer does not train: it is `queued`, or no host takes it. */
  readonly 'no-place': { readonly queued?: { readonly position: number; readonly rounds: number } };
  /** No round has been certified for long, or no connected peer has the `missingRound` that this one needs. */
  readonly stalled: { readonly sinceMs: number; readonly missingRound?: number };
  /** Somebody started a copy of the folder; `address`: where others saw it, as a multiaddr. */
  readonly copied: { readonly address: string; readonly sinceMs: number };
  /** The owner, or a limit, lets it train nothing. */
  readonly resting: { readonly reason: string; readonly untilMs?: number };
  /** What members found after a round is beyond a limit: no state is released until founders have looked. */
  readonly held: { readonly round: number };
  /** Nobody from outside of its network can connect to it. */
  readonly unreachable: { readonly port?: number };
  readonly ended: object;
  /** No peer's validation loss improves; a latecomer or new data resume the run. */
  readonly converged: object;
  readonly well: object;
}

/** `bad`: nothing gets on until somebody acts; `notice`: worth knowing. */
export type Weight = 'bad' | 'notice' | 'good';

/** One diagnosis of a peer's health, as `murmur status` reports it. */
export type Finding = {
  [Kind in keyof Kinds]: { readonly kind: Kind; readonly weight: Weight } & Kinds[Kind];
}[keyof Kinds];

type MissingMembers = Extract<Finding, { kind: 'members-missing' }>;

export interface Facts {
  readonly nowMs: number;
  readonly isRunning: boolean;
  readonly saved: SavedStatus | undefined;
  /** Members that it takes to certify a round. */
  readonly quorum: number;
  /** When the newest rounds were certified, the oldest first. */
  readonly certifiedMs: readonly number[];
  readonly port: number | undefined;
  /** The round whose evaluation holds the run. */
  readonly heldSince?: number | undefined;
  readonly isFounder?: boolean;
  readonly isAmended?: boolean;
  readonly amendment?: PeerStatus['amendment'];
  /** The value of `--privacy` that the run requires. */
  readonly privacy?: string | undefined;
  /** How the run goes on if these members never come back. */
  wayOnWithout(missing: readonly PeerId[]): WayOn;
}

/** A round that takes so many times as long as others, and at least so long, is not on its way. */
export const stalledRounds = 10;
export const stalledMinMs: number = 120 * second;

function stalledSince({ nowMs, certifiedMs, saved }: Facts): number | undefined {
  const newest = certifiedMs.at(-1);
  if (newest === undefined || saved?.status.stepProgress !== undefined) return undefined;
  const gaps = certifiedMs.slice(1).map((timeMs, index) => timeMs - (certifiedMs[index] as number));
  const usual = Math.max(
    gaps.sort((a, b) => a - b)[gaps.length >> 1] ?? 0,
    saved?.status.pools?.roundMs ?? 0,
  );
  // Friends pause for days. Their round begins when this peer and the voters are back.
  const begunMs = Math.max(newest, (saved?.status.trusted && saved.status.wait?.sinceMs) ?? 0);
  return nowMs - begunMs > Math.max(stalledMinMs, stalledRounds * usual) ? newest : undefined;
}

/** The copy stops by itself; whoever looks on the next day still hears of it. */
const copyToldMs = 24 * hour;

/** A member has so long to follow an amendment before it counts as missing. */
const followMs = 10 * second;

/**
 * Members that are not connected, and since when the run has to do without the last of them. Whom this peer has not met
 * since its start was there in the newest round, if the run stops without it.
 */
function missingOf(saved: SavedStatus, facts: Facts): MissingMembers | undefined {
  const { status, roster = [], met = [] } = saved;
  if (status.secure?.training === false) return undefined;
  // Only the members of a public run connect to all members.
  if (status.pools && status.role !== 'member') return undefined;
  // Of many members who are all away at once, this machine is.
  if (status.members > 2 && aloneOf(saved)) return undefined;
  const connected = new Set(met.flatMap(({ peer, isConnected }) => (isConnected ? [peer] : [])));
  const online = new Set([status.peer, ...connected, ...(status.wait?.relayed ?? [])]);
  const { wait } = status;
  const unfollowed = (wait && saved.timeMs - wait.sinceMs > followMs && wait.unfollowed) || [];
  const peers = roster.filter((peer) => !online.has(peer) || unfollowed.includes(peer));
  if (peers.length === 0) return undefined;
  const gone = met
    .filter(({ peer, isConnected }) => !isConnected && peers.includes(peer))
    .map(({ sinceMs }) => sinceMs);
  const stops = roster.length - new Set([...peers, ...(wait?.uncounted ?? [])]).size < facts.quorum;
  const newestMs = stops ? facts.certifiedMs.at(-1) : undefined;
  const sinceMs = gone.length > 0 ? Math.max(...gone) : newestMs;
  return {
    kind: 'members-missing',
    weight: stops ? 'bad' : 'notice',
    peers,
    members: roster.length,
    ...(sinceMs !== undefined && { sinceMs }),
    stops,
    ...(unfollowed.length > 0 && { unfollowed }),
    // Who was never there may still be on its way.
    ...(stops && sinceMs !== undefined && { wayOn: facts.wayOnWithout(peers) }),
    ...(stops && sinceMs === undefined && facts.isAmended && { sinceAmendment: true }),
  };
}

/** Nobody is there, though the run has others: whoever is no member itself has at least one. */
function aloneOf({ status, met = [] }: SavedStatus): Finding | undefined {
  if (status.connected > 0 || (status.role === 'member' && status.members === 1)) return undefined;
  const lastMs = Math.max(...met.map(({ sinceMs }) => sinceMs));
  return { kind: 'alone', weight: 'bad', ...(met.length > 0 && { sinceMs: lastMs }) };
}

/** Before a round's usual length is known, a wait of this length is reported, as a notice. */
const firstWaitMs = 60 * second;

/** Why no delta comes that would count, though the members are online. */
function lackOfWork(facts: Facts, { status }: SavedStatus): Finding | undefined {
  const { wait, trusted, rests, trains, role, members, connected, round } = status;
  const privacy = facts.privacy === undefined ? {} : { privacy: facts.privacy };
  const { peersMissing: missing, minPeers = 1 } = trusted ?? {};
  if (status.secure || status.volunteer) return undefined;
  if (missing && (minPeers > 1 || !rests))
    return { kind: 'too-few-peers', weight: 'notice', missing, minPeers, ...privacy };
  const works = trains && !rests;
  const counts = trusted !== undefined || role === 'member';
  // Before the first round of a trusted run, peers announce that they train.
  const isStarting = trusted && round === 0 && !missing;
  if (!wait || wait.deltas > 0 || (works && counts) || isStarting) return undefined;
  const isOnlyOne = role === 'member' && members === 1 && (!trusted || connected === 0 || missing === 1);
  const isTimed = facts.certifiedMs.length > 1;
  const isOverdue = isTimed
    ? stalledSince(facts) !== undefined
    : facts.nowMs - wait.sinceMs > firstWaitMs + (status.pools?.roundMs ?? 0);
  const cause = isOnlyOne && trains ? 'resting' : isOnlyOne && !trusted ? 'observer' : 'no-deltas';
  if (!isOnlyOne && !isOverdue) return undefined;
  const own = works ? 'guest' : trains && rests?.reason === 'paused' && counts ? 'paused' : undefined;
  return {
    kind: 'no-trainer',
    weight: cause === 'observer' || (cause === 'no-deltas' && isTimed) ? 'bad' : 'notice',
    cause,
    sinceMs: wait.sinceMs,
    ...(own && { own }),
    ...(status.budgets && { budgets: status.budgets }),
    invite: works ? [status.peer] : facts.isFounder && !trusted && !status.pools ? wait.guests : [],
    ...privacy,
  };
}

const heldBy = ({ heldSince }: Facts): readonly Finding[] =>
  heldSince === undefined ? [] : [{ kind: 'held', weight: 'notice', round: heldSince }];

function missingSites({ status: { secure, round } }: SavedStatus): readonly Finding[] {
  if (!secure?.missing.length) return [];
  const weight = secure.sums > 0 || round > 0 ? 'bad' : 'notice';
  return [{ kind: 'sites-missing', weight, peers: secure.missing }];
}

function lackOfPlace({ volunteer, phase }: PeerStatus): Finding | undefined {
  if (phase !== 'running' && phase !== 'syncing') return undefined;
  if (volunteer?.state === 'no-host') return { kind: 'no-place', weight: 'notice' };
  if (volunteer?.state !== 'queued') return undefined;
  const { position, rounds } = volunteer;
  return { kind: 'no-place', weight: 'notice', queued: { position, rounds } };
}

function findingsOfRunning(facts: Facts, saved: SavedStatus): readonly Finding[] {
  const { status } = saved;
  const alone = aloneOf(saved);
  const waiting = lackOfPlace(status);
  // A queued volunteer follows no rounds, and may have no connection between two polls.
  if (waiting && (!alone || 'queued' in waiting)) return [waiting];
  switch (status.phase) {
    case 'diverged':
    case 'conflict':
      return [{ kind: status.phase, weight: 'bad' }];
    case 'ended':
      return [...heldBy(facts), { kind: 'ended', weight: 'good' }];
    case 'starting':
      // Between two runs it needs the others, for the successor's settings.
      return [alone && status.members > 0 ? alone : { kind: 'starting', weight: 'notice' }];
    case 'syncing':
      if (alone) return [alone];
      // It has inherited the only vote, and lacks the deltas of that round.
      if (status.connected === 0 && facts.isFounder === false) return [{ kind: 'alone', weight: 'bad' }];
      // A founder that nobody has joined yet has only itself to catch up with.
      return status.connected === 0
        ? [{ kind: 'starting', weight: 'notice' }]
        : [{ kind: 'catching-up', weight: 'notice', round: status.round }];
    case 'running':
  }
  if (status.trusted?.converged) return [...heldBy(facts), { kind: 'converged', weight: 'good' }];
  const missing = missingOf(saved, facts);
  const lack = alone || missing?.stops ? undefined : lackOfWork(facts, saved);
  const sinceMs = stalledSince(facts);
  const isHidden = status.surroundings?.reachable === false && !status.volunteer;
  const { reason, until } = status.rests ?? {};
  const { copy } = status;
  const found: Finding[] = [];
  if (copy && facts.nowMs - copy.startedMs < copyToldMs)
    found.push({ kind: 'copied', weight: 'notice', address: copy.address, sinceMs: copy.startedMs });
  if (reason !== undefined)
    found.push({ kind: 'resting', weight: 'notice', reason, ...(until !== undefined && { untilMs: until }) });
  found.push(...[alone, missing, lack].filter((finding) => finding !== undefined));
  if (sinceMs !== undefined) found.push({ kind: 'stalled', weight: 'bad', sinceMs });
  found.push(...heldBy(facts));
  if (isHidden)
    found.push({ kind: 'unreachable', weight: 'notice', ...(facts.port && { port: facts.port }) });
  return found;
}

/** Causes that the peer knows for certain. Beside them, the remedies of other findings would mislead. */
function deadEnd({ status: { budgets, missingRound, wait }, timeMs }: SavedStatus): Finding | undefined {
  const stall = { weight: 'bad', sinceMs: wait?.sinceMs ?? timeMs } as const;
  if (missingRound) return { kind: 'stalled', ...stall, missingRound };
  if (budgets?.awaited.length !== 0) return undefined;
  return { kind: 'no-trainer', ...stall, cause: 'no-deltas', invite: [], budgets };
}

function findingsOfRun(facts: Facts): readonly Finding[] {
  const { isRunning, saved } = facts;
  const isExcluded = saved?.status.surroundings?.isolation === 'excluded';
  const end = saved && deadEnd(saved);
  if (!isRunning) {
    if (saved?.status.phase === 'ended' && saved.status.secure?.complete !== false)
      return [...heldBy(facts), { kind: 'ended', weight: 'good' }];
    // Whoever was missing when the peer was stopped is so still, as far as anybody knows here.
    const missing = saved?.status.phase === 'running' && !isExcluded ? missingOf(saved, facts) : undefined;
    return [
      { kind: 'stopped', weight: 'bad', ...(saved && { sinceMs: saved.timeMs }) },
      ...(end ? [end] : missing?.stops ? [missing] : []),
      ...heldBy(facts),
    ];
  }
  if (saved?.status.rests?.reason === 'restored')
    return [{ kind: 'resting', weight: 'notice', reason: 'restored' }];
  if (isExcluded) return [{ kind: 'alone', weight: 'bad', isExcluded }];
  if (end)
    return [
      end,
      ...findingsOfRunning(facts, saved).filter(({ kind }) => ['resting', 'held', 'copied'].includes(kind)),
    ];
  const found = saved
    ? [...missingSites(saved), ...findingsOfRunning(facts, saved)]
    : [{ kind: 'starting', weight: 'notice' } as const];
  const order: readonly Weight[] = ['bad', 'notice', 'good'];
  return found.length === 0
    ? [{ kind: 'well', weight: 'good' }]
    : found.toSorted((a, b) => order.indexOf(a.weight) - order.indexOf(b.weight));
}

/** What matters most comes first; `well` where there is nothing else. */
export function findingsOf(facts: Facts): readonly Finding[] {
  const [found, pending] = [findingsOfRun(facts), facts.amendment];
  if (!pending) return found;
  if (pending.needs === 'signatures')
    return [
      ...found.filter(({ weight }) => weight !== 'good'),
      { kind: 'amendment', weight: 'notice', pending },
    ];
  // The others have left this run, so every other remedy would mislead.
  return [...found.filter(({ kind }) => kind === 'stopped'), { kind: 'amendment', weight: 'bad', pending }];
}
