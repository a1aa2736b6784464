/**
 * The demo plays both sides: it founds a run, starts one process per language, kills one, brings it back, lets a
 * fifth join by the link, and at the end measures what was learned. The peers know nothing of the demo; it talks to
 * them by their command line and reads their JSON events.
 */
import { availableParallelism } from 'node:os';
import type { Cid } from '@murmuration/base';
import type { PeerEvent } from '@murmuration/peer';
import { formatRunLink, formatRunWord, invite, peerOf } from '@murmuration/run';
import { CliError, formatBytes } from '@murmuration/system/command';
import { prepareCorpus } from './corpus.ts';
import {
  absenceMinMs,
  languageName,
  languages,
  lastStatusMs,
  script,
  stallTimeoutMs,
  training,
} from './defaults.ts';
import { type DemoFolder, prepareFolder } from './demo-folder.ts';
import { demoRun, foundRun } from './found-run.ts';
import { measureStepMs, roundsThatFit } from './pace.ts';
import { PeerProcess } from './peer-process.ts';
import { RoundWatch } from './round-watch.ts';

export interface DemoOptions {
  readonly directory: string;
  /** Inner steps of each peer; absent: as many as take about four minutes. */
  readonly steps?: number | undefined;
  readonly signal: AbortSignal;
}

export interface DemoWatcher {
  /** Something worth a line of words. */
  onEvent(text: string): void;
  onPeers(peers: readonly PeerProcess[], rounds: number): void;
}

export interface DemoRun {
  readonly peers: readonly PeerProcess[];
  readonly killed: { readonly language: string; readonly round: number; readonly backAtRound: number };
  readonly late: {
    readonly language: string;
    readonly round: number;
    readonly firstContribution: number | undefined;
  };
  readonly rounds: number;
  readonly parameters: number;
  readonly seconds: number;
  textFolder(language: string): string;
}

/** The options of every peer of a demo. */
export const localOptions = (language: string, store: string, data: string): string[] => [
  ...['--store', store, '--data', data],
  ...['--nickname', languageName(language)],
  ...['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1'],
];

const peerOptions = ({ storeOf, textOf }: DemoFolder, language: string): string[] =>
  localOptions(language, storeOf(language), textOf(language));

export class Demo {
  readonly #options: DemoOptions;
  readonly #watcher: DemoWatcher;
  readonly #peers: PeerProcess[] = [];
  #rounds = 0;
  readonly #failure = Promise.withResolvers<never>();
  readonly #everyoneEnded = Promise.withResolvers<void>();
  readonly #watch = new RoundWatch();
  #everyoneStarted = false;
  #lateFirstContribution: number | undefined;

  constructor(options: DemoOptions, watcher: DemoWatcher) {
    this.#options = options;
    this.#watcher = watcher;
    this.#failure.promise.catch(() => undefined);
  }

