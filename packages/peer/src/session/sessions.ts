/**
 * The sessions of a peer, one after another. The next one opens when an engine has died, when the replica lacks some of
 * its votes, when the data files change, and when the owner changes what the engine may hold of the memory.
 */
import type { Cid, FactError, PeerId, RunConfig } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import type { Contribution } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { OtherReleases } from '../connecting/other-releases.ts';
import { invitationSetting, invitedRoleIn } from '../connecting/stored-invitation.ts';
import {
  engineMemoryEveryMs,
  engineRestartsMax,
  engineSteadyMs,
  renewVoteKeyGrowth,
  renewVoteKeyMaxMs,
  renewVoteKeyMs,
  waysToStepMax,
} from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { inheritedPaths } from '../inherited-data.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import type { PeerConfig } from '../peer-config.ts';
import { isVolunteer } from '../pool/pool-role.ts';
import type { Ports } from '../ports.ts';
import { sleep } from '../sleep.ts';
import { type EngineMemory, engineMemory, lessMemory } from './engine-memory.ts';
import { InterimSession } from './interim-session.ts';
import type { WantedEnd } from './run-end.ts';
import { Session, type SessionComponents, type SessionInit } from './session.ts';
import { TrainingData } from './training-data.ts';

/** What all sessions have in common. */
export interface SessionsInit {
  readonly ports: Ports;
  readonly config: PeerConfig;
  /** Whether the owner names evaluation sets at this start. */
  readonly hasNewSets: boolean;
  /** Called whenever the data are read; throws if they must not be trained on. */
  checkData(): Promise<void>;
}

export interface SessionsComponents {
  readonly store: Store;
  readonly limits: LimitsWatch;
  readonly releases: OtherReleases;
  readonly onEvent: (event: PeerEvent) => void;
  readonly onOpen: () => void;
  readonly onContribution?: SessionComponents['onContribution'];
  masking?(): SessionComponents['masking'];
  readonly checkRows?: SessionComponents['checkRows'];
  /** What no other session would mend. */
  readonly onFailure: (error: unknown) => void;
}

/** The run, once it is known. */
export interface SessionsRun {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** The peer stops, or the run was amended. */
  readonly signal: AbortSignal;
  readonly graph: Uint8Array;
  readonly network: Network;
}

export class Sessions {
  readonly #init: SessionsInit;
  readonly #components: SessionsComponents;
  #run: SessionsRun | undefined;
  #current: Session | undefined;
  #data: TrainingData | undefined;
  /** A session that is saving its checkpoint, to make way for the next. */
  #closing: Promise<void> | undefined;
  #opening: Promise<void> | undefined;
  #reloads = 0;
  #memory: EngineMemory | undefined;
  #engineMemory = 0;
  #engineMemoryMs = Number.NEGATIVE_INFINITY;
  #restarts = 0;
  #renewals = 0;
  #hasNewSets: boolean;
  #isOpening = false;
  #isStale = false;
  #leaving = false;

  constructor(init: SessionsInit, components: SessionsComponents) {
    this.#init = init;
    this.#components = components;
    this.#hasNewSets = init.hasNewSets;
  }

  /** Absent while there is none. */
  get current(): Session | undefined {
    return this.#current;
  }

  /** What the engine held when it was last asked, in bytes. */
  get engineMemory(): number {
    return this.#engineMemory;
  }

  /** Whether one session is making way for the next, or soon will. */
  get isReloading(): boolean {
    return this.#reloads > 0 || (this.#data?.isChanging ?? false);
  }

  /** Opens the first one. */
  async open(run: SessionsRun): Promise<void> {
    const { config, checkData } = this.#init;
    this.#run = run;
    const isInherited = inheritedPaths(this.#components.store, config).some((path) =>
      config.data.includes(path),
    );
    this.#data ??= new TrainingData(
      { paths: config.data, isInherited, addsNoise: Boolean(config.privacy), run: run.run, check: checkData },
      { ...this.#components, signal: () => (this.#run ?? run).signal },
    );
    await this.#openNext(run);
  }

