/**
 * The longest of a peer's three lifetimes. The process owns the store, the network, the limits and the data, and takes
 * part in one `CurrentRun` after another. A run owns one `Session` after another, each with its engine. Features attach
 * to any of the three, by the hooks of `running/attachment.ts`.
 */

import { once } from 'node:events';
import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { Verdict } from '@murmuration/network';
import type { Store } from '@murmuration/store';
import { takeStopRequest } from '@murmuration/store';
import { heldFileOf, isLocked, syncServiceOf, watchHeldFiles } from '@murmuration/system';
import { every } from './clock.ts';
import { CommandReader, preloadCommands } from './commands/commands.ts';
import { Admission } from './connecting/admission.ts';
import { copyRuns } from './connecting/copies.ts';
import { OtherReleases } from './connecting/other-releases.ts';
import { statusEveryMs } from './defaults.ts';
import { Listeners, type PeerListener } from './events/listeners.ts';
import type { PeerEvent } from './events/peer-event.ts';
import type { PeerStatus } from './events/peer-status.ts';
import { fetchRun, fetchSettings } from './fetching/fetch-run.ts';
import { Lifetime } from './lifetime.ts';
import { HeldWatch } from './limits/held-watch.ts';
import { LimitsWatch } from './limits/limits-watch.ts';
import { checkMachineFits } from './limits/machine-fit.ts';
import type { PeerLimits } from './limits/peer-limits.ts';
import type { ChoiceInit } from './memorizing/attach-choice.ts';
import type { Peer } from './peer.ts';
import { PolicyWatch, type PolicyWatchInit } from './policy/policy-watch.ts';
import type { Ports, RunNetwork } from './ports.ts';
import type { LaterRoundsInit } from './restoring/later-rounds.ts';
import type { PeerScope, ProcessAttachment } from './running/attachment.ts';
import { checkEntry, checkOptions, type EntryInit } from './running/check-entry.ts';
import { CurrentRun, type CurrentRunInit } from './running/current-run.ts';
import { attachFeatures } from './running/features.ts';
import { checkHasTrained, isLastRound, linger } from './running/linger.ts';
import { PeerNetwork, type PeerNetworkInit } from './running/peer-network.ts';
import { StatusReporter } from './running/status-reporter.ts';
import { ignored } from './session/logged.ts';
import type { SessionHistory } from './session/sessions.ts';
import { TrainingData } from './session/training-data.ts';

interface RunningPeerInit
  extends EntryInit,
    PolicyWatchInit,
    PeerNetworkInit,
    CurrentRunInit,
    ChoiceInit,
    LaterRoundsInit {
  /** `runId` is the first of a chain of runs, and this the one that the peer is to train in. */
  readonly wantedRunId: Cid;
  /** Whether it goes on after the run's end. */
  readonly serves: boolean;
  readonly handsOver: boolean;
  /** Whether the owner names evaluation sets at this start. */
  readonly hasNewSets: boolean;
  /** Whether the owner declares a new cohort at this start. */
  readonly newCohort: boolean | undefined;
  readonly store: Store;
  readonly ports: Ports;
  /** Called with each run's settings, before anything depends on the peer's guarantee. */
  adoptPrivacy(run: RunConfig): void;
  /** Called before the data are read again; throws if they must not be trained on. */
  checkData(): Promise<void>;
  /** Called before and after they are read; throws if a file that was left out may be among them. */
  checkFiles(): void;
}

export class RunningPeer implements Peer {
  readonly id: PeerId;
  readonly #finish = Promise.withResolvers<void>();
  readonly finished: Promise<void> = this.#finish.promise;
  readonly #life = new Lifetime(this.#finish.reject);
  readonly #listeners = new Listeners();
  readonly #init: RunningPeerInit;
  readonly #scope: PeerScope;
  readonly #policy: PolicyWatch;
  readonly #releases: OtherReleases;
  readonly #admission: Admission;
  readonly #limits: LimitsWatch;
  readonly #held: HeldWatch;
  readonly #data: TrainingData;
  readonly #history: SessionHistory;
  readonly #status: StatusReporter;
  readonly #network: PeerNetwork;
  readonly #features: readonly ProcessAttachment[];
  #settings: RunConfig | undefined;
  /** Absent before a run's files are here, and between two runs. */
  #run: CurrentRun | undefined;
  #stopping: Promise<void> | undefined;
  #isFinished = false;

