/** Small sets that come with the package, by the words that people name them with. */
import type { EvaluationSet } from '../evaluation-set.ts';
import { fluency } from './fluency.ts';
import { manners } from './manners.ts';
import { sentences } from './sentences.ts';

const languages = Object.keys(sentences);
const makers = { fluency, manners };

/** `fluency` and `manners` are in all languages, `fluency-fr` in one. */
export const shippedNames: readonly string[] = Object.keys(makers).flatMap((name) => [
  name,
  ...languages.map((language) => `${name}-${language}`),
]);

/** `undefined` where no set has that name. */
export function shippedSet(name: string): EvaluationSet | undefined {
  if (!shippedNames.includes(name)) return undefined;
  const [maker, language] = name.split('-') as [keyof typeof makers, string?];
  return makers[maker](language === undefined ? languages : [language]);
}
