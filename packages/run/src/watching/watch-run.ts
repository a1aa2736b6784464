/** Looks at a run again and again through the folder of a peer, whether that runs or not. */
import { type Cid, type PeerId, type RunConfig, unitOf } from '@murmuration/base';
import {
  hasHadPrivacy,
  lastPort,
  lastStatus,
  type MeasuredRound,
  type MetPeer,
  measuredRounds,
  type PeerStatus,
  type RoundMetrics,
  readWish,
  roundMetrics,
} from '@murmuration/peer';
import { quorumOf } from '@murmuration/protocol';
import { openStore, processUsing, type Store } from '@murmuration/store';
import { type SetCurves, SetCurvesReader } from '../alone/set-curves.ts';
import { evaluationsOf, type RunEvaluations } from '../evaluations/evaluations-of.ts';
import { runOf } from '../folder/run-of.ts';
import { opensWithout } from '../founders/signed-opening.ts';
import { wayOnWithout } from '../founders/way-on.ts';
import { type Finding, findingsOf } from './findings.ts';
import { latelyRounds, type Participant, Participants } from './participants.ts';

/** A participant, and the line to it. */
export interface WatchedPeer extends Participant {
  /** Whether it was met since this peer started, and how. */
  readonly met?: MetPeer;
  /** Of its certified work in the latest rounds, while the run goes on. */
  readonly tokensPerSecond?: number;
}

/** The run as the folder's peer sees it. */
export interface RunPicture {
  readonly timeMs: number;
  readonly run: {
    readonly id: Cid;
    readonly name: string;
    readonly rounds: number;
    /** Then `rounds` is only a bound that the run does not come near. */
    readonly stopsEarly?: true;
    /** Of text the losses are nats per byte. */
    readonly unit: 'tokens' | 'samples';
    readonly isClosed: boolean;
  };
  /** The folder's peer. */
  readonly peer: PeerId;
  readonly isRunning: boolean;
  /** Whether its owner lets it train nothing for now; the peer itself may hear of it a moment later. */
  readonly isPaused: boolean;
  /** What it said last of itself, and when; absent before its first start. */
  readonly status?: PeerStatus;
  readonly statusMs?: number;
  readonly findings: readonly Finding[];
  /** What members found on the run's evaluation sets; absent in runs that have none. */
  readonly evaluations?: RunEvaluations;
  /** The newest certified round, and when this peer heard of it. */
  readonly round: number;
  readonly certifiedMs?: number;
  readonly peers: readonly WatchedPeer[];
  /** So many peers were connected since this one started; absent before its first start. */
  readonly peersMet?: number;
}

/** What was learned: in bits or loss by round, the oldest first. */
export interface LearningCurves {
  /** Each certified round, with the loss of this peer's own work. */
  readonly rounds: readonly RoundMetrics[];
  /** The common model on what nobody trains on. */
  readonly heldOut: readonly MeasuredRound[];
}

export interface RunWatch {
  readonly run: RunConfig;
  /** The newest certified round; much cheaper than a look. */
  newest(): number;
  look(): RunPicture;
  /** From a round on; measurements, which come later than their rounds, from `measuredFrom` on. */
  curves(from?: number, measuredFrom?: number): LearningCurves;
  /** Whether the peer trains with noise: then others should not see what it measures on its data. */
  isPrivate(): boolean;
  /** The common model and the peer's model alone, on each evaluation set; the same list while nothing is new. */
  sets(): readonly SetCurves[];
  close(): void;
}

/** A long ledger is read over several looks: the peer's process has other things to do. */
const followMs = 50;

/** Rounds that come faster were certified long before: the peer catches up. */
const roundMinMs = 20;

