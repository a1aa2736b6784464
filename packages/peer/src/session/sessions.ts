/**
 * The sessions of a run, one after another. The next one opens when an engine has died, when the replica lacks some of
 * its votes, when the data files change, and when the owner changes what the engine may hold of the memory.
 */

import type { FactError } from '@murmuration/base';
import { isStatisticsOnly } from '@murmuration/base';
import { heldFileOf, isLocked, watcherOf } from '@murmuration/system';
import { sleep } from '../clock.ts';
import { invitationSetting, invitedRoleIn } from '../connecting/stored-invitation.ts';
import {
  engineMemoryEveryMs,
  engineRestartsMax,
  engineSteadyMs,
  heldReopenMs,
  renewVoteKeyGrowth,
  renewVoteKeyMaxMs,
  renewVoteKeyMs,
  waysToStepMax,
} from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { isVolunteer } from '../pool/pool-role.ts';
import { UnfinishedPeers } from '../privacy/unfinished-peers.ts';
import type { PeerScope, RunAttachment, RunScope } from '../running/attachment.ts';
import type { EngineAttachment, EngineScope, SessionInit } from '../running/engine-attachment.ts';
import type { StatusReporter } from '../running/status-reporter.ts';
import { type EngineMemory, engineMemory, lessMemory } from './engine-memory.ts';
import { InterimSession } from './interim-session.ts';
import type { WantedEnd } from './run-end.ts';
import { Session, type SessionComponents } from './session.ts';
import type { TrainingData } from './training-data.ts';

/** What a session leaves to all later ones of the process. */
export interface SessionHistory {
  /** Whether the owner has named evaluation sets at this start that no engine has read yet. */
  hasNewSets: boolean;
  isLeaving?: boolean;
  restarts: number;
  /** Engines that died on a GPU. They are not among `restarts`, after which a peer no longer validates. */
  deviceFailures: number;
  /** Of the vote key. */
  renewals: number;
  memory?: EngineMemory | undefined;
  /** What the engine held when it was last asked. */
  engineBytes?: number;
}

export interface SessionsComponents extends PeerScope {
  readonly rest: Pick<LimitsWatch, 'rest' | 'note'>;
  readonly data: TrainingData;
  readonly history: SessionHistory;
  readonly status: Pick<StatusReporter, 'wait' | 'loopDelay'>;
}

export class Sessions {
  readonly unfinished: UnfinishedPeers = new UnfinishedPeers();
  readonly #run: RunScope;
  readonly #components: SessionsComponents;
  readonly #features: readonly RunAttachment[];
  #current: Session | undefined;
  #wantedEnd: WantedEnd | undefined;
  /** A session that is saving its checkpoint, to make way for the next. */
  #closing: Promise<void> | undefined;
  #opening: Promise<void> | undefined;
  #reloads = 0;
  #engineMemoryMs = Number.NEGATIVE_INFINITY;
  #isOpening = false;
  /** Whether the run has ended here, and no session uses the store. */
  isClosed = false;

