/** Real peers under a memory limit: six parts, a keeper, a newcomer, and the dense runs to compare them with. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ListedEdition } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { defaultStore } from '../../../packages/cli/src/default-store.ts';
import { partsStory } from '../../../packages/cli/src/demo/defaults.ts';
import { Friend, until } from '../friend.ts';
import { jsonLines, jsonOf, newest } from '../json-output.ts';
import { watchPeak } from '../large/peak-memory.ts';
import { modelShapes, writeRandomCheckpoint } from '../large/random-checkpoint.ts';
import { writeTexts } from '../rivals/texts.ts';

export interface PeerFigures {
  readonly parameters: { readonly whole: number; readonly path: number };
  readonly timesOnePeer: number;
  /** The most that a peer's processes took together. */
  readonly peakGB: number;
  /** What a dense run of the whole size reports that it needs, in place of training. */
  readonly denseNeedsGB: number;
  /** Of the two peers that train one part. */
  readonly equalRoots: boolean;
  /** Whether the other runs certified rounds after one part's only peer was killed, and a newcomer got that part. */
  readonly survivesFailure: boolean;
  readonly withdrawalExact: boolean;
  /** By the second peer of a run of two, without the weights that it served to newcomers. */
  readonly sentBytes: { readonly part: number; readonly dense: number };
}

interface Scale {
  readonly languages: readonly string[];
  readonly partParameters: number;
  /** The memory limit that the dense model of the whole size must exceed. */
  readonly denseMemory: string;
}

const memory = '2GB';
const scales: Readonly<Record<'full' | 'quick', Scale>> = {
  full: { languages: partsStory.languages, partParameters: 25e6, denseMemory: memory },
  quick: { languages: partsStory.languages.slice(0, 2), partParameters: 1e6, denseMemory: '600MB' },
};
const shape = modelShapes['16m'];
const rounds = 10;
const network = ['--json', '--no-mdns', '--listen', '/ip4/127.0.0.1/tcp/0'];
const unlimited = [...network, '--on-battery', '--no-until-end', '--threads', '1'];
const own = [...unlimited, '--memory', memory];
/** Seven peers share two cores, and what is measured here does not depend on how much they learn. */
const settings = ['--rounds', `${rounds}`, '--batch', '1', '--context', '64', '--steps', '1'];

const linkOf = (peer: Friend, kind: string): Promise<string> =>
  until(
    () =>
      jsonLines<{ kind: string; link: string }>(peer.outputSoFar).find((line) => line.kind === kind)?.link,
  );

const roundOf = (peer: Friend): number => newest(peer, 'certified')?.round ?? 0;
const rootOf = (peer: Friend): Promise<string> => until(() => newest(peer, 'ended')?.stateRoot);

function sentBy(directory: string): number {
  const store = openStore({ directory: join(directory, defaultStore), readOnly: true });
  const sums = store
    .sentSums()
    .filter(({ kind }) => !['weights', 'state', 'vocabulary', 'graph'].includes(kind));
  store.close();
  return sums.reduce((sum, { bytes }) => sum + bytes, 0);
}

class Players {
  readonly #murmur: string;
  readonly #directory: string;
  readonly #all: Friend[] = [];

  constructor(murmur: string, directory: string) {
    this.#murmur = murmur;
    this.#directory = directory;
  }