  constructor(init: RunningPeerInit) {
    const { config, store } = init;
    const onEvent = (event: PeerEvent): void => this.#listeners.tell(event);
    const peer: PeerScope = {
      ...init.ports,
      life: this.#life,
      config,
      store,
      serves: init.serves,
      handsOver: init.handsOver,
      commands: new CommandReader(store.directory),
      attachments: () => this.#run?.attachments ?? this.#features,
      network: () => this.#network.current,
      reconnect: () => this.#network.reconnect(),
      settings: () => this.#settings,
      settingsOf: (runId) => this.#settingsOf(runId),
      session: () => this.#run?.sessions.current,
      view: () => this.#status.view,
      limits: () => this.limits(),
      saveStatus: (when) => this.#status.save(when),
      onEvent,
      onFailure: this.#life.fail,
    };
    const noteFinish = (): void => {
      this.#isFinished = true;
    };
    this.finished.then(noteFinish, noteFinish);
    this.id = store.identity.peer;
    this.#init = init;
    this.#scope = peer;
    this.#life.defer(this.#finish.resolve);
    this.#life.defer(() => store.close());
    this.#policy = new PolicyWatch({ ...init, runId: init.wantedRunId }, store);
    this.#releases = new OtherReleases(onEvent);
    this.#admission = new Admission({ allow: config.allow, store, onEvent });
    this.#limits = new LimitsWatch(
      { config, change: init.limits, bounds: () => this.#policy.limits },
      { ...peer, onChange: () => this.#limitsChanged() },
    );
    this.#held = new HeldWatch({
      now: () => peer.clock.now(),
      isLocked,
      note: (rest, isSo) => this.#limits.note(rest, isSo),
    });
    this.#data = new TrainingData(init.checkData, {
      ...peer,
      rest: this.#limits,
      checkFiles: init.checkFiles,
    });
    this.#history = { hasNewSets: init.hasNewSets, restarts: 0, deviceFailures: 0, renewals: 0 };
    this.#status = new StatusReporter({ ...peer, rest: this.#limits, history: this.#history });
    this.#network = new PeerNetwork(init, {
      ...peer,
      admission: this.#admission,
      handlers: {
        onMessage: (from, bytes) => this.#receive(from, bytes),
        onCopy: (copy) =>
          copy.isEarlier
            ? peer.onFailure(copyRuns(this.id, copy))
            : onEvent({ kind: 'copied', address: copy.address, startedMs: copy.startedMs }),
        onRelease: (other, release) => this.#releases.met(other, release),
      },
    });
    this.#features = attachFeatures(init, peer, this.#admission, this.#limits);
    this.on((event) => this.#handle(event));
  }

  /** If it fails, `stop` closes what it has opened. */
  async start(): Promise<void> {
    await this.#network.start();
    this.#limits.start();
    this.#watchDirectory();
    this.#life.defer(() => this.#scope.session() && this.#status.save('now'));
    this.#life.every(this.#scope.clock, statusEveryMs, () =>
      this.#tick().catch((error: unknown) => {
        if (!heldFileOf(error)) throw error;
      }),
    );
    this.#life.defer(every(this.#scope.clock, statusEveryMs, () => this.#answerStopRequest()));
    this.#life.spawn(this.#followRuns());
  }

  on(listener: PeerListener): () => void {
    return this.#listeners.add(listener);
  }

  addresses(): string[] {
    return this.#network.current?.addresses() ?? [];
  }

  status(): PeerStatus {
    return this.#status.read();
  }

  pause(): void {
    this.#limits.change({ paused: true });
  }

  resume(): void {
    this.#limits.change({ paused: false });
  }

  limits(): PeerLimits {
    return this.#limits.limits;
  }

  setLimits(limits: PeerLimits): void {
    this.#limits.change({ limits });
  }

  leave(): void {
    this.#history.isLeaving = true;
    this.#scope.session()?.leave();
  }

  /** A failed write is reported like that of any checkpoint. An engine that is starting or stopping has nothing to add. */
  save(): void {
    this.#scope
      .session()
      ?.scope.engine.save()
      .catch(() => undefined);
  }

  get isSaving(): boolean {
    return this.#stopping !== undefined && this.#run?.sessions.isClosed === false;
  }

  stop(): Promise<void> {
    const close = (): Promise<void> => this.#life.close();
    this.#stopping ??=
      (this.#isFinished ? undefined : this.#scope.session()?.handOver()?.then(close)) ?? close();
    return this.#stopping;
  }

  /** Also while the checkpoint is saved, since `stopPeer` takes silence for a hang. */
  #answerStopRequest(): void {
    if (this.#life.signal.aborted && !this.isSaving) return;
    // The owner's own call of `stop` reports a failure.
    if (takeStopRequest(this.#init.store.directory)) this.stop().catch(() => undefined);
  }

  #watchDirectory(): void {
    const { directory } = this.#init.store;
    const service = syncServiceOf(directory);
    if (service) this.#scope.onEvent({ kind: 'synced-folder', service, path: directory });
    preloadCommands(directory);
    const onHeld = (path: string): boolean => {
      this.#held.report(path);
      return !this.#life.signal.aborted;
    };
    this.#life.defer(watchHeldFiles({ folder: directory, onHeld }));
  }

  /** Takes part in the data directory's run, and in each later one. */
  async #followRuns(): Promise<void> {
    const { signal, fail } = this.#life;
    for (;;) {
      for (const feature of this.#features) await feature.beforeRun?.();
      const life = new Lifetime(fail, signal);
      const ends = [
        once(life.signal, 'abort'),
        ...this.#features.flatMap((each) => each.whenRunEnds?.() ?? []),
      ];
      life.spawn(this.#enter(life));
      await Promise.race(ends).finally(() => life.close());
      signal.throwIfAborted();
      this.#run = undefined;
    }
  }

  async #enter(life: Lifetime): Promise<void> {
    const runId = this.#init.store.runId as Cid;
    const { run, graph } = await this.#fetch(fetchRun, runId, life.signal);
    life.signal.throwIfAborted();
    this.#settings = run;
    this.#network.sent.open(runId, run);
    this.#policy.open(run, graph);
    this.#releases.runNeeds(run.protocol);
    checkEntry(run, { ...this.#init, runId }, this.#scope.onEvent);
    const scope = { life, run, runId, graph, network: this.#network.current as RunNetwork };
    this.#run = new CurrentRun(scope, this.#features, {
      ...this.#scope,
      rest: this.#limits,
      data: this.#data,
      history: this.#history,
      status: this.#status,
    });
    await this.#run.open(this.#init);
  }

  async #settingsOf(runId: Cid): Promise<RunConfig> {
    const settings = await this.#fetch(fetchSettings, runId, this.#life.signal);
    if (runId === this.#init.store.runId)
      for (const feature of this.#features) feature.onSettings?.(settings);
    return settings;
  }

  #fetch<Fetched>(
    fetch: (...parameters: Parameters<typeof fetchRun>) => Promise<Fetched>,
    runId: Cid,
    signal: AbortSignal,
  ): Promise<Fetched> {
    const { store, config, onEvent } = this.#scope;
    return fetch(
      runId,
      {
        store,
        network: this.#network.current as RunNetwork,
        onSettings: (settings) => {
          this.#init.adoptPrivacy(settings);
          for (const feature of this.#features) feature.checkRun?.(settings);
          checkOptions(settings, this.#init);
          // Later a peer that lacks room pauses training, and keeps voting.
          if (!store.hasBlob(settings.model.graph) || !store.lastHeight())
            checkMachineFits(settings, config, store.directory);
        },
        onWait: (what) => onEvent({ kind: 'waiting', for: what }),
        onProgress: (progress) => onEvent({ kind: 'fetching', ...progress }),
      },
      signal,
    ).catch((error: unknown) => {
      throw this.#releases.explain(error);
    });
  }

  #receive(from: PeerId, bytes: Uint8Array): Verdict | Promise<Verdict> {
    if (!this.#admission.hears(from)) return ignored(from, bytes, 'its author is not admitted');
    if (this.#status.view?.members.includes(from)) this.#status.wait.noteMessageOfMember(from);
    return this.#run?.receive(from, bytes) ?? ignored(from, bytes, 'the engine is not open yet');
  }

  #handle(event: PeerEvent): void {
    // Whoever stops it now wants to go on with the same.
    if (event.kind === 'reading') this.#init.remember();
    if (event.kind === 'disconnected') this.#releases.lost(event.peer);
    if (isLastRound(event) && this.#run && !this.#init.serves) {
      const { sessions, scope } = this.#run;
      linger(event.round, sessions, scope, this.#scope)
        .then((isOver) => {
          if (!isOver) return;
          checkHasTrained(event);
          this.#finish.resolve();
        })
        .catch(scope.life.fail);
    }
    for (const each of [this.#policy, this.#status, ...this.#scope.attachments()]) each.handle?.(event);
  }

  #limitsChanged(): void {
    this.#network.current?.limitRates(this.limits());
    for (const each of this.#scope.attachments()) each.onLimits?.(this.limits());
    this.#scope.session()?.restChanged();
    this.#status.save('soon');
  }

  async #tick(): Promise<void> {
    this.#network.look(this.#status.tick());
    if (this.#policy.look()) this.#limitsChanged();
    this.#held.look();
    this.#limits.tick();
    for (const each of this.#scope.attachments()) each.look?.();
    await this.#run?.sessions.look().catch(this.#run.scope.life.fail);
  }
}

/** Saves the checkpoint and an external trainer's state while training continues. */
export function savePeer(peer: Peer): void {
  if (peer instanceof RunningPeer) peer.save();
}
