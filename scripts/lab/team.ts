/** The peers of one run: the planner creates it for the first one, and all train in lockstep until it ends. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cidOf, type RunConfig } from '@murmuration/base';
import { checkCombination, checkMemorize, type PeerConfig, parsePeerConfig } from '@murmuration/peer';
import { overridesIn, withoutUnset } from '@murmuration/recipe';
import type { TrainRequest } from '@murmuration/run';
import { hashBytes, openStore } from '@murmuration/store';
import { readVector } from '@murmuration/system';
import type { TrainingTrouble } from '@murmuration/training';
import { engineInitOf } from '../../packages/peer/src/engine-init.ts';
import { genesisState } from '../../packages/protocol/src/ledger/genesis-state.ts';
import { stateRootOf } from '../../packages/protocol/src/ledger/next-state.ts';
import type { LedgerState } from '../../packages/protocol/src/state.ts';
import { checkedRequest, isSetting } from '../../packages/run/src/create/request.ts';
import { planNewRun } from '../../packages/run/src/train/plan.ts';
import { type Adapt, openEngine } from './engine.ts';
import { decide, type Offer, peerOf } from './ledger.ts';
import { LabPeer, type Round } from './peer.ts';

/** From a round until before another. */
export type Span = readonly [from: number, until: number];

export type Options = Partial<TrainRequest>;

export const merged = (before: Options = {}, after: Options = {}): Options => ({
  ...before,
  ...after,
  ...(after.set && { set: { ...before.set, ...after.set } }),
});

export interface Member {
  /** Decides its id, and so the order of its samples. */
  readonly index: number;
  readonly data: readonly string[];
  /** Its owner's options, beside those of the founder's request. */
  readonly options?: Options | undefined;
  /** Always, unless given. */
  readonly online?: readonly Span[] | undefined;
  /** When it trains without a quorum, whatever `online` is. */
  readonly alone?: readonly Span[] | undefined;
}

export interface Team {
  readonly members: readonly Member[];
  readonly request: TrainRequest;
  readonly seed: number;
  readonly adapt?: Adapt | undefined;
  /** Cuts the run off without changing its plan. */
  readonly roundsMax?: number | undefined;
  onRound?(round: number): void;
}

export type Trainee = Pick<LabPeer, 'index' | 'own'>;

export interface Trained {
  readonly peers: readonly [Trainee, ...Trainee[]];
  /** θ after the last round. */
  readonly parameters: Float32Array;
  readonly stateRoot: string;
  readonly rounds: number;
  /** Of all deltas. */
  readonly bytes: number;
  /** The kinds of the engines' events, and `reciting` if a peer stopped for that. */
  readonly events: readonly string[];
}

function configOf(request: TrainRequest, { data, options }: Member): PeerConfig {
  const own = merged(request, options);
  return parsePeerConfig({
    ...Object.fromEntries(Object.entries(own).filter(([key]) => !isSetting(key))),
    set: withoutUnset(overridesIn(own.set, 'peer', 'capped', 'owner')),
    data,
  });
}

/** Overrides for the founder alone stay out of the run. */
function planOf({ members: [founder], request, seed }: Team): ReturnType<typeof planNewRun> {
  const { data, options } = founder as Member;
  return planNewRun(
    checkedRequest({ ...request, ...options, set: request.set, data: [...data], seed }),
    request.directory,
  );
}

/** Throws for options that the planner or a peer refuses. */
export async function checkTeam(team: Team, warn: (warning: string) => void): Promise<void> {
  for (const member of team.members)
    for (const check of [checkCombination, checkMemorize]) check(configOf(team.request, member));
  const onProgress: TrainRequest['onProgress'] = (progress) => {
    if (progress.kind === 'notice' && progress.message.startsWith('Warning')) warn(progress.message);
  };
  await (await planOf({ ...team, request: { ...team.request, onProgress } })).preview();
}

const genesisOf = (run: RunConfig, members: readonly Member[]): LedgerState =>
  genesisState({ ...run, founders: members.map(({ index }) => peerOf(index)) });

