import { type Cid, type PeerId, type RunConfig, runDigest } from '@murmuration/base';
import { joinNotices, type Network, type OnSend, type Verdict } from '@murmuration/network';
import { StepSums, stepExtras, summedDataOf } from '@murmuration/secure';
import { type Store, verifySignature } from '@murmuration/store';
import { findFasterTrainer } from '@murmuration/trainer';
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
import { fetchRun } from './fetching/fetch-run.ts';
import { LimitsWatch } from './limits/limits-watch.ts';
import { checkMachineFits } from './limits/machine-fit.ts';
import type { LimitsChange, PeerLimits } from './limits/peer-limits.ts';
import type { Peer } from './peer.ts';
import { type PeerConfig, trainsWith } from './peer-config.ts';
import { PolicyWatch } from './policy/policy-watch.ts';
import { checkEntry, type EntryInit } from './running/check-entry.ts';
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
  readonly #runId: Cid;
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
  readonly #rows: FrozenRows;
  #study: Study | undefined;
  #steps: StepSums | undefined;
  #network: Network | undefined;
  #run: RunConfig | undefined;
  /** Kept here, because each new session needs it. */
  #wantedEnd: WantedEnd | undefined;
  #intervals: NodeJS.Timeout[] = [];
  #isSaving = false;
  #stopping: Promise<void> | undefined;

  constructor(init: RunningPeerInit) {
    const { runId, config, store } = init;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.finished = promise;
    this.finished.catch(() => undefined);
    this.#finish = { resolve, reject };
    this.id = store.identity.peer;
    this.#runId = runId;
    this.#config = config;
    this.#init = init;
    this.#store = store;
    this.#commands = new CommandReader(store.directory);
    this.#sent = new SentNotes(store, (part) => this.#study?.exchange.blobs.wholeOf(part));
    this.#rows = new FrozenRows(init);
    this.#policy = new PolicyWatch(init, store);
    const network = (): Network | undefined => this.#network;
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
      signal: this.#abort.signal,
      onEvent: this.#onEvent,
      onContribution: (contribution) => this.#wait.noteContribution(contribution),
      masking: () => this.#steps && { sums: this.#steps, approveAnswer: () => this.#rows.approveAnswer() },
      checkRows: (digest) => this.#rows.check(digest),
      onOpen: () => this.#loopDelay.reset(),
      onFailure,
    });
    this.#status = new StatusReporter(config, {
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
      signal: this.#abort.signal,
      network,
      view,
      study: () => this.#study,
      finish: resolve,
    };
    this.on((event) => {
      // Whoever stops it now wants to go on with the same.
      if (event.kind === 'reading') init.remember();
      this.#status.handle(event);
      if ((event.kind === 'ended' || event.kind === 'converged') && !init.serves)
        void linger(event.round, lingering);
    });
    this.on((event) => this.#notices.classOrder.handle(event));
  }

  get #session(): Session | undefined {
    return this.#sessions.current;
  }

  async start(): Promise<void> {
    const { admission, released, classOrder, keeper, nicknames } = this.#notices;
    this.#network = await openNetwork(this.#init, {
      blobs: { openBlob: async (cid) => this.#study?.exchange.blobs.open(cid) ?? this.#store.openBlob(cid) },
      onMessage: (from, bytes) => this.#hear(from, bytes),
      notices: joinNotices(
        admission.notices,
        {
          list: () => this.#study?.exchange.list() ?? [],
          take: (from, notices) => this.#study?.exchange.take(from, notices) ?? true,
        },
        released.notices,
        classOrder.notices,
        keeper.notices,
        nicknames.notices,
      ),
      admits: (peer) => admission.admits(peer),
      isMember: (peer) => this.#session?.view.members.includes(peer) ?? false,
      canFollowLedger: () => this.#session?.canFollowLedger ?? false,
      onDial: (report) => this.#dials.note(report),
      onConnect: (peer) => this.#peerChanged(peer, 'connected'),
      onDisconnect: (peer) => this.#peerChanged(peer, 'disconnected'),
      onCopy: (copy) => this.#copies.note(copy),
      onRelease: (peer, release) => this.#releases.met(peer, release),
      onSend: (message) => {
        this.#sent.note(message);
        this.#init.onSend?.(message);
      },
    });
    this.#init.enter();
    const { port } = this.#network;
    if (port !== undefined) savePort(this.#store, port);
    this.#saveAddresses();
    this.#onEvent({ kind: 'listening', peer: this.id, runId: this.#runId, addresses: this.addresses() });
    this.#dials.noteStart(this.#network.surroundings());
    this.#network.limitRates(this.limits());
    this.#limits.start();
    admission.start(this.#network);
    this.#intervals = [
      setInterval(() => void this.#tick().catch((error: unknown) => this.#fail(error)), statusEveryMs),
      setInterval(() => this.#saveAddressesOrFail(), saveAddressesEveryMs),
    ];
    this.#enter().catch((error: unknown) => this.#fail(error));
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

  /** Gets the run's settings and graph, then opens the first session. */
  async #enter(): Promise<void> {
    const network = this.#network as Network;
    const { run, graph } = await fetchRun(
      this.#runId,
      {
        store: this.#store,
        network,
        // Later a peer that lacks room pauses training, and keeps voting.
        onSettings: (settings) => {
          if (!this.#store.lastHeight()) checkMachineFits(settings, this.#config, this.#store.directory);
        },
        onWait: (what) => this.#onEvent({ kind: 'waiting', for: what }),
        onProgress: (progress) => this.#onEvent({ kind: 'fetching', ...progress }),
      },
      this.#abort.signal,
    ).catch((error: unknown) => {
      throw this.#releases.explain(error);
    });
    this.#run = run;
    this.#notices.admission.open(run);
    this.#notices.released.open(run);
    this.#sent.open(this.#runId, run);
    this.#policy.open(run, graph);
    this.#releases.runNeeds(run.protocol);
    checkEntry(run, this.#init, this.#onEvent);
    this.#abort.signal.throwIfAborted();
    await this.#openSteps(run, network);
    await this.#notices.keeper.open(run, this.limits());
    const runId = this.#runId;
    const onWait = (): void => this.#onEvent({ kind: 'waiting', for: 'checkpoint' });
    const base = await fetchBase({ run, runId }, { store: this.#store, network, onWait }, this.#abort.signal);
    await this.#sessions.open({ run, graph, base, network }).catch((error: unknown) => {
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

  #hear(from: PeerId, bytes: Uint8Array): Verdict | Promise<Verdict> {
    if (!this.#notices.admission.hears(from)) return ignored(from, bytes, 'its author is not admitted');
    if (this.#status.view?.members.includes(from)) this.#wait.noteMessageOfMember(from);
    return this.#session?.receive(from, bytes) ?? ignored(from, bytes, 'the engine is not open yet');
  }

  #peerChanged(peer: PeerId, kind: 'connected' | 'disconnected'): void {
    this.#met.note(peer, kind);
    if (this.#network && this.#reach.noteNeighbors(this.#network)) this.#saveAddressesOrFail();
    this.#onEvent({ kind, peer });
    if (kind === 'connected') this.#notices.admission.met(peer);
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
      ending: (wanted) => {
        this.#wantedEnd = wanted;
      },
      exclusions: (signed) => this.#notices.admission.take(signed),
      releases: (signed) => this.#notices.released.take(signed),
    });
    this.#limits.look();
    this.#notices.released.look();
    this.#notices.nicknames.look();
    this.#study?.look();
    if (this.#network) this.#sent.noteTraffic(this.#network.traffic());
    if (this.#session) this.#releases.runNeeds(this.#session.view.format);
    await this.#sessions.look(this.#wantedEnd);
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
    for (const interval of this.#intervals) clearInterval(interval);
    this.#loopDelay.stop();
    this.#notices.admission.stop();
    this.#isSaving = true;
    await this.#sessions.stop();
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