  at(...names: string[]): string {
    return join(this.#directory, ...names);
  }

  add(name: string, ...words: string[]): Friend {
    const friend = new Friend([this.#murmur], this.at(name));
    if (words.length > 0) friend.start(words);
    this.#all.push(friend);
    return friend;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#all.splice(0).map((friend) => friend.stop()));
  }
}

/** Hashes of the paths, as dense exports. */
async function hashPaths(players: Players, newcomer: Friend, names: readonly string[]): Promise<string> {
  const hash = createHash('sha256');
  for (const name of names) {
    await newcomer.run(['export', players.at('export'), '--part', name]);
    hash.update(readFileSync(players.at('export', 'model.safetensors')));
  }
  return hash.digest('hex');
}

async function playParts(players: Players, texts: readonly string[], { languages, partParameters }: Scale) {
  const found = (index: number, ...words: string[]): Friend => {
    const name = languages[index] as string;
    return players.add(
      name,
      'part',
      'found',
      ...words,
      '--name',
      name,
      '--data',
      texts[index] as string,
      ...settings,
      ...own,
    );
  };
  const victim = found(0, players.at('trunk'), '--size', `${partParameters}`);
  const keeper = players.add('keeper', 'part', 'keep', await linkOf(victim, 'model-link'), ...network);
  const link = await linkOf(keeper, 'edition');
  const first = found(1, link, '--min-peers', '2');
  const second = players.add(
    'second',
    'join',
    await linkOf(first, 'link'),
    '--data',
    texts[0] as string,
    ...own,
  );
  const founders = [first, ...languages.slice(2).map((_, index) => found(index + 2, link))];
  const peaks = [victim, second, ...founders].map(({ pid }) => watchPeak(pid as number));
  const isKept = (count: number): true | undefined =>
    jsonLines<ListedEdition>(keeper.outputSoFar)
      .at(-1)
      ?.parts.filter(({ isHere }) => isHere).length === count || undefined;

  await until(() => roundOf(victim) > 0 || undefined);
  await victim.run(['part', 'offer']);
  await until(() => isKept(1));
  await victim.stop('SIGKILL');
  const wereTraining = founders.some((peer) => roundOf(peer) < rounds);
  const [theirs, ours] = await Promise.all([second, ...founders].map(rootOf));
  for (const founder of founders) await founder.run(['part', 'offer']);
  await until(() => isKept(languages.length));
  const peakGB = Math.max(...peaks.map((peak) => peak.takeGB()));
  for (const peak of peaks) peak.stop();
  const sent = sentBy(players.at('second'));

  const newcomer = players.add('newcomer');
  const [{ sizes }] = (await jsonOf(newcomer, 'part', 'list', link, '--no-mdns')) as [ListedEdition];
  const staying = languages.slice(0, -1);
  const before = await hashPaths(players, newcomer, staying);
  await founders.at(-1)?.run(['part', 'withdraw']);
  const [{ parts }] = (await jsonOf(newcomer, 'part', 'list', '--no-mdns')) as [ListedEdition];
  const withdrawalExact =
    parts.length === staying.length && before === (await hashPaths(players, newcomer, staying));
  const parameters = { whole: sizes.whole.parameters, path: sizes.path.parameters };
  return {
    parameters,
    peakGB,
    equalRoots: ours === theirs,
    survivesFailure: wereTraining,
    withdrawalExact,
    sent,
  };
}

/** Two peers train all weights of the path that was exported last. */
async function sentInDenseRun(players: Players, [one = '', other = '']: readonly string[]): Promise<number> {
  const train = ['train', players.at('export'), '--train', 'all', '--min-peers', '2'];
  const first = players.add('dense', ...train, '--data', other, ...settings, ...unlimited);
  const second = players.add(
    'dense-second',
    'join',
    await linkOf(first, 'link'),
    '--data',
    one,
    ...unlimited,
  );
  await Promise.all([first, second].map(rootOf));
  return sentBy(players.at('dense-second'));
}

/** Throws if the dense model of so many parameters certifies a round under the limit. */
async function neededByWhole(
  players: Players,
  parameters: number,
  text: string,
  limit: string,
): Promise<number> {
  const neurons = Math.round(parameters / (3 * shape.width * shape.layers));
  await writeRandomCheckpoint(players.at('whole'), { ...shape, hidden: shape.hidden + neurons });
  const peer = players.add(
    'refused',
    'train',
    players.at('whole'),
    '--train',
    'all',
    '--data',
    text,
    ...settings,
    ...unlimited,
    '--memory',
    limit,
  );
  return until(() => {
    if (roundOf(peer) > 0) throw new Error('the dense model of the whole size trains under the limit');
    return newest(peer, 'rests')?.needs;
  });
}

export async function measurePeers(
  murmur: string,
  directory: string,
  size: keyof typeof scales,
): Promise<PeerFigures> {
  const scale = scales[size];
  const players = new Players(murmur, directory);
  try {
    const trunk = await writeRandomCheckpoint(players.at('trunk'), shape);
    const { training: texts } = await writeTexts(players.at('texts'), scale.languages);
    const { sent: part, ...played } = await playParts(players, texts, scale);
    await players.stop();
    const dense = await sentInDenseRun(players, texts);
    await players.stop();
    const { whole, path } = played.parameters;
    const needs = await neededByWhole(players, whole - trunk, texts[0] as string, scale.denseMemory);
    return { ...played, timesOnePeer: whole / path, denseNeedsGB: needs / 1e9, sentBytes: { part, dense } };
  } finally {
    await players.stop();
    removeTree(directory);
  }
}
