import { type Cid, type PeerId, type RunConfig, unitOf } from '@murmuration/base';
import { createNetwork, joinNotices, type Network, type OnSend, type Verdict } from '@murmuration/network';
import { isAtLeast } from '@murmuration/privacy';
import { checkInvitation, parseInvitation, provisionalEntries } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import { findFasterTrainer } from '@murmuration/trainer';
import { toString as textOf } from 'uint8arrays/to-string';
import { CommandReader } from './commands/commands.ts';
import { Admission } from './connecting/admission.ts';
import { ClassOrderCheck } from './connecting/class-order.ts';
import { Copies } from './connecting/copies.ts';
import { DialNews } from './connecting/dial-news.ts';
import { openAtUsualPort } from './connecting/listen-addresses.ts';
import { OtherReleases } from './connecting/other-releases.ts';
import { knownAddresses, saveAddresses, savePort } from './connecting/saved-addresses.ts';
import {
  lingerMs,
  newcomerLingerMs,
  saveAddressesEveryMs,
  saveStatusEveryMs,
  servingBytesMin,
  servingLingerMs,
  statusEveryMs,
} from './defaults.ts';
import { PeerError } from './errors.ts';
import { Listeners, type PeerListener } from './events/listeners.ts';
import { MetPeers } from './events/met-peers.ts';
import type { PeerEvent } from './events/peer-event.ts';
import type { PeerStatus } from './events/peer-status.ts';
import { RoundWaitWatch } from './events/round-wait.ts';
import { lastStatus, saveStatus } from './events/saved-status.ts';
import { fetchBase } from './fetching/fetch-checkpoint.ts';
import { fetchRun } from './fetching/fetch-run.ts';
import { hasContributed } from './ledger/has-contributed.ts';
import { LimitsWatch } from './limits/limits-watch.ts';
import { checkMachineFits } from './limits/machine-fit.ts';
import type { LimitsChange, PeerLimits } from './limits/peer-limits.ts';
import { NicknameNotices } from './nicknames/nickname-notices.ts';
import { OwnKeeper } from './parts/own-keeper.ts';
import type { Peer } from './peer.ts';
import { type PeerConfig, trainsWith } from './peer-config.ts';
import { PolicyWatch } from './policy/policy-watch.ts';
import { checkAskedPrivacy } from './privacy/asked-privacy.ts';
import { hasHadPrivacy } from './privacy/protected-data.ts';
import { ReleaseNotices } from './releases/release-notices.ts';
import { SentNotes } from './sent/note-sent.ts';
import { ignored } from './session/logged.ts';
import { type LoopDelay, measureLoopDelay } from './session/loop-delay.ts';
import type { WantedEnd } from './session/run-end.ts';
import type { Session } from './session/session.ts';
import { invitationSetting, Sessions } from './session/sessions.ts';
import { sleep } from './sleep.ts';

interface RunningPeerInit {
  readonly runId: Cid;
  readonly config: PeerConfig;
  /** Whether it goes on after the run's end. */
  readonly serves: boolean;
  /** Whether the owner names evaluation sets at this start. */
  readonly hasNewSets: boolean;
  /** What it promised to the people in its data the last time. */
  readonly privacyBefore: PeerConfig['privacy'];
  /** What the owner says of the limits at this start, if anything. */
  readonly limits: LimitsChange | undefined;
  /** That of a closed run. */
  readonly secret: Uint8Array | undefined;
  readonly store: Store;
  readonly onSend: OnSend | undefined;
  /** Called once the peer listens: a folder whose peer could not even do that is nobody's. */
  enter(): void;
  /** Called before the data are read again; throws if they must not be trained on. */
  checkData(): Promise<void>;
  /** Called before anything is learned by a new promise: a peer that is killed then has not forgotten it. */
  promise(): void;
  /** Called once the settings have proved to work. */
  remember(): void;
  /** The new promise cannot be kept, and nothing was trained by it: the one before counts on. */
  withdraw(): void;
}

