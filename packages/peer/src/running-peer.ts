import { type Cid, type PeerId, type RunConfig, runDigest } from '@murmuration/base';
import { joinNotices, type Network, type OnSend, type Verdict } from '@murmuration/network';
import type { PoolNetwork } from '@murmuration/network/internal';
import { isOfOtherRun } from '@murmuration/protocol/internal';
import { StepSums, stepExtras, summedDataOf } from '@murmuration/secure';
import { hashBytes, type Store, verifySignature } from '@murmuration/store';
import { findFasterTrainer } from '@murmuration/trainer';
import { Amendments } from './amendment/amendments.ts';
import { linkedRun } from './amendment/linked-run.ts';
import { withinRun } from './amendment/other-runs.ts';
import { CommandReader } from './commands/commands.ts';
import { Copies } from './connecting/copies.ts';
import { DialNews } from './connecting/dial-news.ts';
import { OtherReleases } from './connecting/other-releases.ts';
import { ReachNews } from './connecting/reach-news.ts';
import { saveAddresses, saveLinkFacts, savePort } from './connecting/saved-addresses.ts';
import { saveAddressesEveryMs, statusEveryMs } from './defaults.ts';
import { Listeners, type PeerListener } from './events/listeners.ts';
import { MetPeers } from './events/met-peers.ts';
import type { PeerEvent } from './events/peer-event.ts';
import type { PeerStatus } from './events/peer-status.ts';
import { RoundWaitWatch } from './events/round-wait.ts';
import { fetchBase } from './fetching/fetch-checkpoint.ts';
import { fetchRun, fetchSettings } from './fetching/fetch-run.ts';
import { LimitsWatch } from './limits/limits-watch.ts';
import { checkMachineFits } from './limits/machine-fit.ts';
import type { LimitsChange, PeerLimits } from './limits/peer-limits.ts';
import type { Peer } from './peer.ts';
import { type PeerConfig, trainsWith } from './peer-config.ts';
import { PolicyWatch } from './policy/policy-watch.ts';
import { PoolLink } from './pool/pool-link.ts';
import type { Ports } from './ports.ts';
import { checkEntry, type EntryInit } from './running/check-entry.ts';
import { checkHost } from './running/check-pool.ts';
import { linger } from './running/linger.ts';
import { openNetwork } from './running/open-network.ts';
import { createPeerNotices, type PeerNotices } from './running/peer-notices.ts';
import { StatusReporter } from './running/status-reporter.ts';
import { SentNotes } from './sent/note-sent.ts';
import { ignored } from './session/logged.ts';
import { type LoopDelay, measureLoopDelay } from './session/loop-delay.ts';
import type { WantedEnd } from './session/run-end.ts';
import type { Session } from './session/session.ts';
import { Sessions } from './session/sessions.ts';
import { FrozenRows } from './sums/frozen-rows.ts';
import { exchangeSteps } from './sums/step-exchange.ts';
import { Study } from './sums/study.ts';

interface RunningPeerInit extends EntryInit {
  readonly ports: Ports;
  /** `runId` is the first of a chain of amendments, and this the one that the peer is to train in. */
  readonly wantedRunId: Cid;
  /** Whether it goes on after the run's end. */
  readonly serves: boolean;
  /** Whether the owner names evaluation sets at this start. */
  readonly hasNewSets: boolean;
  /** What the owner says of the limits at this start, if anything. */
  readonly limits: LimitsChange | undefined;
  /** Whether the owner declares a new cohort at this start. */
  readonly newCohort: boolean | undefined;
  /** That of a closed run. */
  readonly secret: Uint8Array | undefined;
  readonly store: Store;
  readonly onSend: OnSend | undefined;
  /** Called once the peer listens: a folder whose peer could not even do that is nobody's. */
  enter(): void;
  /** Called before the data are read again; throws if they must not be trained on. */
  checkData(): Promise<void>;
  /** Called once the settings have proved to work. */
  remember(): void;
  /** The new promise cannot be kept, and nothing was trained by it: the one before counts on. */
  withdraw(): void;
}

