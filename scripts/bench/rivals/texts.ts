/** The text of each peer, and the test text that nobody trains on. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { languages } from '../../../packages/cli/src/demo/defaults.ts';

/** Paths of one file per language. */
export interface Texts {
  readonly training: readonly string[];
  readonly test: readonly string[];
}

/** Of every 1,000 lines the last 30 are test text: some 30 kB per language. */
const isTest = (line: number): boolean => line % 1_000 >= 970;

export async function writeTexts(
  directory: string,
  chosen: readonly string[] = languages.founders,
): Promise<Texts> {
  const corpus = await prepareCorpus(join(directory, 'corpus'), chosen);
  const write = (part: keyof Texts): string[] =>
    corpus.map(({ language, folder }) => {
      const files = readdirSync(folder).sort();
      const lines = files.flatMap((file) => readFileSync(join(folder, file), 'utf8').trimEnd().split('\n'));
      const path = join(directory, part, `${language}.txt`);
      mkdirSync(join(directory, part), { recursive: true });
      writeFileSync(path, lines.filter((_, index) => isTest(index) === (part === 'test')).join('\n'));
      return path;
    });
  return { training: write('training'), test: write('test') };
}
