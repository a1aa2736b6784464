/** How a feature attaches to an engine: what it receives of the session, and the hooks that it returns. */

import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { EngineInit, EngineState, FullEngine } from '@murmuration/engine';
import type { ReplicaView, Report, Role, Testimony } from '@murmuration/protocol';
import type { Hooks, Ports, RoundLoop } from '@murmuration/session';
import type { TrainProgress } from '@murmuration/training';
import type { PeerStatus } from '../events/peer-status.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import type { PeerConfig } from '../peer-config.ts';
import type { RunNetwork } from '../ports.ts';
import type { EngineMemory } from '../session/engine-memory.ts';
import type { RestingEngine } from '../session/resting-engine.ts';
import type { WantedEnd } from '../session/run-end.ts';
import type { CheckedData } from '../session/training-data.ts';
import type { ProcessScope } from './process-scope.ts';

export interface SessionInit {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly graph: Uint8Array;
  readonly config: PeerConfig;
  readonly role: Role;
  readonly isVolunteer?: boolean;
  readonly invitation: Uint8Array | undefined;
  /** Whether the common model is measured now and then, which takes some memory. */
  readonly measures: boolean;
  /** Whether the owner has just named the evaluation sets: those that cannot be measured are an error. */
  readonly hasNewSets?: boolean;
  /** In place of `config.data`. Without them the session only follows and votes. */
  readonly data: CheckedData | undefined;
  /** What the engine may hold of the memory, and how many ways to make a step have taken more. */
  readonly memory?: EngineMemory | undefined;
}

/** What outlives a session. */
export interface SessionSurroundings extends ProcessScope {
  readonly network: RunNetwork;
  readonly rest: Pick<LimitsWatch, 'rest' | 'note'>;
  /** The newest command `ending` in this run. */
  wantedEnd(): WantedEnd | undefined;
}

/** An open engine. `life` and `signal` end with it. `view` and `loop` exist once all features are attached. */
export interface EngineScope extends SessionInit, SessionSurroundings {
  readonly signal: AbortSignal;
  readonly self: PeerId;
  readonly engine: FullEngine;
  readonly resting: RestingEngine;
  /** In which the engine opened. */
  readonly state: EngineState;
  /** An observer does not, whatever its folder has learned before; as a member it votes all the same. */
  readonly trains: boolean;
  view(): ReplicaView;
  loop(): RoundLoop;
  /** Whether the owner has the peer train nothing now. */
  rests(): boolean;
  is(condition: Condition): boolean;
  /** The peer rests, is idle or trains again, though the view is the same. */
  wake(): void;
  progress(): TrainProgress | undefined;
  noteProgress(progress: TrainProgress, budget?: Pick<EncodedDelta, 'spent'>): void;
  noteBudgetSpent(refusal?: unknown): void;
}

/**
 * `idle`: nothing is to be trained or sent. `finished`: this peer's data improve the model no more. `converged`: the run
 * has, and the model is on the disk. `over`: no further round is expected. `offline`: it trains without a quorum.
 */
export type Condition = 'idle' | 'finished' | 'converged' | 'over' | 'measuringFinal' | 'offline';

type LoopHook =
  'onRestored' | 'onStarted' | 'beforeEffect' | 'onHandled' | 'onSettled' | 'onBackoff' | 'onBudgetSpent';

/** Each hook is called in the order of the features. */
export interface EngineAttachment extends Pick<Hooks, LoopHook>, Pick<EngineInit, 'onTrouble'> {
  /** The round loop has only one of each: that of the last feature that gives it. */
  readonly ports?: Partial<
    Pick<Ports, 'trainer' | 'pool'> & Pick<Hooks, 'claimOf' | 'onProgress' | 'offlineStepsMax'>
  >;
  /** One holds if it does for any feature. */
  readonly conditions?: Partial<Record<Condition, () => boolean>>;
  status?(): Partial<PeerStatus>;
  /** Once a second. */
  look?(): void;
  onRestChanged?(): void;
  onProgress?: EngineScope['noteProgress'];
  onReport?(report: Report): void;
  /** Returns its keys of the contribution's testimony. */
  onAnnounce?(delta: EncodedDelta): Partial<Testimony> | undefined;
}
