/** The arms of an experiment, from words such as `tags.share=0`. README.md lists the keys. */
import { parseGuarantee } from '@murmuration/privacy';
import { parseOverride, rows } from '@murmuration/recipe';
import { isSetting } from '../../packages/run/src/create/request.ts';
import { merged, type Options, type Span } from './team.ts';
import { sides, type Trial } from './trial.ts';

export interface Settings extends Omit<Trial, 'seed' | 'measures'> {
  readonly peers?: number;
}

export interface Arm {
  readonly name: string;
  readonly settings: Settings;
}

/** The laboratory chooses these, or has no way to follow them. */
const unsupported = [
  'seed',
  'model',
  'data',
  'directory',
  'pool',
  'sites',
  'part',
  'parts',
  'trainer',
  'device',
];

export function countOf(name: string, text: string, max = 1_000): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`Invalid ${name} ${JSON.stringify(text)}. Pass a whole number from 1 to ${max}.`);
}

export function oneOf<Name extends string>(what: string, text: string, known: readonly Name[]): Name {
  if (known.includes(text as Name)) return text as Name;
  throw new Error(`Unknown ${what} ${JSON.stringify(text)}. Choose from ${known.join(', ')}.`);
}

function pairOf(word: string): [key: string, value: string] {
  const [, key, value] = /^([\w.]+)=(.+)$/.exec(word.trim()) ?? [];
  if (key && value) return [key, value];
  throw new Error(`Invalid setting ${JSON.stringify(word)}. Write KEY=VALUE, such as tags.share=0.`);
}

function spanOf(text: string): Span {
  const [, from, until] = /^(\d+)-(\d*)$/.exec(text) ?? [];
  const span = [Number(from), Number(until || Number.MAX_SAFE_INTEGER)] as const;
  if (span[0] < span[1]) return span;
  throw new Error(`Invalid rounds ${JSON.stringify(text)}. Write FROM-UNTIL, such as 0-20, 40- or 0-20+40-.`);
}

function optionOf(key: string, text: string): Options {
  if (key.includes('.')) return { set: parseOverride(`${key}=${text}`) };
  if (key === 'privacy') return { privacy: text === 'none' ? null : parseGuarantee(text) };
  if (unsupported.includes(key)) throw new Error(`An arm cannot set ${key}. See scripts/lab/README.md.`);
  try {
    return { [key]: JSON.parse(text) };
  } catch {
    return { [key]: text };
  }
}

function withWord(settings: Settings, word: string): Settings {
  const [key, text] = pairOf(word);
  if (key === 'side') return { ...settings, side: oneOf(key, text, sides) };
  if (key === 'peers') return { ...settings, peers: countOf(key, text, 256) };
  if (key === 'roundsMax') return { ...settings, roundsMax: countOf(key, text, 1e6) };
  const [, peer, own] = /^(\d+)\.(.+)$/.exec(key) ?? [];
  if (!own) return { ...settings, request: merged(settings.request, optionOf(key, text)) };
  if (isSetting(own) || rows.get(own)?.scope === 'run')
    throw new Error(`Cannot set ${own} for one peer: all peers of a run share it. Omit "${peer}.".`);
  const before = settings.members?.[Number(peer)];
  const change =
    own === 'online' || own === 'alone'
      ? { [own]: text.split('+').map(spanOf) }
      : { options: merged(before?.options, optionOf(own, text)) };
  return { ...settings, members: { ...settings.members, [Number(peer)]: { ...before, ...change } } };
}

function combinationsOf(lists: readonly string[]): string[][] {
  return lists
    .map(pairOf)
    .reduce<string[][]>(
      (all, [key, values]) =>
        all.flatMap((words) => values.split(',').map((value) => [...words, `${key}=${value}`])),
      [[]],
    );
}

const wordsOf = (text: string): string[] => text.trim().split(/\s+/);

function namedArmOf(text: string): [name: string, words: string[]] {
  if (sides.some((side) => side === text)) return [text, [`side=${text}`]];
  const [, name = text, words = text] = /^([^=:]+):(.*)$/s.exec(text) ?? [];
  return [name.trim(), wordsOf(words)];
}

/** The baseline first. */
export function armsOf(given: Readonly<Partial<Record<'with' | 'set' | 'arm', readonly string[]>>>): Arm[] {
  const { set = [], arm = [] } = given;
  const common = given.with?.flatMap(wordsOf) ?? [];
  const grid = combinationsOf(set).filter(({ length }) => length > 0);
  const all = [
    ['baseline', []] as const,
    ...grid.map((words) => [words.join(' '), words] as const),
    ...arm.map(namedArmOf),
  ];
  return all.map(([name, words]) => ({ name, settings: [...common, ...words].reduce(withWord, {}) }));
}