/** A peer from its first listening to its end: opens one session after another, and tells what happens. */
export class RunningPeer implements Peer {
  readonly id: PeerId;
  readonly finished: Promise<void>;
  readonly #runId: Cid;
  readonly #config: PeerConfig;
  readonly #init: Pick<
    RunningPeerInit,
    'secret' | 'serves' | 'privacyBefore' | 'promise' | 'withdraw' | 'enter' | 'remember' | 'onSend'
  >;
  readonly #store: Store;
  readonly #commands: CommandReader;
  readonly #sent: SentNotes;
  readonly #policy: PolicyWatch;
  readonly #listeners = new Listeners();
  readonly #onEvent = (event: PeerEvent): void => this.#listeners.tell(event);
  readonly #abort = new AbortController();
  readonly #loopDelay: LoopDelay = measureLoopDelay();
  readonly #releases: OtherReleases;
  readonly #admission: Admission;
  readonly #released: ReleaseNotices;
  readonly #nicknames: NicknameNotices;
  readonly #classOrder: ClassOrderCheck;
  readonly #keeper: OwnKeeper;
  readonly #dials: DialNews;
  readonly #met = new MetPeers();
  readonly #wait = new RoundWaitWatch();
  readonly #copies: Copies;
  readonly #limits: LimitsWatch;
  readonly #sessions: Sessions;
  readonly #finish: { resolve: () => void; reject: (error: unknown) => void };
  #network: Network | undefined;
  #run: RunConfig | undefined;
  /** As the last status told it. */
  #view: Session['view'] | undefined;
  #contributors = 0;
  /** Kept here, because each new session needs it. */
  #wantedEnd: WantedEnd | undefined;
  #statusSavedMs = Number.NEGATIVE_INFINITY;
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
    this.#sent = new SentNotes(store);
    this.#policy = new PolicyWatch(init, store);
    this.on((event) => {
      // Whoever stops it now wants to go on with the same.
      if (event.kind === 'reading') init.remember();
      // Before the delta leaves: `murmur status` shows its cost also after a crash.
      if (event.kind === 'contributed' && config.privacy) this.#tellStatus(true);
      if (event.kind === 'final-metrics') this.#tellStatus(true);
      if (event.kind === 'certified') this.#contributors = event.authors.length;
      if (event.kind === 'converged') this.#statusSavedMs = Number.NEGATIVE_INFINITY;
      if ((event.kind === 'ended' || event.kind === 'converged') && !init.serves)
        void this.#linger(event.round);
    });
    this.#releases = new OtherReleases(this.#onEvent);
    this.#dials = new DialNews(this.#onEvent);
    this.#copies = new Copies(
      this.id,
      (copy) => this.#onEvent({ kind: 'copied', ...copy }),
      (error) => this.#fail(error),
    );
    this.#limits = new LimitsWatch(
      { config, change: init.limits, bounds: () => this.#policy.limits },
      {
        store,
        enginePids: () => this.#session?.enginePids,
        run: () => this.#run,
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
      onOpen: () => this.#loopDelay.reset(),
      onFailure: (error) => this.#fail(error),
    });
    this.#admission = new Admission({ allow: config.allow, store, onEvent: this.#onEvent });
    this.#released = new ReleaseNotices({ store, network: () => this.#network, onEvent: this.#onEvent });
    this.#keeper = new OwnKeeper(config, {
      store,
      network: () => this.#network,
      onEvent: this.#onEvent,
      onFailure: (error) => this.#fail(error),
    });
    const heightAtStart = store.lastHeight() ?? 0;
    this.#classOrder = new ClassOrderCheck(
      { self: this.id, sends: trainsWith(config) && !config.privacy && !hasHadPrivacy(store) },
      {
        network: () => this.#network,
        // An observer's labels train nothing.
        founders: () => (trainsWith(config) ? (this.#run?.founders ?? []) : []),
        hasContributed: () => hasContributed(store, this.id, heightAtStart),
        onEvent: this.#onEvent,
        onFailure: (error) => this.#fail(error),
      },
    );
    this.on((event) => this.#classOrder.handle(event));
    this.#nicknames = new NicknameNotices(
      { runId, nickname: config.nickname ?? null },
      {
        store,
        network: () => this.#network,
        participants: () => [
          ...(this.#view?.members ?? []),
          ...(this.#view?.guests ?? []).map(({ peer }) => peer),
        ],
        isExcluded: (peer) => !this.#admission.hears(peer),
        onEvent: this.#onEvent,
      },
    );
  }

  get #session(): Session | undefined {
    return this.#sessions.current;
  }

  async start(): Promise<void> {
    const { listen, announce, tls, bootstrap, mdns, mapPort, dht } = this.#config;
    const open = (addresses: readonly string[]): Promise<Network> =>
      createNetwork(
        {
          runId: this.#runId,
          seed: this.#store.identity.seed,
          secret: this.#init.secret,
          listen: addresses,
          announce,
          tls,
          bootstrap,
          mdns,
          mapPort: mapPort ?? mdns,
          ...(dht === 'auto' ? {} : { dht }),
          knownAddresses: knownAddresses(this.#store),
        },
        {
          blobs: this.#store,
          ledger: {
            entries: (from, countMax, bytesMax, opening) =>
              opening
                ? provisionalEntries(this.#store.records(), opening, from, countMax)
                : this.#store.entries(from, countMax, bytesMax),
            state: (height) => this.#store.state(height),
          },
          onMessage: (from, bytes) => this.#hear(from, bytes),
          notices: joinNotices(
            this.#admission.notices,
            this.#released.notices,
            this.#classOrder.notices,
            this.#keeper.notices,
            this.#nicknames.notices,
          ),
          admits: (peer) => this.#admission.admits(peer),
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
        },
      );
    this.#network = await openAtUsualPort(listen, this.#store, open);
    this.#init.enter();
    const { port } = this.#network;
    if (port !== undefined) savePort(this.#store, port);
    this.#saveAddresses();
    this.#onEvent({ kind: 'listening', peer: this.id, runId: this.#runId, addresses: this.addresses() });
    this.#network.limitRates(this.limits());
    this.#limits.start();
    this.#admission.start(this.#network);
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
    // While an engine starts again, the run is what it was.
    this.#view = this.#session?.view ?? this.#view;
    const view = this.#view;
    const progress = this.#session?.progress;
    const connected = this.#network?.connected() ?? [];
    const members = view?.members ?? [];
    const trusted = this.#run?.trusted;
    const converged = this.#session?.hasConverged ?? false;
    return {
      peer: this.id,
      run: this.#run?.name ?? '',
      role: view?.role ?? this.#config.role,
      trains: trainsWith(this.#config),
      phase: this.#session?.view.phase ?? 'starting',
      ...(trusted && {
        trusted: {
          ...trusted,
          converged,
          contributors: this.#contributors,
          ...(view?.peersMissing && { peersMissing: view.peersMissing }),
        },
      }),
      epoch: view?.epoch ?? 0,
      view: view?.view ?? 0,
      round: view?.final.height ?? 0,
      head: view?.head.height ?? 0,
      rounds: view?.end.rounds ?? this.#run?.rounds ?? 0,
      stateRoot: view ? textOf(view.final.stateRoot, 'base16') : '',
      members: members.length,
      voters: view?.voters.length ?? 0,
      votes: view?.voters.includes(this.id) ?? false,
      membersConnected: members.filter((member) => member === this.id || connected.includes(member)).length,
      connected: connected.length,
      wait: view && this.#wait.look(view, connected, trusted !== undefined),
      step: progress?.step ?? 0,
      loss: progress?.loss,
      tokensPerSecond: view?.phase === 'ended' || converged ? 0 : (progress?.tokensPerSecond ?? 0),
      heldOut: this.#session?.measured.status,
      sets: this.#session?.measured.setStatuses ?? [],
      unit: this.#run ? unitOf(this.#run) : 'tokens',
      time: progress?.time,
      device: this.#session?.device,
      trainer: this.#session?.trainer,
      blobs: {
        bytes: this.#store.blobBytes(),
        bytesMax: this.#limits.blobBytesMax,
      },
      surroundings: this.#network?.surroundings() ?? { tried: [] },
      traffic: this.#network?.traffic() ?? { sent: 0, received: 0, byProtocol: {} },
      loopDelayP99Ms: this.#loopDelay.p99Ms(),
      memory: { peer: process.memoryUsage.rss(), engine: this.#sessions.engineMemory },
      stepParts: this.#session?.stepParts,
      privacy: this.#session?.privacy,
      limits: this.#limits.limits,
      rests: this.#limits.rest,
      copy: this.#copies.newest,
    };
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
    this.#keeper.limitRates(this.limits());
    this.#session?.restChanged();
    this.#statusSavedMs = Number.NEGATIVE_INFINITY;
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
    this.#admission.open(run);
    this.#released.open(run);
    this.#sent.open(this.#runId, run);
    this.#policy.open(run, graph);
    this.#releases.runNeeds(run.protocol);
    this.#checkPatience(run);
    checkAskedPrivacy(run, this.#config);
    this.#tellPrivacy();
    this.#checkInvitation(run);
    this.#abort.signal.throwIfAborted();
    await this.#keeper.open(run, this.limits());
    const runId = this.#runId;
    const onWait = (): void => this.#onEvent({ kind: 'waiting', for: 'checkpoint' });
    const base = await fetchBase({ run, runId }, { store: this.#store, network, onWait }, this.#abort.signal);
    await this.#sessions.open({ run, graph, base, network }).catch((error: unknown) => {
      if ((error as { code?: string }).code === 'bad-privacy') this.#init.withdraw();
      throw error;
    });
    this.#init.remember();
    const steps = this.#sessions.current?.privacy?.stepsWithoutNoise;
    if (steps) this.#onEvent({ kind: 'trained-without-noise', steps });
    await this.#lookForFasterTrainer();
  }

  /** Only for those who have let the peer choose. */
  async #lookForFasterTrainer(): Promise<void> {
    const device = this.#session?.device;
    const { trainer } = this.#config;
    if (device?.wish !== 'auto' || trainer || !trainsWith(this.#config)) return;
    const faster = await findFasterTrainer({ speed: device.speed ?? 1, signal: this.#abort.signal });
    if (faster && !this.#abort.signal.aborted) this.#onEvent({ kind: 'faster-trainer', ...faster });
  }

  #tellPrivacy(): void {
    const { privacy: guarantee } = this.#config;
    const { privacyBefore: before } = this.#init;
    const isSame =
      guarantee && before
        ? isAtLeast(guarantee, before) && isAtLeast(before, guarantee)
        : guarantee === before;
    if (isSame) return;
    if (guarantee) this.#init.promise();
    this.#onEvent({ kind: 'privacy', guarantee, before });
  }

  #checkPatience({ founders }: RunConfig): void {
    if (this.#config.patience !== null && !founders.includes(this.id))
      throw new PeerError(
        "patience: early stopping needs a founder's peer, because only founders can change the end of a run.",
        { code: 'bad-settings' },
      );
    if (this.#config.patience !== null && this.#config.privacy)
      throw new PeerError(
        'patience: early stopping depends on your validation loss, which would leak data that --privacy ' +
          'protects. Add --no-patience, and end the run with `murmur extend`.',
        { code: 'bad-settings' },
      );
  }

  #checkInvitation(run: RunConfig): void {
    const bytes = this.#store.getSetting(invitationSetting);
    if (!bytes) return;
    const invitation = parseInvitation(bytes);
    const problem =
      invitation.guest === this.id
        ? checkInvitation(invitation, run, this.#runId, verifySignature)
        : `invitation for ${invitation.guest}`;
    if (problem)
      throw new PeerError(
        `Peer ${this.id} cannot use an ${problem}. Ask a founder of this run for a valid invitation.`,
        { code: 'bad-invitation' },
      );
  }

  /** What was interrupted by `stop` is no failure. */
  #fail(error: unknown): void {
    if (!this.#abort.signal.aborted) this.#finish.reject(error);
  }

  #hear(from: PeerId, bytes: Uint8Array): Verdict | Promise<Verdict> {
    if (!this.#admission.hears(from)) return ignored(from, bytes, 'its author is not admitted');
    if (this.#view?.members.includes(from)) this.#wait.noteMessageOfMember(from);
    return this.#session?.receive(from, bytes) ?? ignored(from, bytes, 'the engine is not open yet');
  }

  #peerChanged(peer: PeerId, kind: 'connected' | 'disconnected'): void {
    this.#met.note(peer, kind);
    this.#onEvent({ kind, peer });
    if (kind === 'connected') this.#admission.met(peer);
    if (kind === 'disconnected') this.#wait.noteDisconnected(peer);
    if (kind === 'disconnected') this.#releases.lost(peer);
    this.#session?.peerChanged(peer, kind);
  }

  async #tick(): Promise<void> {
    const isDue = performance.now() - this.#statusSavedMs > saveStatusEveryMs;
    if (isDue) this.#statusSavedMs = performance.now();
    const { surroundings } = this.#tellStatus(isDue);
    this.#dials.noteReach(surroundings);
    if (this.#policy.look()) this.#limitsChanged();
    this.#commands.poll({
      limits: (wish) => this.#limits.take(wish),
      ending: (wanted) => {
        this.#wantedEnd = wanted;
      },
      exclusions: (signed) => this.#admission.take(signed),
      releases: (signed) => this.#released.take(signed),
    });
    this.#limits.look();
    this.#released.look();
    this.#nicknames.look();
    if (this.#network) this.#sent.noteTraffic(this.#network.traffic());
    if (this.#session) this.#releases.runNeeds(this.#session.view.format);
    await this.#sessions.look(this.#wantedEnd);
  }

  #tellStatus(isSaved: boolean): PeerStatus {
    const peersMissing = this.#view?.peersMissing;
    const status = this.status();
    this.#onEvent({ kind: 'status', status });
    if (isSaved || peersMissing !== status.trusted?.peersMissing) this.#saveStatus(status);
    return status;
  }

  #saveStatus(status: PeerStatus): void {
    // Until the budget is open, what was spent is as it was.
    const privacy =
      status.privacy ?? (this.#config.privacy ? lastStatus(this.#store)?.status.privacy : undefined);
    saveStatus(
      this.#store,
      { ...status, privacy },
      {
        roster: this.#view?.members,
        met: this.#met.list(this.#network?.neighbours() ?? []),
      },
    );
  }

  #saveAddresses(): void {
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

  /** Stays for those who are behind or still downloading, and in a converged run for a newcomer that is still on its way to its first round. */
  async #linger(round: number, waitedMs = lingerMs): Promise<void> {
    const servedBytes = (): number => this.#network?.uplink().servedBytes ?? 0;
    const servedBefore = servedBytes();
    await sleep(lingerMs, this.#abort.signal).catch(() => undefined);
    const isServing = !this.#abort.signal.aborted && servedBytes() - servedBefore >= servingBytesMin;
    if (isServing && waitedMs < servingLingerMs) return this.#linger(round, waitedMs + lingerMs);
    const mayResume = this.#sessions.isReloading && this.#view?.phase !== 'ended';
    if (mayResume && !this.#abort.signal.aborted) return this.#linger(round, waitedMs);
    const session = this.#abort.signal.aborted ? undefined : this.#session;
    if (!session || session.view.phase === 'ended') return this.#finish.resolve();
    const { head, members, guests = [] } = session.view;
    if (!session.hasConverged || head.height !== round) return;
    const known = [...members, ...guests.map(({ peer }) => peer)];
    const hasNewcomer = this.#network?.connected().some((peer) => !known.includes(peer));
    if (hasNewcomer && waitedMs < newcomerLingerMs) return this.#linger(round, waitedMs + lingerMs);
    this.#finish.resolve();
  }

  async #stop(): Promise<void> {
    this.#abort.abort();
    for (const interval of this.#intervals) clearInterval(interval);
    this.#loopDelay.stop();
    this.#admission.stop();
    this.#isSaving = true;
    await this.#sessions.stop();
    this.#isSaving = false;
    if (this.#session) this.#tellStatus(true);
    this.#saveAddresses();
    await Promise.all([this.#network?.stop(), this.#keeper.stop()]);
    this.#nicknames.save();
    if (this.#network) this.#sent.noteTraffic(this.#network.traffic());
    this.#store.close();
    this.#finish.resolve();
  }
}