  async stop(): Promise<void> {
    await this.#closing;
    await this.#current?.stop();
  }

  /** After the signal: resolves when no session uses the store, so that another run can be opened. */
  async close(): Promise<void> {
    await this.#opening?.catch(() => undefined);
    this.#closing = this.stop();
    await this.#closing;
    this.#current = undefined;
    this.#run = undefined;
  }

  leave(): void {
    this.#leaving = true;
    this.#current?.leave();
  }

  /** Called now and then. */
  async look(wantedEnd: WantedEnd | undefined): Promise<void> {
    this.#current?.look(wantedEnd);
    await this.#keepToMemory();
    await this.#followData();
    if (performance.now() - this.#engineMemoryMs < engineMemoryEveryMs) return;
    this.#engineMemoryMs = performance.now();
    this.#engineMemory = (await this.#current?.engineMemory().catch(() => 0)) ?? 0;
  }

  /** Another engine, once the owner has changed what it may hold of the memory. */
  async #keepToMemory(): Promise<void> {
    const session = this.#current;
    const { limits } = this.#components;
    if (this.#isOpening || !session || !this.#run || !this.#memory) return;
    if (this.#memory.owners === limits.limits.memoryBytesMax) return;
    limits.note({ reason: 'memory' }, false);
    await this.#replace(session, this.#run);
  }

  /** Another engine, once the data files have changed. */
  async #followData(): Promise<void> {
    if (this.#isOpening || !this.#current) return;
    if (await this.#data?.look()) this.#isStale = true;
    // A session that opened during the scan may have read the files before they changed.
    if (!this.#isStale || this.#isOpening || !this.#current || !this.#run) return;
    this.#isStale = false;
    const hadConverged = this.#current.hasConverged;
    await this.#replace(this.#current, this.#run);
    const session = this.#current as Session | undefined;
    if (hadConverged && session?.isImproving)
      this.#components.onEvent({ kind: 'resumed', round: session.view.head.height });
  }

  async #replace(session: Session, run: SessionsRun): Promise<void> {
    this.#current = undefined;
    this.#reloads += 1;
    try {
      this.#closing = session.stop();
      await this.#closing;
      await this.#openNext(run);
    } finally {
      this.#reloads -= 1;
    }
  }

  async #openNext(run: SessionsRun): Promise<void> {
    this.#opening = this.#open(run);
    await this.#opening.catch((error: unknown) => this.#recover(error, run));
  }

  async #open(sessionsRun: SessionsRun): Promise<void> {
    const { run, runId, graph, network, signal } = sessionsRun;
    const { config } = this.#init;
    const { store, limits, releases, onEvent, onOpen, onFailure } = this.#components;
    signal.throwIfAborted();
    if (store.isRestored) this.#renewVoteKey('restored');
    const openedMs = performance.now();
    const data = this.#data as TrainingData;
    await data.prepare();
    this.#isOpening = true;
    this.#memory = engineMemory(limits.limits, this.#memory);
    const readsData = this.#memory.needs === undefined && data.isUsable;
    const own = readsData ? config : { ...config, data: [] };
    const volunteers = isVolunteer(run, store, config);
    const isForHosts = run.pools && invitedRoleIn(store) === 'guest';
    const init: SessionInit = {
      ports: this.#init.ports,
      run,
      runId,
      graph,
      // A device that ended the engine twice is not tried a third time.
      config: this.#restarts > 1 ? { ...own, device: 'cpu' } : own,
      role: run.founders.includes(store.identity.peer) ? 'member' : config.role,
      isVolunteer: volunteers,
      invitation: volunteers || !isForHosts ? store.getSetting(invitationSetting) : undefined,
      // What it costs must not be what ends the engine again.
      measures: this.#restarts === 0 && readsData,
      hasNewSets: this.#hasNewSets && this.#restarts === 0 && readsData,
      // What it takes to follow the run is less, and nobody has a choice.
      memory: readsData ? this.#memory : undefined,
      dataRevision: data.revision,
    };
    const components = {
      store,
      network,
      signal,
      formatOf: (peer: PeerId) => releases.formatOf(peer),
      onContribution: (contribution: Contribution) => this.#components.onContribution?.(contribution),
      rates: () => limits.limits,
      rests: () => limits.rest !== undefined,
      onBackoff: (pauseMs?: number) =>
        limits.note({ reason: 'deltas-expire', until: Date.now() + (pauseMs ?? 0) }, pauseMs !== undefined),
      onBudgetSpent: () => limits.note({ reason: 'budget-spent' }, true),
    };
    // A new round loop begins without a pause.
    components.onBackoff();
    const interim = new InterimSession(() => this.#openInterim(init, components));
    const session = await Session.open(init, {
      ...components,
      masking: this.#components.masking?.(),
      checkRows: this.#components.checkRows,
      checkData: () => data.checkOpened(),
      whenFree: () => interim.stop(),
      onEvent: (event) => {
        if (event.kind === 'reading') interim.note(event);
        onEvent(event);
        if (event.kind === 'documents') data.noteLeft(event.left);
      },
      onFailure: (error) => {
        if (performance.now() - openedMs > engineSteadyMs) this.#restarts = 0;
        this.#recover(error, sessionsRun).catch((cause: unknown) => signal.aborted || onFailure(cause));
      },
    }).finally(async () => {
      await interim.stop();
      this.#isOpening = false;
    });
    if (signal.aborted) await session.stop();
    else this.#current = session;
    if (!session.hasFailed) data.noteOpened(performance.now() - openedMs);
    this.#hasNewSets = false;
    if (this.#leaving) session.leave();
    onOpen();
  }

  /** Follows and votes while text is read. If it fails, the peer is silent until the next session. */
  async #openInterim(
    init: SessionInit,
    components: Omit<SessionComponents, 'onEvent' | 'onFailure'>,
  ): Promise<Session> {
    const { onEvent } = this.#components;
    const session = await Session.open(
      { ...init, config: { ...init.config, data: [] }, measures: false, hasNewSets: false },
      {
        ...components,
        onEvent: (event) => onEvent(event.kind === 'opened' ? { ...event, isReading: true } : event),
        onFailure: () => {
          this.#current = undefined;
        },
      },
    );
    if (!session.hasFailed) this.#current = session;
    if (this.#leaving) session.leave();
    return session;
  }

  #renewVoteKey(reason: 'restored' | 'forgotten'): void {
    const { store, onEvent } = this.#components;
    store.renewVoteKey();
    this.#renewals += 1;
    onEvent({ kind: 'vote-key-renewed', reason });
  }

  /**
   * An engine that died is started again from the store, and so is a replica that lacks some of its votes, with a new
   * vote key. Any other failure, or too many, ends the peer, unless changed data explain it.
   */
  async #recover(error: unknown, run: SessionsRun): Promise<void> {
    const { signal } = run;
    signal.throwIfAborted();
    this.#current = undefined;
    const { limits, onEvent } = this.#components;
    const { code, message } = error as Error & { readonly code?: string };
    if (code === 'skipped-ahead') return this.#openNext(run);
    if (code === 'forgotten') {
      const waitMs = renewVoteKeyMs * (renewVoteKeyGrowth ** this.#renewals - 1);
      await sleep(Math.min(renewVoteKeyMaxMs, waitMs), signal);
      this.#renewVoteKey('forgotten');
    } else {
      const less = this.#memory && lessMemory(error as FactError<string>, this.#memory, this.#engineMemory);
      this.#memory = less ?? this.#memory;
      if (less?.needs === undefined) {
        // There are only so many ways to take less.
        if (!less || less.waysPassed > waysToStepMax) this.#restarts += 1;
        if (code !== 'engine-died' || this.#restarts > engineRestartsMax) {
          if (!(await this.#data?.excuses(error))) throw error;
          this.#restarts = 0;
          return this.#openNext(run);
        }
        onEvent({ kind: 'engine-restarted', reason: message });
        await sleep(1_000 * Math.max(1, this.#restarts), signal);
      } else limits.note({ reason: 'memory', needs: less.needs }, true);
    }
    await this.#openNext(run);
  }
}