  constructor(run: RunScope, components: SessionsComponents, features: readonly RunAttachment[]) {
    this.#run = run;
    this.#components = components;
    this.#features = features;
    run.life.defer(async () => {
      await Promise.allSettled([this.#opening, this.#closing]);
      await this.#current?.stop();
      this.isClosed = true;
    });
  }

  /** Absent while there is none. */
  get current(): Session | undefined {
    return this.#current;
  }

  /** Whether one session is making way for the next, or soon will. */
  get isReloading(): boolean {
    return this.#reloads > 0 || this.#components.data.isChanging;
  }

  /** Opens the next one. */
  async open(): Promise<void> {
    this.#opening = this.#open();
    await this.#opening.catch((error: unknown) => this.#recover(error));
  }

  /** Called now and then. */
  async look(): Promise<void> {
    const { clock, commands, history } = this.#components;
    this.#wantedEnd = commands.read('ending') ?? this.#wantedEnd;
    this.#current?.look();
    await this.#keepToMemory();
    await this.#followData();
    if (clock.now() - this.#engineMemoryMs < engineMemoryEveryMs) return;
    this.#engineMemoryMs = clock.now();
    history.engineBytes = (await this.#current?.scope.engine.memory().catch(() => 0)) ?? 0;
  }

  /** Another engine, once the owner has changed what it may hold of the memory. */
  async #keepToMemory(): Promise<void> {
    const { history, limits, rest } = this.#components;
    if (this.#isOpening || !this.#current || history.memory?.owners === limits().memoryBytesMax) return;
    rest.note({ reason: 'memory' }, false);
    await this.#replace(this.#current);
  }

  /** Another engine, once the data files have changed. */
  async #followData(): Promise<void> {
    const { data } = this.#components;
    if (this.#isOpening || !this.#current) return;
    await data.look();
    if (!data.isStale || this.#isOpening || !this.#current) return;
    const hadConverged = this.#current.is('converged');
    await this.#replace(this.#current);
    const session = this.#current as Session | undefined;
    if (hadConverged && session?.scope.trains && !session.is('idle'))
      this.#components.onEvent({ kind: 'resumed', round: session.view.head.height });
  }

  async #replace(session: Session): Promise<void> {
    this.#current = undefined;
    this.#reloads += 1;
    try {
      this.#closing = session.stop();
      await this.#closing;
      await this.open();
    } finally {
      this.#reloads -= 1;
    }
  }

  async #open(): Promise<void> {
    const { run, runId, graph, network, life } = this.#run;
    const { config, store, clock, data, history, limits, rest, status, onEvent } = this.#components;
    const { signal } = life;
    signal.throwIfAborted();
    if (store.isRestored) this.#renewVoteKey('restored');
    const openedMs = clock.now();
    const checked = await data.prepare();
    this.#isOpening = true;
    history.memory = engineMemory(limits(), history.memory);
    const readsData = history.memory.needs === undefined && checked !== undefined;
    const volunteers = isVolunteer(run, store, config);
    const isForHosts = run.pools && invitedRoleIn(store) === 'guest';
    const init: SessionInit = {
      run,
      runId,
      graph,
      // A device that ended the engine twice is not tried a third time.
      config: history.deviceFailures > 1 ? { ...config, device: 'cpu' } : config,
      role: run.founders.includes(store.identity.peer) ? 'member' : config.role,
      isVolunteer: volunteers,
      invitation: volunteers || !isForHosts ? store.getSetting(invitationSetting) : undefined,
      // What it costs must not be what ends the engine again.
      measures: history.restarts === 0 && readsData && !isStatisticsOnly(run),
      hasNewSets: history.hasNewSets && history.restarts === 0 && readsData,
      // What it takes to follow the run is less, and nobody has a choice.
      memory: readsData ? history.memory : undefined,
      data: readsData ? checked : undefined,
    };
    const components: SessionComponents = {
      ...this.#components,
      network,
      signal,
      wantedEnd: () => this.#wantedEnd,
      attach: (scope) => [
        ...this.#features.flatMap((each) => each.onEngine?.(scope) ?? []),
        this.#attach(scope),
      ],
      checkEngine: async (engine, state) =>
        (await Promise.all(this.#features.map((each) => each.checkEngine?.(engine, state) ?? []))).flat(),
    };
    // A new round loop begins without a pause.
    rest.note({ reason: 'deltas-expire', until: clock.wallMs() }, false);
    const interim = new InterimSession(() => this.#openInterim(init, components));
    const session = await Session.open(init, {
      ...components,
      whenFree: () => interim.stop(),
      onEvent: (event) => {
        if (event.kind === 'reading') interim.note(event);
        onEvent(event);
        if (event.kind === 'documents') data.noteLeft(event.left);
      },
      onFailure: (error) => {
        if (clock.now() - openedMs > engineSteadyMs)
          Object.assign(history, { restarts: 0, deviceFailures: 0 });
        this.#recover(error).catch(life.fail);
      },
    }).finally(async () => {
      await interim.stop();
      this.#isOpening = false;
    });
    if (signal.aborted) await session.stop();
    else this.#current = session;
    if (!session.hasFailed) data.noteOpened(clock.now() - openedMs);
    history.hasNewSets = false;
    if (history.isLeaving) session.leave();
    status.loopDelay.reset();
    for (const each of this.#components.attachments()) each.onSession?.();
  }

  /** What a session passes on to the run and the process. */
  #attach({ life, clock, rest }: EngineScope): EngineAttachment {
    return {
      onBackoff: (pauseMs) =>
        rest.note({ reason: 'deltas-expire', until: clock.wallMs() + (pauseMs ?? 0) }, pauseMs !== undefined),
      onBudgetSpent: () => rest.note({ reason: 'budget-spent' }, true),
      onReport: (report) => {
        if (report.kind === 'contribution') {
          this.#components.status.wait.noteContribution(report.contribution);
          this.unfinished.note(report.contribution);
        }
        if (report.kind === 'forgotten')
          life.fail(
            new PeerError(
              "This peer's vote key signed a message that this data directory has no record of.",
              {
                code: 'forgotten',
              },
            ),
          );
      },
    };
  }

  /** Follows and votes while text is read. If it fails, the peer is silent until the next session. */
  async #openInterim(init: SessionInit, components: SessionComponents): Promise<Session> {
    const { history, onEvent } = this.#components;
    const session = await Session.open(
      { ...init, data: undefined, measures: false, hasNewSets: false },
      {
        ...components,
        onEvent: (event) => onEvent(event.kind === 'opened' ? { ...event, isReading: true } : event),
        onFailure: () => {
          this.#current = undefined;
        },
      },
    );
    if (!session.hasFailed) this.#current = session;
    if (history.isLeaving) session.leave();
    return session;
  }

  async awaitRelease(path: string): Promise<void> {
    const { clock, store } = this.#components;
    do {
      watcherOf(store.directory)?.onHeld(path);
      await sleep(clock, heldReopenMs, this.#run.life.signal);
    } while (isLocked(path) && !this.#run.life.signal.aborted);
  }

  #renewVoteKey(reason: 'restored' | 'forgotten'): void {
    const { store, history, onEvent } = this.#components;
    store.renewVoteKey();
    history.renewals += 1;
    onEvent({ kind: 'vote-key-renewed', reason });
  }

  /**
   * An engine that died is started again from the store, and so is a replica that lacks some of its votes, with a new
   * vote key. Any other failure, or too many, ends the peer, unless changed data or a held file explain it.
   */
  async #recover(error: unknown): Promise<void> {
    const { signal } = this.#run.life;
    signal.throwIfAborted();
    this.#current = undefined;
    const { clock, data, history, rest, onEvent } = this.#components;
    const { code, message } = error as Error & { readonly code?: string };
    if (code === 'skipped-ahead') return this.open();
    const held = heldFileOf(error);
    if (held) {
      if (!data.pauseFor(held)) await this.awaitRelease(held);
    } else if (code === 'forgotten') {
      const waitMs = renewVoteKeyMs * (renewVoteKeyGrowth ** history.renewals - 1);
      await sleep(clock, Math.min(renewVoteKeyMaxMs, waitMs), signal);
      this.#renewVoteKey('forgotten');
    } else if (code === 'engine-died' && ((error as FactError<string>).facts.device ?? 'cpu') !== 'cpu') {
      history.deviceFailures += 1;
      onEvent({ kind: 'engine-restarted', reason: message });
    } else {
      const less =
        history.memory && lessMemory(error as FactError<string>, history.memory, history.engineBytes ?? 0);
      history.memory = less ?? history.memory;
      if (less?.needs === undefined) {
        // There are only so many ways to take less.
        if (!less || less.waysPassed > waysToStepMax) history.restarts += 1;
        if (code !== 'engine-died' || history.restarts > engineRestartsMax) {
          if (!(await data.excuses(error))) throw error;
          history.restarts = 0;
          return this.open();
        }
        onEvent({ kind: 'engine-restarted', reason: message });
        await sleep(clock, 1_000 * Math.max(1, history.restarts), signal);
      } else rest.note({ reason: 'memory', needs: less.needs }, true);
    }
    await this.open();
  }
}