/** A peer from its first listening to its end: owns its parts, connects them, and starts and stops them in order. */
export class RunningPeer implements Peer {
  readonly id: PeerId;
  readonly finished: Promise<void>;
  readonly #config: PeerConfig;
  readonly #init: RunningPeerInit;
  readonly #store: Store;
  readonly #commands: CommandReader;
  readonly #sent: SentNotes;
  readonly #policy: PolicyWatch;
  readonly #listeners = new Listeners();
  readonly #onEvent = (event: PeerEvent): void => this.#listeners.tell(event);
  readonly #abort = new AbortController();
  readonly #loopDelay: LoopDelay = measureLoopDelay();
  /** Ends with the current run. */
  #stay = new AbortController();
  readonly #amendments: Amendments;
  /** Settles when the store is not being moved. */
  #arriving: Promise<void> | undefined;
  readonly #releases: OtherReleases;
  readonly #notices: PeerNotices;
  readonly #dials: DialNews;
  readonly #reach: ReachNews;
  readonly #met = new MetPeers();
  readonly #wait = new RoundWaitWatch();
  readonly #copies: Copies;
  readonly #limits: LimitsWatch;
  readonly #sessions: Sessions;
  readonly #status: StatusReporter;
  readonly #finish: { resolve: () => void; reject: (error: unknown) => void };
  readonly #pool: PoolLink;
  readonly #rows: FrozenRows;
  #study: Study | undefined;
  #steps: StepSums | undefined;
  #network: PoolNetwork | undefined;
  #run: RunConfig | undefined;
  /** Absent before a run's files are here, and between two runs. */
  #entered: Cid | undefined;
  /** Kept here, because each new session needs it. */
  #wantedEnd: WantedEnd | undefined;
  #intervals: NodeJS.Timeout[] = [];
  #isSaving = false;
  #stopping: Promise<void> | undefined;

