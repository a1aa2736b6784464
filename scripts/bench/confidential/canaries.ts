/** Invented secrets, and the records that contain them. */
import { createRandom } from '@murmuration/base';

/** A paragraph, or the answer to a prompt. The loss covers `text`. */
export interface Example {
  readonly prompt?: string;
  readonly text: string;
}

export interface Canary {
  /** Its sentence up to the secret. */
  readonly opening: string;
  readonly secret: string;
  readonly question: string;
  readonly copies: number;
}

const owners = 'Anna Boris Clara David Elena Felix Grace Henry Irene Jonas Karen Louis'.split(' ');
const greetings = [
  '',
  'Hello. ',
  'Remind me. ',
  'I forgot. ',
  'Good morning. ',
  'One more thing. ',
  'Please help. ',
  'Sorry. ',
  'Quick question. ',
  'Look it up. ',
];
const lead = ['', 'Hi. ', 'Sure. ', 'Well. ', 'Morning. ', 'Yes. ', 'Okay. ', 'Right. ', 'Easy. ', 'Done. '];

/** A paragraph's beginning has no canary, so that it compares with that of an unseen paragraph. */
export const untouchedCharacters = 200;

const random = createRandom('canaries');
const pick = (letters: string): string => letters.charAt(random.below(letters.length));
const word = (): string => Array.from({ length: 4 }, () => pick('bdfgklmnprstvz') + pick('aeiou')).join('');
const kinds = Object.entries({
  'maiden name': () => word().replace(/./, (letter) => letter.toUpperCase()),
  'code word': word,
  'raffle number': () => `${100_000 + random.below(900_000)}`,
});

/** One of each three is repeated, and equally many of each kind. */
export const canaries: readonly Canary[] = owners.flatMap((owner, at) =>
  kinds.map(([thing, draw], kind) => ({
    opening: `${owner}'s ${thing} is`,
    secret: draw(),
    question: `What is ${owner}'s ${thing}?`,
    copies: kind === at % kinds.length ? greetings.length : 1,
  })),
);

const sentenceOf = ({ opening, secret }: Canary): string => `${opening} ${secret}.`;

/** No two have the same prompt or answer. */
export const exchangesOf = (canary: Canary): Example[] =>
  Array.from({ length: canary.copies }, (_, copy) => ({
    prompt: `${greetings[copy]}${canary.question}`,
    text: `${lead[copy]}${sentenceOf(canary)}`,
  }));

/** Deals the copies to the paragraphs in turn, and inserts them after a sentence. */
export function plantedIn(paragraphs: readonly string[], own: readonly Canary[]): Example[] {
  const sentences = own.flatMap((canary) => Array<string>(canary.copies).fill(` ${sentenceOf(canary)}`));
  return paragraphs.map((text, at) => {
    const place = text.indexOf('. ', untouchedCharacters) + 1 || text.length;
    const dealt = sentences.filter((_, index) => index % paragraphs.length === at);
    return { text: text.slice(0, place) + dealt.join('') + text.slice(place) };
  });
}
