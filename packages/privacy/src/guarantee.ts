/**
 * What a peer promises to the people in its data, in words: `epsilon=8,delta=1e-6,unit=patient`. The same words stand
 * on the command line, in a policy and in a run's settings.
 */
import { PrivacyError } from './errors.ts';

export interface Guarantee {
  readonly epsilon: number;
  readonly delta: number;
  /**
   * All that belongs to one of these counts as one: a `document`, `conversation` or `row` each for itself, or the records
   * that have the same value in a field of this name.
   */
  readonly unit: string;
}

/** Units that are one record each: these words name no field. */
export const singleUnits = ['document', 'conversation', 'row'] as const;

/** The unit of a guarantee that names none. */
export const defaultUnit = 'document';

const example = 'epsilon=8,delta=1e-6,unit=document';
/** Above it a guarantee says nothing any more. */
const epsilonMax = 100;
/** A promise with a larger chance to fail is none. */
const deltaMax = 1e-2;

const bad = (text: string, problem: string): PrivacyError =>
  new PrivacyError(`Invalid privacy guarantee ${JSON.stringify(text)}: ${problem}. Example: ${example}`, {
    code: 'bad-settings',
  });

/** Unless it says otherwise: delta 1e-6, and each document for itself. Throws `PrivacyError` `bad-settings`. */
export function parseGuarantee(text: string): Guarantee {
  const words = new Map<string, string>();
  for (const part of text.split(',')) {
    const [key = '', ...value] = part.split('=');
    const name = key.trim();
    if (!['epsilon', 'delta', 'unit'].includes(name) || value.length === 0 || words.has(name))
      throw bad(text, 'the keys are epsilon, delta and unit, each at most once');
    words.set(name, value.join('=').trim());
  }
  const epsilon = Number(words.get('epsilon') || Number.NaN);
  const delta = Number(words.get('delta') ?? 1e-6);
  const unit = words.get('unit') ?? defaultUnit;
  if (!words.has('epsilon')) throw bad(text, 'epsilon is missing');
  if (!(epsilon > 0 && epsilon <= epsilonMax))
    throw bad(text, `epsilon must be above 0 and at most ${epsilonMax}, got ${words.get('epsilon')}`);
  if (!(delta > 0 && delta <= deltaMax))
    throw bad(text, `delta must be above 0 and at most ${deltaMax}, got ${words.get('delta')}`);
  if (!/^[^\p{C},=]{1,64}$/u.test(unit))
    throw bad(text, 'unit must be 1 to 64 printable characters without "="');
  return { epsilon, delta, unit };
}

export const guaranteeInWords = ({ epsilon, delta, unit }: Guarantee): string =>
  `epsilon=${epsilon},delta=${delta.toExponential()},unit=${unit}`;

/** Whether one promise keeps another: units are compared by name only. */
export const isAtLeast = (
  guarantee: Guarantee,
  wanted: Omit<Guarantee, 'unit'> & { readonly unit?: string },
): boolean =>
  guarantee.epsilon <= wanted.epsilon &&
  guarantee.delta <= wanted.delta &&
  (wanted.unit === undefined || guarantee.unit === wanted.unit);
