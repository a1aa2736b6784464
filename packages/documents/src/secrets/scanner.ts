import type { Findings } from '../content/findings.ts';
import { createCueSearch } from './cues.ts';
import { type Cut, sentenceAround } from './cuts.ts';
import type { Detector } from './detector.ts';
import { Excerpt } from './excerpt.ts';
import { keys, loadSecretlint } from './keys.ts';
import { listed } from './listed.ts';
import { passwords } from './passwords.ts';
import { personal } from './personal.ts';

/** A finding in some bytes, and what goes with it. */
export interface Found extends Cut, Pick<Detector, 'what' | 'isContact'> {
  /** Where it is, within its sentence. */
  readonly at: number;
  /** Where the text begins that it is known by, such as the header of its table. */
  readonly from: number;
}

/** In order of `at`. */
export type Scan = (bytes: Buffer) => readonly Found[];

/** Notes a finding, and returns whether to leave it out. */
export function isLeftOut({ what, isContact }: Found, where: string, findings: Findings): boolean {
  // Markdown's hidden text is neither.
  const secret = isContact ? 'contact' : isContact === false ? 'credential' : undefined;
  return findings.leavesOut(what, where, secret);
}

const lineFeed = 10;
const withPlainSpaces = (text: string): string => text.replace(/[\u00a0\u202f]/g, ' ');

function lineEnd(bytes: Buffer, from: number): number {
  const end = bytes.indexOf(lineFeed, from);
  return end < 0 ? bytes.length : end;
}

/** Adds what a detector finds in the lines of a cue, and returns their end. */
function detect(
  bytes: Buffer,
  cue: number,
  { what, joins, isContact = false, find }: Detector,
  all: Found[],
): number {
  const start = bytes.lastIndexOf(lineFeed, cue) + 1;
  let end = lineEnd(bytes, cue + 1);
  while (joins && end < bytes.length) {
    const next = lineEnd(bytes, end + 1);
    if (!joins.test(withPlainSpaces(bytes.toString('utf8', end + 1, next)))) break;
    end = next;
  }
  const excerpt = new Excerpt(bytes, start, isContact ? end : lineEnd(bytes, end + 2));
  for (const each of find(withPlainSpaces(excerpt.text))) {
    const range = { start: excerpt.offsetOf(each.start), end: excerpt.offsetOf(each.end) };
    if (range.start > end) break;
    const cut = sentenceAround(bytes, range);
    const from = Math.min(cut.start, joins ? start : Math.max(start, range.start - 64));
    all.push({ what, isContact, ...cut, at: range.start, from });
  }
  return end;
}

/** Without what a sentence has twice, and without contact details beside a credential. */
function distinct(all: Found[]): readonly Found[] {
  const ends = new Map<string, number>();
  let cutEnd = 0;
  return all
    .sort((left, right) => left.start - right.start || right.end - left.end)
    .filter(({ what, isContact, end }) => {
      if (end <= Math.max(isContact ? cutEnd : 0, ends.get(what) ?? 0)) return false;
      ends.set(what, end);
      if (!isContact) cutEnd = Math.max(cutEnd, end);
      return true;
    })
    .sort((left, right) => left.at - right.at);
}

async function createScan(): Promise<Scan> {
  const cuesIn = createCueSearch([...keys, await loadSecretlint(), ...passwords, ...listed, ...personal]);
  return (bytes) => {
    const cues = cuesIn(bytes);
    if (cues.length === 0) return [];
    const all: Found[] = [];
    const searched = new Map<Detector, number>();
    for (const { owner, at } of cues)
      if (at >= (searched.get(owner) ?? 0)) searched.set(owner, detect(bytes, at, owner, all));
    return distinct(all);
  };
}

let loaded: Promise<Scan> | undefined;

export const loadScan = (): Promise<Scan> => (loaded ??= createScan());
