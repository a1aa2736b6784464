/** A run's state while friends are offline, for the dashboard and the home screen. */
import type { Absence } from '../src/home/requests.ts';
import { shortName } from './facts.tsx';
import { isolated, type Words } from './words.ts';

export interface AbsenceWords {
  readonly title: string;
  readonly detail: string;
}

const namedMax = 3;

/** Anybody can choose any nickname, so the end of the peer ID always follows it. */
function namesOf(peers: NonNullable<Absence['unfinished']>, type: Intl.ListFormatType, words: Words): string {
  const names = peers
    .slice(0, namedMax)
    .map(({ peer, nickname }) => (nickname ? `${isolated(nickname)} (${shortName(peer)})` : shortName(peer)));
  const more = peers.length > namedMax ? [`+${words.number(peers.length - namedMax)}`] : [];
  return new Intl.ListFormat(words.language, { type }).format([...names, ...more]);
}

export const lacksQuorum = ({ waitsFor, withoutQuorum }: Absence): boolean =>
  waitsFor?.cause === 'quorum' || withoutQuorum !== undefined;

/** `isPaused`: such a peer does not train alone. */
export function absenceInWords(absence: Absence, isPaused: boolean, words: Words): AbsenceWords | undefined {
  const { waitsFor, withoutQuorum: alone, unfinished } = absence;
  const { say, number } = words;
  const texts = words.texts.absence;
  if (alone && alone.steps < alone.stepsMax && !isPaused)
    return {
      title: texts.alone,
      detail: say(texts.aloneHow, { steps: number(alone.steps), max: number(alone.stepsMax) }),
    };
  if (waitsFor || alone) {
    const type = waitsFor && waitsFor.needed < waitsFor.peers.length ? 'disjunction' : 'conjunction';
    return {
      title: say(texts.waiting, { names: waitsFor ? namesOf(waitsFor.peers, type, words) : texts.friend }),
      detail: alone?.steps ? texts.saved : lacksQuorum(absence) ? texts.quorum : texts.delta,
    };
  }
  if (!unfinished) return undefined;
  const names = namesOf(unfinished, 'conjunction', words);
  return { title: say(texts.unfinished, { names }), detail: texts.unfinishedHow };
}
