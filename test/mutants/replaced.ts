/** What the modules of a broken build ask when a replaced function is called; `worker.ts` writes their text. */
import type { Point, Replacement } from './replacement.ts';

type Function = ReturnType<Replacement['replace']>;

const replacements = new Map<string, Replacement['replace']>();
const made = new Map<string, Function>();
const keyOf = ({ module, name }: Point): string => `${module} ${name}`;

/** From here on these functions do something else in this thread, and all others what they should. */
export function breakBuild(all: readonly Replacement[]): void {
  replacements.clear();
  made.clear();
  for (const replacement of all) replacements.set(keyOf(replacement), replacement.replace);
}

/** The function that is called in place of an original. */
export function replaced(module: string, name: string, original: Function): Function {
  const key = keyOf({ module, name });
  const known = made.get(key);
  if (known) return known;
  const replace = replacements.get(key);
  if (!replace) return original;
  const replacement = replace(original);
  made.set(key, replacement);
  return replacement;
}
