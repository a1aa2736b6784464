/** Looks at a run again and again through the folder of a peer, whether that runs or not. */
import { type Cid, type PeerId, type RunConfig, unitOf } from '@murmuration/base';
import {
  dataRead,
  hasHadPrivacy,
  type MeasuredRound,
  type MetPeer,
  measuredCurve,
  measuredRounds,
  type PeerStatus,
  type RoundMetrics,
  readWish,
  roundMetrics,
  type SavedStatus,
  stepsLeftMin,
  storedChain,
  untimedRounds,
} from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import type { RunEvaluations } from '../audit/evaluations-of.ts';
import { type EditionReport, editionIn } from '../parts/edition-report.ts';
import { heldPointsMax, type SetCurves, SetCurvesReader } from '../personal/baseline/set-curves.ts';
import { runOf } from '../run-of.ts';
import type { Finding } from './findings.ts';
import { bagOfWordsWarnings, outcomeWarnings } from './outcome-warnings.ts';
import { longConversations, type OwnData, ownDataOf } from './own-data.ts';
import { latelyRounds, type Participant, Participants, roundsPerDelta } from './participants.ts';
import { otherState, ownState, type PeerState } from './peer-states.ts';
import { readFindings } from './read-findings.ts';
import { type Estimate, estimateOf, roundSecondsOf } from './round-time.ts';
import { stallOf } from './stall.ts';
import { type RunStatus, readStatus } from './status.ts';
import { modelOf, type TrainedModel } from './trained-model.ts';
import { absentLargePeer, lowWeights, risingLoss, type Warning } from './warnings.ts';

/** A participant with its connection state and throughput. */
export interface WatchedPeer extends Participant {
  /** Self-chosen and unverified: display it as plain text next to the id. */
  readonly nickname?: string;
  /** Whether it was met since this peer started, and how. */
  readonly met?: MetPeer;
  /** Its certified throughput in the latest rounds, while it is online and the run certifies rounds. */
  readonly tokensPerSecond?: number;
  /** As far as the folder's peer can know: while that does not run, all are `offline`. */
  readonly state: PeerState;
}

/** One peer's view of a run: the source of `murmur status`, its JSON, the dashboard and the metrics. */
export interface RunPicture {
  /** The stored state, read once. The other fields are derived from it and from the run's history. */
  readonly summary: RunStatus;
  readonly timeMs: number;
  readonly run: {
    readonly id: Cid;
    readonly name: string;
    readonly rounds: number;
    /** Then `rounds` is only a bound that the run does not come near. */
    readonly stopsEarly?: true;
    /** For text, losses are in nats per byte. */
    readonly unit: 'tokens' | 'samples';
    readonly isClosed: boolean;
    /** Then `peers` are the members, without their volunteers. */
    readonly hasPools?: true;
    readonly model: TrainedModel;
    /** The oldest first; absent without any. */
    readonly amendments?: RunStatus['amendments'];
  };
  /** The text that this peer trains on; absent before it is read, and of observers. */
  readonly data?: OwnData;
  /** Absent before a round was timed, and while the run does not advance. */
  readonly estimate?: Estimate;
  readonly warnings: readonly Warning[];
  /** Those in the newest certified round. */
  readonly deltas: readonly { readonly author: PeerId; readonly bytes?: number }[];
  /** This peer's id. */
  readonly peer: PeerId;
  readonly isRunning: boolean;
  /** Whether the owner has paused training; the peer may apply this slightly later. */
  readonly isPaused: boolean;
  /** The peer's last saved status and its time; absent before its first start. */
  readonly status?: PeerStatus;
  readonly statusMs?: number;
  readonly findings: readonly Finding[];
  /** Evaluation results and releases; absent in a run without evaluation sets. */
  readonly evaluations?: RunEvaluations;
  /** Of a public run, as its hosts report them; absent for a volunteer, and while the peer is stopped. */
  readonly pools?: NonNullable<PeerStatus['pools']>['hosts'];
  /** The model that the run is a part of. */
  readonly edition?: Omit<EditionReport, 'link'> | undefined;
  /** The latest certified round, and when this peer received it. */
  readonly round: number;
  readonly certifiedMs?: number;
  readonly peers: readonly WatchedPeer[];
  /** The number of peers that have connected since this one started; absent before its first start. */
  readonly peersMet?: number;
}

/** Training and validation losses by round, oldest first. */
export interface LearningCurves {
  /** Each certified round, with this peer's training loss. */
  readonly rounds: readonly RoundMetrics[];
  /** The shared model's validation loss; round 0 is the initial model. */
  readonly heldOut: readonly MeasuredRound[];
}

/** A read-only handle for monitoring a run. */
export interface RunWatch {
  readonly run: RunConfig;
  /** The latest certified round; much cheaper than `look`. */
  newest(): number;
  look(): RunPicture;
  /** From a round on; measurements, which come later than their rounds, from `measuredFrom` up to `measuredTo`. */
  curves(from?: number, measuredFrom?: number, measuredTo?: number): LearningCurves;
  /** Whether the peer uses differential privacy or its run has sites: then others should not see what it measures on its data. */
  isPrivate(): boolean;
  /**
   * The loss curves of the shared model and the local-only baseline per evaluation set; the same array until they
   * change.
   */
  sets(): readonly SetCurves[];
  close(): void;
}

