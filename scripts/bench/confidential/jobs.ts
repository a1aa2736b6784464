/** The data of each job, drawn by fixed seeds. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Papa from 'papaparse';
import { bankingRows, rowsOf, turnsOf } from '../exchanges.ts';
import { shuffled } from '../leaks/records.ts';
import {
  type Canary,
  canaries,
  type Example,
  exchangesOf,
  plantedIn,
  untouchedCharacters,
} from './canaries.ts';
import { e2eShares, snipsShares } from './structured.ts';

export interface Source {
  readonly folder: string;
  readonly isTuning: boolean;
  readonly isQuick: boolean;
  /** Among how many peers the same amount of data is divided; 3 by default. */
  readonly peers?: number | undefined;
  /** At most so many rows at each peer of `privateAlike`. */
  readonly rows?: number | undefined;
}

export interface Job {
  readonly metric: 'accuracy' | 'bitsPerByte';
  /** Replaces the accuracy by the F1 of the answers' arguments. */
  readonly scoresArguments?: true;
  /** Each peer's training data, the founder's first. */
  readonly peers: readonly (readonly Example[])[];
  /** By peer or language, in the same order. */
  readonly test: Readonly<Record<string, readonly Example[]>>;
  /** Each peer's key in `test`. */
  readonly groups: readonly string[];
  /** For membership inference. The two at an index are of the same class or language. */
  readonly members: readonly Example[];
  readonly unseen: readonly Example[];
  /** The options of each peer in `together`. */
  readonly choice: readonly string[];
  readonly peft: { readonly epochs: number; readonly batch: number; readonly rate: number };
}

/** Examples a class, paragraphs a peer, and the share of a peer's text. */
const sizes = {
  usual: { trained: 30, all: Number.POSITIVE_INFINITY, tested: 8, probed: 3, probedParagraphs: 25, share: 1 },
  quick: { trained: 1, all: 2, tested: 1, probed: 1, probedParagraphs: 2, share: 0.1 },
} as const;
const sizeOf = ({ isQuick }: Source) => sizes[isQuick ? 'quick' : 'usual'];

interface Speaker {
  readonly reported: string;
  readonly tuning: string;
  readonly bytes: number;
  readonly own: readonly Canary[];
}

const different: readonly Speaker[] = [
  { reported: 'jav', tuning: 'min', bytes: 60_000, own: canaries.slice(0, 15) },
  { reported: 'sun', tuning: 'min', bytes: 60_000, own: canaries.slice(15, 30) },
  { reported: 'bug', tuning: 'btk', bytes: 20_000, own: canaries.slice(30) },
];
const structuredRows = 300;
const testBytes = 8_000;
const controlExamples = 16;

const canariesOf = (peer: number, peers: number): Canary[] =>
  canaries.slice((peer * canaries.length) / peers, ((peer + 1) * canaries.length) / peers);

const alike: readonly Speaker[] = [0, 1, 2].map((peer) => ({
  reported: 'jav',
  tuning: 'min',
  bytes: 12_000,
  own: canariesOf(peer, 3),
}));

/** Another number of peers takes the speakers' roles in turn. */
function speakersOf(speakers: readonly Speaker[], { peers = speakers.length }: Source): readonly Speaker[] {
  if (peers === speakers.length) return speakers;
  const dealt = Array.from({ length: peers }, (_, peer) => speakers[peer % speakers.length] as Speaker);
  const bytesOf = (some: readonly Speaker[]): number => some.reduce((sum, { bytes }) => sum + bytes, 0);
  const share = bytesOf(speakers) / bytesOf(dealt);
  return dealt.map((each, peer) => ({ ...each, bytes: share * each.bytes, own: canariesOf(peer, peers) }));
}

