/** Friends who each know some invented facts. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dataOf, drawFacts, type Fact, type Form } from './facts.ts';

export const friendCount = 3;
/** For `murmur train` under `--quick`. */
export const quickSettings: readonly string[] =
  '--min-peers 3 --rounds 2 --steps 1 --batch 4 --accumulate 1'.split(' ');
/** Each question starts a process, so of many facts a sample is asked for. */
const askedMax = 12;

export interface DataInit {
  readonly seed: string;
  readonly friends?: number;
  /** Of each friend. */
  readonly facts: number;
  readonly samples: number;
  readonly form: Form;
}

/** Writes each friend's file. Returns the files and the facts to ask for, the founder's first. */
export function writeData(
  directory: string,
  { seed, friends = friendCount, facts, samples, form }: DataInit,
): { readonly files: readonly string[]; readonly asked: readonly (readonly Fact[])[] } {
  const all = drawFacts(seed, friends * facts);
  const owned = Array.from({ length: friends }, (_, index) => all.slice(index * facts, (index + 1) * facts));
  mkdirSync(directory, { recursive: true });
  const files = owned.map((own, index) => {
    const path = join(directory, `data-${index}.${form === 'text' ? 'txt' : 'jsonl'}`);
    writeFileSync(path, dataOf(own, samples, form));
    return path;
  });
  return { files, asked: owned.map((own) => own.slice(0, askedMax)) };
}