/** A long ledger is read over several looks: the peer's process has other things to do. */
const followMs = 50;
/** Before the first look, which may be the only one. */
const firstFollowMs = 2_000;

/** What one look has read. */
interface Moment {
  readonly nowMs: number;
  readonly saved: SavedStatus | undefined;
  readonly nicknames: RunStatus['nicknames'];
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  readonly isLearning: boolean;
  /** The latest ones. */
  readonly rounds: readonly RoundMetrics[];
  readonly roundSeconds: number | undefined;
}

class FolderWatch implements RunWatch {
  run: RunConfig;
  #runId: Cid;
  readonly #store: Store;
  #participants: Participants;
  readonly #sets: SetCurvesReader;
  #model: TrainedModel;
  /** Whether `#model` has what the graph says: a newcomer gets that after the settings. */
  #hasGraph: boolean;
  #measured: readonly MeasuredRound[] = [];

  constructor(
    store: Store,
    { run, runId }: { readonly run: RunConfig; readonly runId: Cid },
    model: TrainedModel,
    hasGraph: boolean,
  ) {
    this.#model = model;
    this.#hasGraph = hasGraph;
    this.#store = store;
    this.run = run;
    this.#runId = runId;
    this.#participants = new Participants(run, store);
    this.#sets = new SetCurvesReader(store);
  }

  /** Reads the ledger up to its newest round, between the process's other work. */
  async catchUp(): Promise<this> {
    const beganMs = performance.now();
    while (this.#participants.follow(this.#store) && performance.now() - beganMs < firstFollowMs)
      await new Promise((resolve) => setImmediate(resolve));
    return this;
  }

  newest(): number {
    return this.#store.lastHeight() ?? 0;
  }

  #followAmendments(): void {
    const successor = this.#store.runId !== this.#runId && storedChain(this.#store).at(-1);
    if (!successor) return;
    this.run = successor.run;
    this.#runId = successor.runId;
    this.#participants = new Participants(this.run, this.#store);
    this.#measured = [];
  }

