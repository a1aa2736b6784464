/** What is generated from a benchmark's `results.json`, by the `table.ts` beside it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Results, readResults } from './record.ts';

interface Definition {
  /** Several fill the page's places in order. */
  table(figures: object): string | readonly string[];
  chart?(figures: object): string;
}

const marked = /(?<=<!-- results -->\n).*?(?=<!-- end of results -->)/gs;

/** A sentence for each commit from which sides were carried over. */
function carriedOverIn({ sides = {} }: Results): string[] {
  const keys = Object.keys(sides).filter((key) => sides[key]?.commit);
  return [...Map.groupBy(keys, (key) => sides[key]?.commit?.slice(0, 8))].map(
    ([commit, own]) => `Carried over from commit \`${commit}\`: ${own.join(', ')}.`,
  );
}

/** Contents by path; none unless the benchmark has both files. */
export async function generatedIn(folder: string): Promise<Record<string, string>> {
  const at = (file: string): string => join(folder, file);
  const results = readResults(at('results.json'));
  if (!results || !existsSync(at('table.ts'))) return {};
  const { table, chart }: Definition = await import(pathToFileURL(at('table.ts')).href);
  const { commit, version, processor, options, figures = {} } = results;
  const page = readFileSync(at('README.md'), 'utf8');
  const tables = [table(figures)].flat();
  if (page.match(marked)?.length !== tables.length)
    throw new Error(
      `${at('README.md')} needs a place for each of its ${tables.length} tables. Mark them with <!-- results --> and <!-- end of results -->.`,
    );
  const how = options.length > 0 ? `, with \`${options.join(' ')}\`` : '';
  const short = `\`${commit.slice(0, 8)}\``;
  const caption = results.isTranscribed
    ? `Version ${version} on ${processor}${how}; [transcribed](results.json) from commit ${short}.`
    : `[Measured](results.json) at commit ${short} on ${processor}${how}.`;
  tables[0] = `${[caption, ...carriedOverIn(results)].join('\n')}\n\n${tables[0]}`;
  return {
    [at('README.md')]: page.replace(marked, () => `\n${tables.shift()}\n\n`),
    ...(chart && { [at('results.svg')]: chart(figures) }),
  };
}

export async function writePage(name: string): Promise<void> {
  for (const [path, text] of Object.entries(await generatedIn(join(import.meta.dirname, name))))
    writeFileSync(path, text);
}
