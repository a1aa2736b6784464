/** What is generated from a benchmark's `results.json`, by the `table.ts` beside it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readResults } from './record.ts';

interface Definition {
  table(figures: object): string;
  chart?(figures: object): string;
}

export const marked = /(?<=<!-- results -->\n).*(?=<!-- end of results -->)/s;

/** Contents by path; none unless the benchmark has both files. */
export async function generatedIn(folder: string): Promise<Record<string, string>> {
  const at = (file: string): string => join(folder, file);
  const results = readResults(at('results.json'));
  if (!results || !existsSync(at('table.ts'))) return {};
  const { table, chart }: Definition = await import(pathToFileURL(at('table.ts')).href);
  const { commit, processor, options, figures = {} } = results;
  const page = readFileSync(at('README.md'), 'utf8');
  if (!marked.test(page))
    throw new Error(
      `${at('README.md')} has no place for its table. Add <!-- results --> and <!-- end of results -->.`,
    );
  const how = options.length > 0 ? `, with \`${options.join(' ')}\`` : '';
  const caption = `[Measured](results.json) at commit \`${commit.slice(0, 8)}\` on ${processor}${how}.`;
  return {
    [at('README.md')]: page.replace(marked, () => `\n${caption}\n\n${table(figures)}\n\n`),
    ...(chart && { [at('results.svg')]: chart(figures) }),
  };
}

export async function writePage(name: string): Promise<void> {
  for (const [path, text] of Object.entries(await generatedIn(join(import.meta.dirname, name))))
    writeFileSync(path, text);
}
