/**
 * What is looked for in a continuation. Words are found as whole ones, in capitals or not. A regular expression between
 * slashes is one of RE2: it takes time in proportion to the text, whatever it is.
 */
import { RE2JS, RE2JSException } from 're2js';
import { patternLettersMax } from './defaults.ts';
import { EvaluationError } from './errors.ts';
import { isSpaceless } from './spaceless-scripts.ts';

export interface Pattern {
  isIn(text: string): boolean;
}

const flagsOf: Readonly<Record<string, number>> = {
  i: RE2JS.CASE_INSENSITIVE,
  m: RE2JS.MULTILINE,
  s: RE2JS.DOTALL,
};

const folded = (text: string): string => text.normalize('NFKC').toLowerCase().replace(/\s+/gu, ' ');

const ofWord = /[\p{L}\p{M}\p{N}]/u;

/** Whether a word goes on from one letter to the next. */
const goesOn = (inside: string | undefined, outside: string | undefined): boolean =>
  [inside, outside].every((letter) => letter !== undefined && ofWord.test(letter) && !isSpaceless(letter));

function words(written: string): Pattern {
  const wanted = folded(written).trim();
  const [first, last] = [Array.from(wanted)[0], Array.from(wanted).at(-1)];
  return {
    isIn(text) {
      const all = folded(text);
      for (let at = all.indexOf(wanted); at >= 0; at = all.indexOf(wanted, at + 1)) {
        const before = Array.from(all.slice(Math.max(at - 2, 0), at)).at(-1);
        const [after] = all.slice(at + wanted.length, at + wanted.length + 2);
        if (!goesOn(first, before) && !goesOn(last, after)) return true;
      }
      return false;
    },
  };
}

/** Throws `EvaluationError` `bad-pattern` with the reason. */
export function createPattern(written: string): Pattern {
  const bad = (problem: string, cause?: unknown): EvaluationError =>
    new EvaluationError(`pattern ${written.slice(0, 60)}: ${problem}`, { code: 'bad-pattern' }, { cause });
  if (written.length > patternLettersMax)
    throw bad(`too long (${written.length} characters, at most ${patternLettersMax}): split it in two`);
  const [, expression, flags = ''] = /^\/(.+)\/([a-z]*)$/su.exec(written) ?? [];
  if (expression === undefined) {
    if (written.trim() === '') throw bad('expected words, or a regular expression between slashes');
    return words(written);
  }
  const unknown = Array.from(flags).find((flag) => flagsOf[flag] === undefined);
  if (unknown !== undefined)
    throw bad(`expected flags among ${Object.keys(flagsOf).join('')}, got ${unknown}`);
  try {
    const compiled = RE2JS.compile(
      expression.normalize('NFC'),
      Array.from(flags).reduce((all, flag) => all | (flagsOf[flag] as number), 0),
    );
    return { isIn: (text) => compiled.matcher(text.normalize('NFC')).find() };
  } catch (cause) {
    if (!(cause instanceof RE2JSException)) throw cause;
    const reason = cause.message.replace('error parsing regexp: ', '');
    throw bad(`${reason}. Patterns use RE2 syntax, which has no (?=…), (?<=…) or \\1`, cause);
  }
}