  /** Runs the whole script; on any failure or abort no process is left behind. */
  async run(): Promise<DemoRun> {
    const stopAll = (): void => {
      for (const peer of this.#peers) peer.killNow();
    };
    const abort = (): void =>
      this.#failure.reject(new CliError('The demo was interrupted.', { code: 'demo-failed' }));
    this.#options.signal.addEventListener('abort', abort, { once: true });
    process.once('exit', stopAll);
    const stallCheck = setInterval(() => this.#checkStall(), 1_000);
    try {
      return await Promise.race([this.#play(), this.#failure.promise]);
    } catch (error) {
      await Promise.all(this.#peers.map((peer) => peer.stop()));
      throw error;
    } finally {
      clearInterval(stallCheck);
      this.#options.signal.removeEventListener('abort', abort);
      process.off('exit', stopAll);
    }
  }

  async #play(): Promise<DemoRun> {
    const { directory } = this.#options;
    const folder = prepareFolder(directory);
    const all = [...languages.founders, languages.late];
    this.#watcher.onEvent(`preparing text in ${all.length} languages`);
    await prepareCorpus(folder.texts, all, {
      onFetch: () => this.#watcher.onEvent('downloading the text (9 MB, once): npm package @intlayer/docs'),
    });

    this.#rounds = await this.#chooseRounds(folder);
    const { run, runId } = await foundRun(languages.founders.map(folder.storeOf), demoRun(this.#rounds));
    this.#watch.begin();
    const startedMs = performance.now();
    const link = await this.#startFounders(folder, runId);
    const [killedFacts, lateFacts] = await Promise.all([
      this.#killAndRestart(folder),
      this.#joinLate(folder, link),
      this.#watch.reach(this.#rounds),
    ]);
    this.#everyoneStarted = true;
    this.#noteEnd();
    await this.#everyoneEnded.promise;
    const seconds = (performance.now() - startedMs) / 1_000;
    await new Promise((resolve) => setTimeout(resolve, lastStatusMs));
    const peers = [...this.#peers];
    for (const peer of peers) await peer.stop();
    return {
      peers,
      killed: killedFacts,
      late: { ...lateFacts, firstContribution: this.#lateFirstContribution },
      rounds: this.#rounds,
      parameters: run.initial.parameters,
      seconds,
      textFolder: folder.textOf,
    };
  }

  async #chooseRounds({ textOf }: DemoFolder): Promise<number> {
    const { steps, directory } = this.#options;
    if (steps !== undefined) return Math.max(4, Math.round(steps / training.steps));
    const stepMs = await measureStepMs(directory, [textOf(languages.founders[0])]);
    const rounds = roundsThatFit(stepMs, availableParallelism());
    this.#watcher.onEvent(
      `an inner step takes ${Math.round(stepMs)} ms here: ${rounds} rounds of ${training.steps} steps`,
    );
    return rounds;
  }

  #createPeer(folder: DemoFolder, language: string, ...command: string[]): PeerProcess {
    const peer: PeerProcess = new PeerProcess({
      language,
      directory: folder.storeOf(language),
      command: [...command, ...peerOptions(folder, language)],
      onEvent: (event) => this.#noteEvent(peer, event),
      onCrash: (error) => this.#failure.reject(error),
    });
    this.#peers.push(peer);
    return peer;
  }

  async #startFounders(folder: DemoFolder, runId: Cid): Promise<string> {
    const [first, ...others] = languages.founders;
    const address = await this.#createPeer(folder, first, 'start').start();
    const place = { runId, peers: [address] };
    const link = formatRunLink(place);
    this.#watcher.onEvent(`the ${languageName(first)} peer created the run; link: ${formatRunWord(place)}`);
    await Promise.all(others.map((language) => this.#createPeer(folder, language, 'join', link).start()));
    this.#watcher.onEvent(
      `${languages.founders.length} peers are running and discover each other through the DHT`,
    );
    return link;
  }

  async #killAndRestart(folder: DemoFolder): Promise<DemoRun['killed']> {
    const victim = this.#peers[1] as PeerProcess;
    await this.#watch.reach(Math.max(2, Math.floor(script.killAt * this.#rounds)));
    const round = victim.status?.round ?? this.#watch.round;
    this.#watcher.onEvent(`killing the ${languageName(victim.language)} peer (SIGKILL) after round ${round}`);
    this.#watch.forget();
    await victim.kill();
    await Promise.all([
      this.#watch.reach(Math.max(round + 1, Math.floor(script.restartAt * this.#rounds))),
      new Promise((resolve) => setTimeout(resolve, absenceMinMs)),
    ]);
    const backAtRound = this.#watch.round;
    const missed = backAtRound - round;
    const seconds = (this.#watch.longestMs / 1_000).toFixed(1);
    this.#watcher.onEvent(`meanwhile the other peers waited at most ${seconds} s for a round`);
    this.#watcher.onEvent(
      `restarting the ${languageName(victim.language)} peer from its data directory, ${missed} ${missed === 1 ? 'round' : 'rounds'} behind`,
    );
    await victim.start(['start', ...peerOptions(folder, victim.language)]);
    return { language: victim.language, round, backAtRound };
  }

  /** The first founder invites the late peer's key; the invitation travels in the link. */
  async #joinLate(folder: DemoFolder, link: string): Promise<{ language: string; round: number }> {
    const language = languages.late;
    await this.#watch.reach(Math.max(3, Math.floor(script.lateAt * this.#rounds)));
    const guest = peerOf(folder.storeOf(language));
    const invited = await invite({ directory: folder.storeOf(languages.founders[0]), guest, link });
    const round = this.#watch.round;
    this.#watcher.onEvent(
      `a fifth peer (${languageName(language)}) joins with the run link, at round ${round}`,
    );
    await this.#createPeer(folder, language, 'join', invited.link).start();
    return { language, round };
  }

  #noteEvent(peer: PeerProcess, event: PeerEvent): void {
    if (event.kind === 'status') this.#watcher.onPeers(this.#peers, this.#rounds);
    if (event.kind === 'certified') this.#noteCertified(peer, event.round, event.own);
    if (event.kind === 'ended') this.#noteEnd();
    if (event.kind === 'diverged') {
      const { round, computed, expected } = event;
      const text =
        `The ${languageName(peer.language)} peer diverged at round ${round}: it computed state root ${computed}, ` +
        `but the other peers certified ${expected}.`;
      this.#failure.reject(new CliError(text, { code: 'demo-failed', round }));
    }
    const words = wordsFor(event, peer.language, peer === this.#peers[0]);
    if (words) this.#watcher.onEvent(words);
  }

  #noteCertified(peer: PeerProcess, round: number, own: boolean): void {
    if (peer.language === languages.late && own && this.#lateFirstContribution === undefined) {
      this.#lateFirstContribution = round;
      this.#watcher.onEvent(
        `round ${round} has the first contribution from the ${languageName(peer.language)} peer`,
      );
    }
    this.#watch.note(round);
  }

  #noteEnd(): void {
    if (this.#everyoneStarted && this.#peers.every(({ endRoot }) => endRoot !== undefined))
      this.#everyoneEnded.resolve();
  }

  #checkStall(): void {
    const { round, quietMs } = this.#watch;
    if (quietMs > stallTimeoutMs)
      this.#failure.reject(
        new CliError(
          `The demo stalled: no round was certified for ${stallTimeoutMs / 1_000} s after round ${round}.`,
          {
            code: 'demo-failed',
            round,
          },
        ),
      );
  }
}

/** Events that a spectator wants in words; those that every peer reports are told once, by the first. */
function wordsFor(event: PeerEvent, language: string, isFirst: boolean): string | undefined {
  const peer = `the ${languageName(language)} peer`;
  switch (event.kind) {
    case 'opened':
      return event.restored ? `${peer} resumed from its checkpoint at round ${event.head}` : undefined;
    case 'installed':
      return `${peer} downloaded and verified the state of round ${event.round}: ${formatBytes(event.bytes)}`;
    case 'engine-restarted':
      return `${peer} restarted its engine: ${event.reason}`;
    case 'admitted':
      return isFirst ? `the invited peer is a member as of membership epoch ${event.epoch}` : undefined;
    case 'skipped':
      return isFirst ? `view ${event.view} was skipped: its proposer did not answer` : undefined;
    default:
      return undefined;
  }
}