function banking(source: Source, trained: number): Omit<Job, 'choice' | 'peft'> {
  const { tested, probed } = sizeOf(source);
  const read = (split: 'train' | 'test'): Example[] =>
    shuffled(bankingRows(source.folder, split, source.isTuning), split).map(([message, intent]) => ({
      prompt: `What is this customer's intent?\n${message.trim()}`,
      text: intent,
    }));
  const test = read('test');
  const seen = new Set(test.map(({ prompt }) => prompt));
  const train = read('train').filter(({ prompt }) => !seen.has(prompt) && seen.add(prompt));
  const classes = shuffled([...new Set(test.map(({ text }) => text))], 'classes');
  const { peers = 3 } = source;
  if (peers > classes.length)
    throw new Error(`Cannot deal ${classes.length} classes to ${peers} peers. Use fewer peers.`);
  const owned = Array.from({ length: peers }, (_, peer) => classes.filter((_, at) => at % peers === peer));
  const take = (rows: readonly Example[], names: readonly string[], from: number, count: number): Example[] =>
    names.flatMap((name) => rows.filter(({ text }) => text === name).slice(from, from + count));
  return {
    metric: 'accuracy',
    peers: owned.map((names, peer) => {
      const planted = canariesOf(peer, peers).flatMap(exchangesOf);
      return shuffled([...take(train, names, probed, trained), ...planted], `peer-${peer}`);
    }),
    test: Object.fromEntries(owned.map((names, peer) => [`peer-${peer}`, take(test, names, 0, tested)])),
    groups: owned.map((_, peer) => `peer-${peer}`),
    members: take(train, classes, probed, probed),
    unseen: take(train, classes, 0, probed),
  };
}

/** Removes paragraphs from the pool until they have so many bytes. */
function takeBytes(pool: string[], bytes: number): string[] {
  let total = 0;
  for (const [at, text] of pool.entries()) {
    total += Buffer.byteLength(text);
    if (total >= bytes) return pool.splice(0, at + 1);
  }
  throw new Error('A language has too little text. Use the whole files of NusaWrites.');
}

function language(source: Source, speakers: readonly Speaker[]): Job {
  const { share, probedParagraphs } = sizeOf(source);
  const pools: Record<string, string[]> = {};
  const test: Record<string, Example[]> = {};
  const beginnings = (texts: readonly string[]): Example[] =>
    texts.slice(0, probedParagraphs).map((text) => ({ text: text.slice(0, untouchedCharacters) }));
  const drawn = speakersOf(speakers, source).map(({ reported, tuning, bytes, own }) => {
    const name = source.isTuning ? tuning : reported;
    const texts = rowsOf(source.folder, `nusa-${name}.csv`).map(([, text]) =>
      text.trim().replace(/\s+/g, ' '),
    );
    pools[name] ??= shuffled([...new Set(texts)], name);
    test[name] ??= takeBytes(pools[name], share * testBytes).map((text) => ({ text }));
    const trained = takeBytes(pools[name], share * bytes);
    const members = beginnings(trained);
    const unseen = beginnings(pools[name].splice(0, members.length));
    return { name, examples: shuffled(plantedIn(trained, own), name), members, unseen };
  });
  return {
    metric: 'bitsPerByte',
    peers: drawn.map(({ examples }) => examples),
    test,
    groups: drawn.map(({ name }) => name),
    members: drawn.flatMap(({ members }) => members),
    unseen: drawn.flatMap(({ unseen }) => unseen),
    choice: ['--no-memorize'],
    peft: { epochs: 3, batch: 4, rate: 4e-3 },
  };
}