  look(): RunPicture {
    this.#followAmendments();
    const store = this.#store;
    const nowMs = Date.now();
    const summary = readStatus(store, this.#runId, this.run);
    const { round: newest, evaluations, nicknames } = summary;
    const saved = summary.status ?? undefined;
    const isRunning = summary.pid !== null;
    const rounds = roundMetrics(store, newest - latelyRounds + 1);
    const beganMs = performance.now();
    while (this.#participants.follow(store) && performance.now() - beganMs < followMs);
    this.#lookForGraph();
    const roundSeconds = roundSecondsOf(rounds, untimedRounds(store, newest - latelyRounds + 1));
    const isOver = saved?.status.phase === 'ended' || saved?.status.trusted?.converged === true;
    const isLearning =
      isRunning &&
      !isOver &&
      saved?.status.volunteer?.state !== 'queued' &&
      (saved?.status.amendment?.needs ?? 'signatures') === 'signatures';
    const isPaused = readWish(store.directory)?.paused ?? false;
    const lastRound = saved?.status.rounds || this.run.rounds;
    const certifiedMs = rounds.at(-1)?.timeMs;
    const findings = readFindings(store, this.run, summary, rounds);
    const isStalled = saved?.status.waitsFor?.cause === 'quorum' || stallOf(findings)?.weight === 'bad';
    const peers = this.#peers({
      nowMs,
      saved,
      nicknames,
      isRunning,
      isPaused,
      isLearning: isLearning && !isStalled,
      rounds,
      roundSeconds,
    });
    const isFollowed = this.#participants.round >= newest;
    const trains = saved?.status.trains !== false;
    const read = trains ? dataRead(store) : undefined;
    const advances =
      saved?.status.phase === 'running' &&
      peers.some(({ state }) => state === 'training') &&
      findings.every(({ weight }) => weight !== 'bad');
    const estimate =
      advances && roundSeconds
        ? estimateOf(this.run, {
            round: newest,
            rounds: lastRound,
            roundSeconds,
            stepsLeftMin: trains ? stepsLeftMin(store) : undefined,
            roundsLeft: saved.status.privacy?.roundsLeft,
          })
        : undefined;
    return {
      summary,
      timeMs: nowMs,
      run: {
        id: this.#runId,
        name: this.run.name,
        rounds: lastRound,
        ...(this.run.trusted?.earlyStopping && { stopsEarly: true }),
        unit: unitOf(this.run),
        isClosed: summary.closed,
        ...(this.run.pools && { hasPools: true }),
        model: this.#model,
        ...(summary.amendments && { amendments: summary.amendments }),
      },
      ...(read && { data: ownDataOf(this.run, read, saved?.status) }),
      ...(estimate && { estimate }),
      warnings: [
        ...outcomeWarnings(saved?.status.outcome, isOver),
        ...(isOver ? bagOfWordsWarnings(saved?.status.outcome?.bagOfWords) : []),
        ...(isFollowed ? lowWeights(peers, (peer) => this.#participants.deltasOf(peer)) : []),
        ...(isFollowed ? absentLargePeer(this.#participants.newestDeltas) : []),
        ...(read ? longConversations(this.run, read) : []),
        ...(this.#participants.arePooled
          ? []
          : risingLoss(this.#measuredRounds(), this.run.trusted?.earlyStopping ?? false)),
      ],
      deltas: isFollowed
        ? this.#participants.newestDeltas.map(({ author, blobBytes }) => ({ author, bytes: blobBytes }))
        : [],
      peer: summary.peer,
      isRunning,
      isPaused,
      ...(saved && { status: saved.status, statusMs: saved.timeMs }),
      findings,
      ...(evaluations && { evaluations }),
      ...(isRunning && saved?.status.pools && !saved.status.volunteer && { pools: saved.status.pools.hosts }),
      ...(this.run.partOf && { edition: editionIn(store.directory, isRunning) }),
      round: newest,
      ...(certifiedMs !== undefined && { certifiedMs }),
      peers,
      ...(saved?.met && { peersMet: saved.met.length }),
    };
  }

  #peers({
    nowMs,
    saved,
    nicknames,
    isRunning,
    isPaused,
    isLearning,
    rounds,
    roundSeconds,
  }: Moment): readonly WatchedPeer[] {
    const participants = this.#participants;
    const self = this.#store.identity.peer;
    const met = new Map(saved?.met?.map((one) => [one.peer, one]));
    const connected = [...met.values()].flatMap(({ peer, isConnected }) => (isConnected ? [peer] : []));
    const certifiedMs = new Map(rounds.map(({ round, timeMs }) => [round, timeMs]));
    const moment = {
      nowMs,
      isLearning,
      hasNeighbours: connected.length > 0,
      // Friends' newest rounds may be days old.
      neighboursMs: this.run.trusted && Math.min(...connected.map((peer) => met.get(peer)?.sinceMs ?? 0)),
      roundMs: 1_000 * (roundSeconds ?? 0),
    };
    const stateOf = ({ peer, round }: Participant): PeerState => {
      if (!isRunning) return 'offline';
      if (peer === self) return ownState(saved?.status, isPaused);
      const silenceMax = Math.max(this.run.lateHeights, 2 * roundsPerDelta(participants.deltasOf(peer)));
      const contributes = round > 0 && participants.round - round < silenceMax;
      return otherState({ contributes, contributedMs: certifiedMs.get(round), met: met.get(peer) }, moment);
    };
    return participants
      .list(saved?.roster, isRunning && !this.run.pools ? [self, ...connected] : [])
      .map((participant) => {
        const line = met.get(participant.peer);
        const seconds = roundSeconds && roundSeconds * participants.roundsLately(participant.peer);
        const nickname = nicknames?.[participant.peer];
        const state = stateOf(participant);
        const hasSpeed = isLearning && !saved?.status.waitsFor && state !== 'offline';
        return {
          ...participant,
          ...(nickname && { nickname }),
          state,
          ...(line && { met: line }),
          ...(seconds && hasSpeed && { tokensPerSecond: participant.tokensLately / seconds }),
        };
      });
  }

  #lookForGraph(): void {
    if (this.#hasGraph || !this.#store.hasBlob(this.run.model.graph)) return;
    this.#hasGraph = true;
    void modelOf(this.run, this.#store).then((model) => {
      this.#model = model;
    });
  }

  /** Reads on from the newest known measurement; if that is missing, the samples are other ones now. */
  #measuredRounds(): readonly MeasuredRound[] {
    const known = this.#measured.at(-1)?.round ?? 0;
    const [first, ...later] = measuredRounds(this.#store, known);
    if (first?.round !== known || (later.length > 0 && this.#measured.length >= heldPointsMax))
      this.#measured = measuredRounds(this.#store);
    else if (later.length > 0) this.#measured = [...this.#measured, ...later];
    return this.#measured;
  }

  curves(from = 0, measuredFrom = from, measuredTo?: number): LearningCurves {
    return {
      rounds: roundMetrics(this.#store, from),
      heldOut: measuredCurve(this.#store, undefined, measuredFrom, measuredTo).rounds,
    };
  }

  isPrivate(): boolean {
    return hasHadPrivacy(this.#store) || this.run.sites !== undefined;
  }

  sets(): readonly SetCurves[] {
    return this.#sets.read();
  }

  close(): void {
    this.#store.close();
  }
}

/** The watch closes the store when it is closed. */
export async function openWatch(store: Store): Promise<RunWatch> {
  const ofFolder = await runOf(store);
  const hasGraph = store.hasBlob(ofFolder.run.model.graph);
  return new FolderWatch(store, ofFolder, await modelOf(ofFolder.run, store), hasGraph).catchUp();
}