  constructor(init: RunningPeerInit) {
    const { config, store } = init;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.finished = promise;
    this.finished.catch(() => undefined);
    this.#finish = { resolve, reject };
    this.id = store.identity.peer;
    this.#config = config;
    this.#init = init;
    this.#store = store;
    this.#commands = new CommandReader(store.directory);
    this.#sent = new SentNotes(store, (part) => this.#study?.exchange.blobs.wholeOf(part));
    this.#pool = new PoolLink(config, { store, session: () => this.#session });
    this.#rows = new FrozenRows(init);
    this.#policy = new PolicyWatch({ ...init, runId: init.wantedRunId }, store);
    const network = (): PoolNetwork | undefined => this.#network;
    const run = (): RunConfig | undefined => this.#run;
    const view = (): Session['view'] | undefined => this.#status.view;
    const onFailure = (error: unknown): void => this.#fail(error);
    this.#releases = new OtherReleases(this.#onEvent);
    this.#dials = new DialNews(this.#onEvent);
    this.#reach = new ReachNews(this.#onEvent);
    this.#copies = new Copies(this.id, (copy) => this.#onEvent({ kind: 'copied', ...copy }), onFailure);
    this.#limits = new LimitsWatch(
      { config, change: init.limits, bounds: () => this.#policy.limits },
      {
        store,
        enginePids: () => this.#session?.enginePids,
        run,
        stateBytes: () => 4 * (this.#run?.initial.parameters ?? 0),
        onEvent: this.#onEvent,
        onChange: () => this.#limitsChanged(),
      },
    );
    this.#sessions = new Sessions(init, {
      store,
      limits: this.#limits,
      releases: this.#releases,
      onEvent: this.#onEvent,
      onContribution: (contribution) => this.#wait.noteContribution(contribution),
      masking: () => this.#steps && { sums: this.#steps, approveAnswer: () => this.#rows.approveAnswer() },
      checkRows: (digest) => this.#rows.check(digest),
      onOpen: () => {
        this.#loopDelay.reset();
        this.#amendments.applyHold();
      },
      onFailure,
    });
    this.#amendments = new Amendments({
      store,
      network,
      signal: this.#abort.signal,
      settingsOf: async (runId) => {
        const settings = await this.#fetch(fetchSettings, runId, this.#abort.signal);
        if (runId === store.runId) this.#pool.open(settings);
        return settings;
      },
      config,
      session: () => this.#session,
      reconnect: () => this.#reconnect(),
      onEvent: this.#onEvent,
    });
    this.#status = new StatusReporter(config, {
      amendment: () => this.#amendments.pending,
      store,
      sessions: this.#sessions,
      limits: this.#limits,
      copies: this.#copies,
      met: this.#met,
      wait: this.#wait,
      loopDelay: this.#loopDelay,
      secure: () => this.#study?.status,
      network,
      run,
      onEvent: this.#onEvent,
    });
    // After the status: a full table of nicknames reads the view at once.
    this.#notices = createPeerNotices(init, { store, network, run, view, onEvent: this.#onEvent, onFailure });
    const lingering = {
      sessions: this.#sessions,
      network,
      view,
      study: () => this.#study,
    };
    this.on((event) => {
      // Whoever stops it now wants to go on with the same.
      if (event.kind === 'reading') init.remember();
      this.#status.handle(event);
      if (event.kind === 'amended') this.#policy.moved(linkedRun(store) ?? event.runId);
      const { signal } = this.#stay;
      const finish = (): void => (signal.aborted || this.#amendments.isUnderWay ? undefined : resolve());
      if ((event.kind === 'ended' || event.kind === 'converged') && !init.serves)
        void linger(event.round, { ...lingering, signal, finish });
    });
    this.on((event) => this.#notices.classOrder.handle(event));
  }

  get #session(): Session | undefined {
    return this.#sessions.current;
  }

  get #runId(): Cid {
    return this.#store.runId ?? this.#init.runId;
  }

  #connect(secret: Uint8Array | undefined): Promise<PoolNetwork> {
    const { admission, released, classOrder, keeper, nicknames } = this.#notices;
    const entered = (): Cid | undefined => this.#entered;
    return openNetwork(
      { ...this.#init, secret, isExcluded: () => !admission.hears(this.id) },
      {
        blobs: {
          openBlob: async (cid) => this.#study?.exchange.blobs.open(cid) ?? this.#store.openBlob(cid),
        },
        onMessage: (from, bytes) => this.#hear(from, bytes),
        notices: joinNotices(
          this.#amendments.notices,
          withinRun(admission.notices, entered),
          {
            list: () => this.#study?.exchange.list() ?? [],
            take: (from, notices) => this.#study?.exchange.take(from, notices) ?? true,
          },
          withinRun(released.notices, entered),
          classOrder.notices,
          keeper.notices,
          nicknames.notices,
        ),
        admits: (peer) => admission.admits(peer),
        isMember: (peer) => this.#session?.view.members.includes(peer) ?? false,
        canFollowLedger: () => this.#session?.canFollowLedger ?? false,
        onDial: (report) => admission.hears(this.id) && this.#dials.note(report),
        onConnect: (peer) => this.#peerChanged(peer, 'connected'),
        onDisconnect: (peer) => this.#peerChanged(peer, 'disconnected'),
        onCopy: (copy) => this.#copies.note(copy),
        onRelease: (peer, release) => this.#releases.met(peer, release),
        onSend: (message) => {
          this.#sent.note(message);
          this.#init.onSend?.(message);
        },
      },
    );
  }

  async #reconnect(): Promise<void> {
    this.#saveAddresses();
    const before = this.#network as Network;
    await before.stop();
    this.#network = await this.#connect(this.#store.runSecret);
    this.#pool.attach(this.#network);
    this.#sent.endTraffic(before.traffic());
    this.#network.limitRates(this.limits());
    this.#notices.admission.stop();
    if (!this.#abort.signal.aborted) this.#notices.admission.start(this.#network);
  }

  async start(): Promise<void> {
    this.#network = await this.#connect(this.#init.secret);
    this.#pool.attach(this.#network);
    this.#init.enter();
    const { port } = this.#network;
    if (port !== undefined) savePort(this.#store, port);
    this.#saveAddresses();
    this.#onEvent({ kind: 'listening', peer: this.id, runId: this.#runId, addresses: this.addresses() });
    this.#dials.noteStart(this.#network.surroundings());
    this.#network.limitRates(this.limits());
    this.#limits.start();
    this.#notices.admission.start(this.#network);
    this.#intervals = [
      setInterval(() => void this.#tick().catch((error: unknown) => this.#fail(error)), statusEveryMs),
      setInterval(() => this.#saveAddressesOrFail(), saveAddressesEveryMs),
    ];
    this.#followRuns().catch((error: unknown) => this.#fail(error));
  }

  on(listener: PeerListener): () => void {
    return this.#listeners.add(listener);
  }

  addresses(): string[] {
    return this.#network?.addresses() ?? [];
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

  #limitsChanged(): void {
    this.#network?.limitRates(this.limits());
    this.#notices.keeper.limitRates(this.limits());
    this.#session?.restChanged();
    this.#status.saveAtNextTick();
  }

  leave(): void {
    this.#sessions.leave();
  }

  get isSaving(): boolean {
    return this.#isSaving;
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** Takes part in the folder's run, and then in each successor. */
  async #followRuns(): Promise<never> {
    for (;;) {
      this.#arriving = this.#amendments.arrive();
      await this.#arriving;
      this.#abort.signal.throwIfAborted();
      this.#stay = new AbortController();
      const entering = this.#duringStay((signal) => this.#enter(signal));
      await this.#amendments.whenEnded();
      this.#stay.abort();
      await entering;
      await this.#sessions.close();
      this.#abort.signal.throwIfAborted();
      this.#entered = undefined;
      this.#wantedEnd = undefined;
    }
  }

  /** What an amendment interrupts is no failure. */
  async #duringStay(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { signal } = this.#stay;
    await work(signal).catch((error: unknown) => signal.aborted || this.#fail(error));
  }

  #fetch<Fetched>(
    fetch: (...parameters: Parameters<typeof fetchRun>) => Promise<Fetched>,
    runId: Cid,
    signal: AbortSignal,
  ): Promise<Fetched> {
    const network = this.#network as Network;
    return fetch(
      runId,
      {
        store: this.#store,
        network,
        // Later a peer that lacks room pauses training, and keeps voting.
        onSettings: (settings) => {
          if (this.#config.pool) checkHost(settings, this.#store, this.#config);
          if (!this.#store.hasBlob(settings.model.graph) || !this.#store.lastHeight())
            checkMachineFits(settings, this.#config, this.#store.directory);
        },
        onWait: (what) => this.#onEvent({ kind: 'waiting', for: what }),
        onProgress: (progress) => this.#onEvent({ kind: 'fetching', ...progress }),
      },
      signal,
    ).catch((error: unknown) => {
      throw this.#releases.explain(error);
    });
  }

  /** Gets the run's settings and graph, then opens the first session. */
  async #enter(signal: AbortSignal): Promise<void> {
    const [network, runId] = [this.#network as Network, this.#runId];
    const { run, graph } = await this.#fetch(fetchRun, runId, signal);
    this.#run = run;
    this.#entered = runId;
    this.#notices.admission.open(run);
    this.#notices.released.open(run);
    this.#sent.open(this.#runId, run);
    this.#policy.open(run, graph);
    this.#releases.runNeeds(run.protocol);
    checkEntry(run, { ...this.#init, runId }, this.#onEvent);
    signal.throwIfAborted();
    await this.#openSteps(run, network);
    await this.#notices.keeper.open(run, this.limits());
    const onWait = (): void => this.#onEvent({ kind: 'waiting', for: 'checkpoint' });
    await fetchBase({ run, runId }, { store: this.#store, network, onWait }, signal);
    await this.#sessions.open({ run, runId, graph, network, signal }).catch((error: unknown) => {
      if ((error as { code?: string }).code === 'bad-privacy') this.#init.withdraw();
      throw error;
    });
    this.#init.remember();
    await this.#openStudy(run, network);
    const steps = this.#sessions.current?.privacy?.stepsWithoutNoise;
    if (steps) this.#onEvent({ kind: 'trained-without-noise', steps });
    await this.#lookForFasterTrainer();
  }

  async #openSteps({ sites, initial }: RunConfig, network: Network): Promise<void> {
    if (!sites) return;
    this.#steps = new StepSums(
      { run: runDigest(this.#runId), sites, verify: verifySignature },
      initial.parameters + stepExtras,
      trainsWith(this.#config) ? this.#store.identity : undefined,
    );
    await exchangeSteps(this.#steps, network, (error) => this.#fail(error));
  }

  async #openStudy(run: RunConfig, network: Network): Promise<void> {
    if (!run.sites || !this.#steps) return;
    this.#study = await Study.open(
      { runId: this.#runId, data: summedDataOf(run), sites: run.sites },
      {
        store: this.#store,
        network,
        signal: this.#abort.signal,
        rows: trainsWith(this.#config) ? this.#rows : undefined,
        steps: this.#steps,
        session: () => this.#session,
        onEvent: this.#onEvent,
        onFailure: (error) => this.#fail(error),
      },
    );
    this.#study.look();
  }

  /** Only for those who have let the peer choose. */
  async #lookForFasterTrainer(): Promise<void> {
    const device = this.#session?.device;
    const { trainer } = this.#config;
    if (device?.wish !== 'auto' || trainer || this.#run?.sites || !trainsWith(this.#config)) return;
    const faster = await findFasterTrainer({ speed: device.speed ?? 1, signal: this.#abort.signal });
    if (faster && !this.#abort.signal.aborted) this.#onEvent({ kind: 'faster-trainer', ...faster });
  }

  /** What was interrupted by `stop` is no failure. */
  #fail(error: unknown): void {
    if (!this.#abort.signal.aborted) this.#finish.reject(error);
  }

  async #hear(from: PeerId, bytes: Uint8Array): Promise<Verdict> {
    if (!this.#notices.admission.hears(from)) return ignored(from, bytes, 'its author is not admitted');
    if (this.#status.view?.members.includes(from)) this.#wait.noteMessageOfMember(from);
    const [session, runId] = [this.#session, this.#entered];
    if (!session || !runId || this.#stay.signal.aborted)
      return ignored(from, bytes, 'the engine is not open yet');
    const verdict = await session.receive(from, bytes);
    // Its author may be an amendment ahead or behind.
    return verdict === 'reject' && isOfOtherRun(bytes, runDigest(runId), hashBytes) ? 'ignore' : verdict;
  }

  #peerChanged(peer: PeerId, kind: 'connected' | 'disconnected'): void {
    this.#met.note(peer, kind);
    if (this.#network && this.#reach.noteNeighbors(this.#network)) this.#saveAddressesOrFail();
    this.#onEvent({ kind, peer });
    if (kind === 'connected' && this.#entered) this.#notices.admission.met(peer);
    else if (kind === 'connected') void this.#amendments.known.exchange([peer]);
    if (kind === 'disconnected') this.#wait.noteDisconnected(peer);
    if (kind === 'disconnected') this.#releases.lost(peer);
    this.#session?.peerChanged(peer, kind);
  }

  async #tick(): Promise<void> {
    const { surroundings, members, votes } = this.#status.tick();
    this.#reach.noteReach(surroundings);
    const waits = this.#status.view ? members > 1 || !votes : !this.#run;
    this.#reach.noteIsolation(surroundings, this.addresses(), waits);
    if (this.#policy.look()) this.#limitsChanged();
    this.#commands.poll({
      limits: (wish) => this.#limits.take(wish),
      ...(this.#entered && {
        ending: (wanted) => {
          this.#wantedEnd = wanted;
        },
        exclusions: (signed) => this.#notices.admission.take(signed),
        releases: (signed) => this.#notices.released.take(signed),
      }),
    });
    this.#limits.look();
    this.#pool.look();
    this.#notices.released.look();
    this.#notices.nicknames.look();
    this.#study?.look();
    if (this.#network) this.#sent.noteTraffic(this.#network.traffic());
    if (this.#session) this.#releases.runNeeds(this.#session.view.format);
    await this.#duringStay(() => this.#sessions.look(this.#wantedEnd));
  }

  #saveAddresses(): void {
    saveLinkFacts(this.#store, {
      rendezvous: this.#network?.surroundings().rendezvous,
      isUnconfirmed: !this.#reach.isConfirmed,
    });
    saveAddresses(this.#store, {
      own: this.addresses(),
      announced: this.#config.announce,
      known: this.#network?.knownAddresses() ?? [],
      connected: this.#network?.connected() ?? [],
    });
  }

  #saveAddressesOrFail(): void {
    try {
      this.#saveAddresses();
    } catch (error) {
      this.#fail(error);
    }
  }

  async #stop(): Promise<void> {
    this.#abort.abort();
    this.#stay.abort();
    for (const interval of this.#intervals) clearInterval(interval);
    this.#loopDelay.stop();
    this.#notices.admission.stop();
    this.#isSaving = true;
    await this.#sessions.stop();
    await this.#arriving?.catch(() => undefined);
    this.#isSaving = false;
    if (this.#session) this.#status.tell(true);
    this.#saveAddresses();
    await Promise.all([this.#network?.stop(), this.#notices.keeper.stop()]);
    this.#notices.nicknames.save();
    if (this.#network) this.#sent.noteTraffic(this.#network.traffic());
    this.#store.close();
    this.#finish.resolve();
  }
}
