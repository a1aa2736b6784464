/**
 * The story of a model with parts. Six peers train one trunk together, each beside a part for its own language. They then
 * freeze the trunk, found their parts on it, and offer them. A keeper stores all parts, a newcomer uses them, one peer is
 * killed, and one withdraws. The peers are processes with the ordinary command line; keeper and newcomer call the library.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { second } from '@murmuration/base';
import {
  currentLink,
  type EditionReport,
  formatRunWord,
  type ListedEdition,
  type PartOperations,
  parseRunLink,
  partOperations,
  type RunningKeeper,
} from '@murmuration/run';
import { CliError, formatCount } from '@murmuration/system/command';
import { prepareCorpus } from './corpus.ts';
import { languageName, partsStory, stallTimeoutMs } from './defaults.ts';
import { type DemoOptions, localOptions } from './demo.ts';
import { type DemoFolder, prepareFolder } from './demo-folder.ts';
import type { DemoView } from './demo-view.ts';
import { PeerProcess } from './peer-process.ts';

export interface PartsDemoResult {
  /** With all parts, and their losses on text that nobody trained on, in the order of `languages`. */
  readonly edition: ListedEdition;
  readonly languages: readonly string[];
  /** The part that was chosen for a sentence in each language. */
  readonly chosen: readonly (string | undefined)[];
  /** Whether the newcomer got the killed peer's part. */
  readonly isRecovered: boolean;
  /** Whether the withdrawal removed one part, and left the weights of all others as they were. */
  readonly isWithdrawalExact: boolean;
  /** A data directory for the dashboard, and the newcomer's. */
  readonly stores: { readonly peer: string; readonly newcomer: string };
}

const loopback = '/ip4/127.0.0.1/tcp/0';
const { languages, killed, withdrawn, files } = partsStory;

/** A sentence of the newcomer's text, beyond its front matter. */
const sentenceOf = (file: string): string =>
  readFileSync(file, 'utf8')
    .split('\n')
    .reduce((longest, line) => (line.length > longest.length ? line : longest))
    .slice(0, partsStory.sentenceLength);

export class PartsDemo {
  readonly #options: DemoOptions;
  readonly #view: DemoView;
  readonly #folder: DemoFolder;
  #peers: PeerProcess[] = [];
  #keeper: RunningKeeper | undefined;
  #failure: unknown;
  #isTraining = true;

  constructor(options: DemoOptions, view: DemoView) {
    this.#options = options;
    this.#view = view;
    this.#folder = prepareFolder(options.directory);
  }

