/** A part of a whole job's records, small enough that three epochs fit the time. */
import { canaries, type Example, plantedIn, untouchedCharacters } from '../../bench/confidential/canaries.ts';
import type { Job as Records } from '../../bench/confidential/jobs.ts';
import { classShare, examplesPerClass, paragraphShare } from './defaults.ts';

/** Three for each of three peers, of which one is repeated. All 36 would be a third of the data. */
const planted = [0, 15, 30].flatMap((first) => canaries.slice(first, first + 3));

const firstOf = <Each>(all: readonly Each[], share: number): Each[] =>
  all.slice(0, Math.max(1, Math.round(share * all.length)));

const mapTest = ({ test }: Records, change: (examples: readonly Example[]) => Example[]): Records['test'] =>
  Object.fromEntries(Object.entries(test).map(([group, examples]) => [group, change(examples)]));

/** Fewer classes, with fewer examples. */
export function smallSkill(whole: Records): Records {
  const test = mapTest(whole, (all) =>
    firstOf([...Map.groupBy(all, ({ text }) => text).values()], classShare).flat(),
  );
  const classes = new Set(Object.values(test).flatMap((examples) => examples.map(({ text }) => text)));
  const peers = whole.peers.map((examples) => {
    const byClass = Map.groupBy(examples, ({ text }) => text);
    return examples.filter((each) =>
      classes.has(each.text)
        ? byClass.get(each.text)?.slice(0, examplesPerClass).includes(each)
        : planted.some(({ secret }) => each.text.includes(secret)),
    );
  });
  const trained = Map.groupBy(peers.flat(), ({ text }) => text);
  const unseen = whole.unseen.filter(({ text }) => classes.has(text));
  const members = unseen.map(({ text }) => trained.get(text)?.shift() as Example);
  return { ...whole, peers, test, members, unseen };
}

const wholeWords = new RegExp(`\\S.{0,${untouchedCharacters - 2}}(?= |$)`, 'g');
const piecesOf = ({ text }: Example): Example[] => (text.match(wholeWords) ?? []).map((text) => ({ text }));
const beginningOf = (paragraph: Example): Example => piecesOf(paragraph)[0] ?? paragraph;

/** The beginnings of some paragraphs, the members first: a few whole ones would be too few for a validation split. */
export function smallLanguage(whole: Records): Records {
  const isMember = ({ text }: Example): boolean =>
    whole.members.some((member) => text.startsWith(member.text));
  const peers = whole.peers.map((paragraphs) => {
    const sorted = paragraphs.toSorted((a, b) => Number(isMember(b)) - Number(isMember(a)));
    return plantedIn(
      // As in the whole job, a canary must be a sentence of its own: deduplication misses so short a repeat inside one.
      firstOf(sorted, paragraphShare).map((each) => beginningOf(each).text.replace(/\.?$/, '.')),
      planted.filter(({ secret }) => paragraphs.some(({ text }) => text.includes(secret))),
    );
  });
  const test = mapTest(whole, (paragraphs) => paragraphs.flatMap(piecesOf));
  const isTrained = whole.members
    .map(beginningOf)
    .map((member) => peers.flat().some(({ text }) => text.startsWith(member.text)));
  const paired = (all: readonly Example[]): Example[] =>
    all.filter((_, at) => isTrained[at]).map(beginningOf);
  return { ...whole, peers, test, members: paired(whole.members), unseen: paired(whole.unseen) };
}