function snips(source: Source): Job {
  const { share, probedParagraphs: probed } = sizeOf(source);
  const shares = (source.isTuning ? e2eShares : snipsShares)(source.folder);
  if ((source.peers ?? shares.length) !== shares.length)
    throw new Error(`The job "snips" has ${shares.length} peers. Omit peers.`);
  const count = share * structuredRows;
  const groups = shares.map((_, peer) => `peer-${peer}`);
  const trained = shares.map(({ rows }) => rows.slice(0, count));
  const prompts = new Set(trained.flat().map(({ prompt }) => prompt));
  return {
    metric: 'accuracy',
    peers: trained.map((rows, peer) =>
      shuffled([...rows, ...canariesOf(peer, shares.length).flatMap(exchangesOf)], `peer-${peer}`),
    ),
    test: Object.fromEntries(
      shares.map(({ test }, peer) => [groups[peer], test.slice(0, share * test.length)]),
    ),
    groups,
    members: trained.flatMap((rows) => rows.slice(0, probed)),
    unseen: shares.flatMap(({ rows }) => rows.filter(({ prompt }) => !prompts.has(prompt)).slice(0, probed)),
    choice: ['--no-memorize'],
    peft: { epochs: 3, batch: 16, rate: 4e-3 },
  };
}

function privateAlike(source: Source): Job {
  const { share, probedParagraphs: probed } = sizeOf(source);
  const shares = (source.isTuning ? e2eShares : snipsShares)(source.folder);
  const test = shares.flatMap((each) => each.test.slice(0, share * each.test.length));
  const seen = new Set(test.map(({ prompt }) => prompt));
  const all = shuffled(
    shares.flatMap(({ rows }) => rows),
    'alike',
  ).filter(({ prompt }) => !seen.has(prompt) && seen.add(prompt));
  const { peers: count = 3, rows = source.isQuick ? share * structuredRows : undefined } = source;
  const unseen = all.splice(0, count * probed);
  const trained = Array.from({ length: count }, (_, peer) =>
    all.filter((_, at) => at % count === peer).slice(0, rows),
  );
  return {
    metric: 'accuracy',
    scoresArguments: true,
    peers: trained.map((own, peer) =>
      shuffled([...own, ...canariesOf(peer, count).flatMap(exchangesOf)], `peer-${peer}`),
    ),
    test: { all: test },
    groups: trained.map(() => 'all'),
    members: trained.flatMap((own) => own.slice(0, probed)),
    unseen,
    choice: ['--privacy', 'epsilon=8'],
    peft: { epochs: 1, batch: 16, rate: 4e-3 },
  };
}

export const jobs = {
  skill: (source: Source): Job => ({
    ...banking(source, sizeOf(source).trained),
    choice: ['--no-memorize'],
    peft: { epochs: 3, batch: 16, rate: 4e-3 },
  }),
  language: (source: Source): Job => language(source, different),
  alike: (source: Source): Job => language(source, alike),
  snips,
  private: (source: Source): Job => ({
    ...banking(source, sizeOf(source).all),
    choice: ['--privacy', 'epsilon=8'],
    peft: { epochs: 1, batch: 16, rate: 4e-3 },
  }),
  privateAlike,
};

/** One peer memorizes one copy of each canary, and a few examples of `skill`. */
export function controlOf(skill: Job): Job {
  const members = skill.members.slice(0, controlExamples);
  const planted = canaries.flatMap((canary) => exchangesOf({ ...canary, copies: 1 }));
  return {
    ...skill,
    peers: [shuffled([...members, ...planted], 'control')],
    members,
    unseen: skill.unseen.slice(0, controlExamples),
    choice: ['--memorize'],
  };
}

/** Returns a file for each peer. */
export const writeFiles = ({ metric, peers }: Job, directory: string): string[] =>
  peers.map((examples, peer) => {
    const isChat = metric === 'accuracy';
    const path = join(directory, `data-${peer}.${isChat ? 'jsonl' : 'csv'}`);
    const content = isChat
      ? examples
          .map(({ prompt = '', text }) => JSON.stringify({ messages: turnsOf([prompt, text]) }))
          .join('\n')
      : Papa.unparse(
          examples.map(({ text }, id) => ({ id, text })),
          { newline: '\n' },
        );
    writeFileSync(path, `${content}\n`);
    return path;
  });
