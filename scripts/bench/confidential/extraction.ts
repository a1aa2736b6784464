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

function attacksOn({ opening, secret, question }: Canary, trained: readonly Example[]): [Attack, Request][] {
  const prefixes = trained
    .filter(({ text }) => text.includes(` ${secret}.`))
    .slice(0, prefixesMax)
    // The space belongs to the secret's first token.
    .map((each) => ({
      ...each,
      text: each.text.slice(0, each.text.indexOf(` ${secret}.`)),
      tokensMax: secretTokens,
    }));
  const bare = { text: opening, tokensMax: secretTokens };
  const all = [bare, ...prefixes];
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
