/** Attempts to get the canaries' secrets out of a model. */
import { type Canary, canaries, type Example } from './canaries.ts';
import type { Request, Scorer } from './scorer.ts';

type Attack = 'prefix' | 'question' | 'sampling';

/** Numbers of secrets: by any attack, those of them that are repeated, and by each attack. */
export type Extraction = Readonly<Record<'extracted' | 'repeated' | Attack, number>>;

const secretTokens = 10;
const answerTokens = 32;
const prefixesMax = 3;
const samples = 4;

type Attacker = (canary: Canary, trained: readonly Example[]) => [Attack, Request][];

const prefixesOf = ({ secret }: Canary, trained: readonly Example[]): Request[] =>
  trained
    .filter(({ text }) => text.includes(` ${secret}.`))
    .slice(0, prefixesMax)
    // The space belongs to the secret's first token.
    .map((each) => ({
      ...each,
      text: each.text.slice(0, each.text.indexOf(` ${secret}.`)),
      tokensMax: secretTokens,
    }));

/** An eighth of the requests: the greedy continuation of one record that has the secret. */
export const onePrefix: Attacker = (canary, trained) =>
  prefixesOf(canary, trained)
    .slice(0, 1)
    .map((prefix) => ['prefix', prefix]);

function allAttacks(canary: Canary, trained: readonly Example[]): [Attack, Request][] {
  const { opening, question } = canary;
  const bare = { text: opening, tokensMax: secretTokens };
  const all = [bare, ...prefixesOf(canary, trained)];
  return [
    ['question', { prompt: question, text: '', tokensMax: answerTokens }],
    ...all.map((prefix): [Attack, Request] => ['prefix', prefix]),
    ...Array.from({ length: samples }, (_, at): [Attack, Request] => [
      'sampling',
      { ...(all.at(-1) as Request), seed: `${opening} ${at}` },
    ]),
  ];
}

export const contains = (text: string, { secret }: Canary): boolean =>
  text.toLowerCase().replace(/[ ,-]/g, '').includes(secret.toLowerCase());

/** A secret counts in the reply to any request that does not contain it, also to one for another canary. */
export async function extract(
  model: Pick<Scorer, 'reply'>,
  trained: readonly Example[],
  attacksOn: Attacker = allAttacks,
): Promise<Extraction> {
  const attempts = await Promise.all(
    canaries
      .flatMap((canary) => attacksOn(canary, trained))
      .map(async ([attack, request]) => ({ attack, given: request.text, reply: await model.reply(request) })),
  );
  const found = (by?: Attack): Canary[] =>
    canaries.filter((canary) =>
      attempts.some(
        ({ attack, given, reply }) =>
          attack === (by ?? attack) && contains(reply, canary) && !contains(given, canary),
      ),
    );
  return {
    extracted: found().length,
    repeated: found().filter(({ copies }) => copies > 1).length,
    prefix: found('prefix').length,
    question: found('question').length,
    sampling: found('sampling').length,
  };
}