const isIn = (spans: readonly Span[] | undefined, time: number): boolean | undefined =>
  spans?.some(([from, until]) => from <= time && time < until);

async function openPeers(
  team: Team,
  tell: (trouble: TrainingTrouble) => void,
): Promise<[LabPeer, ...LabPeer[]]> {
  const { members, request, seed, adapt } = team;
  const { run: planned, classMap } = await (await planOf(team)).create();
  const run: RunConfig = {
    ...planned,
    seed: { value: seed, founder: peerOf(0) },
    founders: members.slice(0, 1).map(({ index }) => peerOf(index)),
  };
  // The real id has a nonce, and would change the hashes by which deltas are sorted.
  const runId = cidOf(new TextEncoder().encode(`run ${seed}`), 'dag-cbor');
  const store = openStore({ directory: request.directory, readOnly: true });
  const peers: LabPeer[] = [];
  try {
    const graph = readFileSync(store.blobPath(run.model.graph) as string);
    for (const member of members) {
      const { index } = member;
      const config = configOf({ ...request, ...(classMap && { classMap }) }, member);
      const init = engineInitOf({ run, runId, graph }, store, config);
      const directory = join(request.directory, `peer-${index}`);
      const privacy = init.privacy && { ...init.privacy, ledger: join(directory, 'ledger') };
      const engine = await openEngine({ ...init, self: peerOf(index), directory, privacy }, tell, adapt);
      peers.push(new LabPeer(index, engine, config, genesisOf(run, members)));
    }
  } finally {
    store.close();
  }
  return peers as [LabPeer];
}

export async function trainTeam(team: Team): Promise<Trained> {
  const { members, roundsMax = Number.POSITIVE_INFINITY } = team;
  const events = new Set<string>();
  const peers = await openPeers(team, ({ kind }) => events.add(kind));
  const { init, engine } = peers[0].own;
  const { run } = init;
  const arrivals = members.flatMap(({ online = [], alone = [] }) => [...online, ...alone].flat());
  const trainsAlone = members.some(({ alone }) => alone);
  /** Kept only for peers that miss some. */
  let rounds: readonly Round[] = [];
  let ledger = genesisOf(run, members);
  let [height, bytes] = [0, 0];
  for (let time = 0; Number.isFinite(time) && height < Math.min(run.rounds, roundsMax);) {
    const alone = peers.filter((_, at) => isIn(members[at]?.alone, time));
    const present = peers.filter(
      (peer, at) => !alone.includes(peer) && isIn(members[at]?.online, time) !== false,
    );
    const connected = present.map(({ index }) => peerOf(index));
    const offers: Offer[] = [];
    let hasTrained = false;
    for (const peer of alone) hasTrained = (await peer.trainAlone()) || hasTrained;
    for (const peer of present) {
      await peer.follow(rounds);
      const offer = await peer.contribute(connected);
      if (offer) offers.push(offer);
    }
    // A run in which nobody trains waits for the next arrival.
    time = hasTrained || offers.length > 0 ? time + 1 : Math.min(...arrivals.filter((from) => from > time));
    if (offers.length === 0) continue;
    const { execution, state } = decide(run, ledger, offers, ++height);
    rounds = [...(trainsAlone ? rounds : []), { execution, offers, state }];
    // An offline peer would replay the blocks on its return, so it need wait only if it may train before that.
    for (const peer of trainsAlone ? present : peers) await peer.follow(rounds);
    ledger = state;
    bytes += offers.reduce((sum, { delta }) => sum + delta.bytes.length, 0);
    team.onRound?.(height);
  }
  for (const peer of peers) await peer.follow(rounds);
  if (peers.some(({ isReciting }) => isReciting)) events.add('reciting');
  const { path, tensors } = await engine.snapshot();
  return {
    peers,
    parameters: readVector(path, run.initial.parameters, tensors),
    stateRoot: Buffer.from(stateRootOf(tensors, ledger, hashBytes)).toString('hex'),
    rounds: height,
    bytes,
    events: [...events],
  };
}