  /** On any failure or abort no process is left behind. */
  async run(): Promise<PartsDemoResult> {
    const killAll = (): void => {
      for (const peer of this.#peers) peer.killNow();
    };
    process.once('exit', killAll);
    try {
      return await this.#play(await partOperations());
    } finally {
      await Promise.all([...this.#peers.map((peer) => peer.stop()), this.#keeper?.stop()]);
      process.off('exit', killAll);
    }
  }

  async #play(parts: PartOperations): Promise<PartsDemoResult> {
    const { storeOf, texts } = this.#folder;
    const tell = this.#view.onEvent;
    tell(`preparing text in ${languages.length} languages`);
    await prepareCorpus(texts, languages, {
      onFetch: () => tell('downloading the text (9 MB, once): npm package @intlayer/docs'),
    });
    await this.#trainTrunk();
    const link = await this.#foundParts(parts);
    this.#isTraining = false;
    this.#view.clear();
    const place = { link: parseRunLink(link), mdns: false };
    const keeper = await parts.keepParts({
      ...place,
      directory: storeOf('keeper'),
      listen: [loopback],
      nickname: 'Library',
    });
    this.#keeper = keeper;
    await Promise.all(languages.map((language) => parts.offerPart({ directory: storeOf(language) })));
    const isKept = ({ parts: kept }: EditionReport): boolean =>
      kept.filter(({ isHere }) => isHere).length === languages.length;
    await this.#until(() => isKept(keeper.report()));
    const { whole, path } = keeper.report().sizes;
    tell(
      `all parts are offered, and a keeper has a copy: the model has ${formatCount(whole.parameters)} parameters, and a peer holds ${formatCount(path.parameters)}`,
    );

    tell(
      `killing the ${languageName(killed)} peer (SIGKILL); a newcomer downloads the model and measures each part`,
    );
    await this.#peers.find(({ language }) => language === killed)?.kill();
    const newcomer = { directory: storeOf('newcomer'), mdns: false };
    const data = languages.map((language) => this.#file(language, 'newcomer'));
    const edition = await parts.listParts({ ...newcomer, link: parseRunLink(keeper.report().link), data });
    const chosen = await this.#route(parts, newcomer.directory, data);

    tell(`the ${languageName(withdrawn)} peer withdraws its part`);
    await parts.offerPart({ directory: storeOf(withdrawn), withdraw: true });
    const after = await parts.listParts(newcomer);
    const states = ({ parts: each }: EditionReport): string =>
      each.map(({ name, tensors }) => `${name} ${tensors}`).join();
    const others = { ...edition, parts: edition.parts.filter(({ name }) => name !== withdrawn) };
    return {
      edition,
      languages,
      chosen,
      isRecovered: edition.losses?.[killed] !== undefined,
      isWithdrawalExact: states(after) === states(others),
      stores: { peer: storeOf(languages[0]), newcomer: newcomer.directory },
    };
  }

  #file(language: string, use: keyof typeof files): string {
    return join(this.#folder.textOf(language), files[use]);
  }

  #trunkStoreOf(language: string): string {
    return this.#folder.storeOf(`trunk-${language}`);
  }

  async #trainTrunk(): Promise<void> {
    const { options, steps, stepsPerRound } = partsStory.trunk;
    const rounds = Math.ceil((this.#options.steps ?? steps) / stepsPerRound);
    const [first, ...others] = languages;
    const start = (language: string, ...command: string[]): Promise<void> =>
      this.#start(language, this.#trunkStoreOf(language), command, rounds);
    this.#view.onEvent(
      `${languages.length} peers train one trunk, each beside its own part, on text that only it has`,
    );
    await start(
      first,
      'train',
      ...options,
      '--rounds',
      `${rounds}`,
      '--steps',
      `${stepsPerRound}`,
      '--min-peers',
      `${languages.length}`,
    );
    const link = formatRunWord(await currentLink(this.#trunkStoreOf(first)));
    await Promise.all(others.map((language) => start(language, 'join', link)));
    await this.#untilEnded();
    await Promise.all(this.#peers.map((peer) => peer.stop()));
    this.#peers = [];
  }

  /** Returns the model's link. */
  async #foundParts({ modelLinkIn }: PartOperations): Promise<string> {
    const { storeOf } = this.#folder;
    const rounds = partsStory.partRounds;
    const foundPart = (language: string, ...link: string[]): Promise<void> =>
      this.#start(
        language,
        storeOf(language),
        [
          'part',
          'found',
          ...link,
          '--from',
          this.#trunkStoreOf(language),
          '--name',
          language,
          '--rounds',
          `${rounds}`,
        ],
        rounds,
      );
    const [first, ...others] = languages;
    this.#view.onEvent('the trunk is frozen, and each part becomes a run of its own');
    await foundPart(first);
    await this.#until(() => (this.#peers[0]?.status?.round ?? 0) > 0);
    const link = modelLinkIn(storeOf(first)) as string;
    await Promise.all(others.map((language) => foundPart(language, link)));
    await this.#untilEnded();
    return link;
  }

  async #start(
    language: string,
    directory: string,
    command: readonly string[],
    rounds: number,
  ): Promise<void> {
    const peer = new PeerProcess({
      language,
      directory,
      command: [
        ...command,
        ...localOptions(language, directory, this.#file(language, 'peer')),
        '--no-until-end',
      ],
      onEvent: ({ kind }) => kind === 'status' && this.#isTraining && this.#view.onPeers(this.#peers, rounds),
      onCrash: (error) => {
        this.#failure ??= error;
      },
    });
    this.#peers.push(peer);
    await peer.start();
  }

  #untilEnded(): Promise<void> {
    return this.#until(() => this.#peers.every(({ endRoot }) => endRoot !== undefined));
  }

  async #route(
    { openRoutedModel }: PartOperations,
    directory: string,
    data: readonly string[],
  ): Promise<PartsDemoResult['chosen']> {
    const model = await openRoutedModel({ directory, mdns: false });
    try {
      const chosen: (string | undefined)[] = [];
      for (const file of data) chosen.push((await model.newest({ text: sentenceOf(file) })).part);
      return chosen;
    } finally {
      await model.close();
    }
  }

  /** Gives up when no peer has certified a round for a long time. */
  async #until(condition: () => boolean): Promise<void> {
    let last = { rounds: '', timeMs: performance.now() };
    while (!condition()) {
      const rounds = this.#peers.map(({ status }) => status?.round).join();
      if (rounds !== last.rounds) last = { rounds, timeMs: performance.now() };
      if (this.#failure) throw this.#failure;
      if (this.#options.signal.aborted)
        throw new CliError('The demo was interrupted.', { code: 'demo-failed' });
      if (performance.now() - last.timeMs > stallTimeoutMs)
        throw new CliError(`The demo stalled: nothing happened for ${stallTimeoutMs / second} s.`, {
          code: 'demo-failed',
        });
      await new Promise((resume) => setTimeout(resume, second / 4));
    }
  }
}