/** How long the latest rounds took; unknown where the peer has heard of some of them later. */
function secondsOf(rounds: readonly RoundMetrics[]): number | undefined {
  const gaps = rounds.slice(1).map(({ timeMs }, index) => timeMs - (rounds[index] as RoundMetrics).timeMs);
  if (gaps.length === 0 || Math.min(...gaps) < roundMinMs) return undefined;
  return (gaps.reduce((sum, gap) => sum + gap, 0) * rounds.length) / gaps.length / 1_000;
}

class FolderWatch implements RunWatch {
  readonly run: RunConfig;
  readonly #runId: Cid;
  readonly #store: Store;
  readonly #participants: Participants;
  readonly #sets: SetCurvesReader;

  constructor(store: Store, { run, runId }: { readonly run: RunConfig; readonly runId: Cid }) {
    this.#store = store;
    this.run = run;
    this.#runId = runId;
    this.#participants = new Participants(run, store);
    this.#sets = new SetCurvesReader(store);
  }

  newest(): number {
    return this.#store.lastHeight() ?? 0;
  }

  look(): RunPicture {
    const store = this.#store;
    const nowMs = Date.now();
    const saved = lastStatus(store);
    const isRunning = processUsing(store.directory) !== undefined;
    const newest = this.newest();
    const rounds = roundMetrics(store, newest - latelyRounds + 1);
    const beganMs = performance.now();
    while (this.#participants.follow(store) && performance.now() - beganMs < followMs);
    const seconds = secondsOf(rounds);
    const isLearning = isRunning && saved?.status.phase !== 'ended' && !saved?.status.trusted?.converged;
    const met = new Map(saved?.met?.map((one) => [one.peer, one]));
    const port = lastPort(store);
    const certifiedMs = rounds.at(-1)?.timeMs;
    const evaluations = evaluationsOf(store, this.run);
    return {
      timeMs: nowMs,
      run: {
        id: this.#runId,
        name: this.run.name,
        rounds: saved?.status.rounds || this.run.rounds,
        ...(this.run.trusted?.earlyStopping && { stopsEarly: true }),
        unit: unitOf(this.run),
        isClosed: store.runSecret !== undefined,
      },
      peer: store.identity.peer,
      isRunning,
      isPaused: readWish(store.directory)?.paused ?? false,
      ...(saved && { status: saved.status, statusMs: saved.timeMs }),
      findings: findingsOf({
        nowMs,
        isRunning,
        saved,
        quorum: quorumOf(this.run.quorum, saved?.status.voters ?? this.run.founders.length),
        certifiedMs: rounds.map(({ timeMs }) => timeMs),
        port,
        heldSince: evaluations?.held?.round,
        wayOnWithout: (missing) =>
          !isRunning && opensWithout(store, missing)
            ? { kind: 'reopen', commands: [['start']] }
            : wayOnWithout(this.run, {
                self: store.identity.peer,
                members: saved?.roster ?? this.run.founders,
                missing,
              }),
      }),
      ...(evaluations && { evaluations }),
      round: newest,
      ...(certifiedMs !== undefined && { certifiedMs }),
      peers: this.#participants.list(saved?.roster).map((participant) => {
        const line = met.get(participant.peer);
        return {
          ...participant,
          ...(line && { met: line }),
          ...(seconds && isLearning && { tokensPerSecond: participant.tokensLately / seconds }),
        };
      }),
      ...(saved?.met && { peersMet: saved.met.length }),
    };
  }

  curves(from = 0, measuredFrom = from): LearningCurves {
    return { rounds: roundMetrics(this.#store, from), heldOut: measuredRounds(this.#store, measuredFrom) };
  }

  isPrivate(): boolean {
    return hasHadPrivacy(this.#store);
  }

  sets(): readonly SetCurves[] {
    return this.#sets.read();
  }

  close(): void {
    this.#store.close();
  }
}

/** As `watchRun` says. */
export async function openWatch(directory: string): Promise<RunWatch> {
  const store = openStore({ directory, readOnly: true });
  try {
    return new FolderWatch(store, await runOf(store));
  } catch (error) {
    store.close();
    throw error;
  }
}
