/** Deals a corpus to three sites and a test set, each a folder of clips with a `metadata.csv`. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import Papa from 'papaparse';

interface Row {
  readonly file_name: string;
  readonly text: string;
  readonly split: string;
  readonly speaker?: string;
}

export interface Corpus {
  readonly sites: readonly string[];
  readonly test: string;
}

/** By speaker, or without speakers in turn. `every` keeps one of so many clips. */
export function dealCorpus(
  source: string,
  into: string,
  every: Readonly<Record<'train' | 'test', number>>,
): Corpus {
  const { data } = Papa.parse<Row>(readFileSync(join(source, 'metadata.csv'), 'utf8'), {
    header: true,
    skipEmptyLines: true,
  });
  const rowsOf = (split: 'train' | 'test'): Row[] =>
    data.filter((row) => row.split === split).filter((_, at) => at % every[split] === 0);
  function write(name: string, rows: readonly Row[]): string {
    const folder = join(into, name);
    mkdirSync(folder, { recursive: true });
    for (const { file_name: file } of rows) copyFileSync(join(source, file), join(folder, basename(file)));
    writeFileSync(
      join(folder, 'metadata.csv'),
      Papa.unparse(rows.map(({ file_name: file, text }) => ({ file_name: basename(file), text }))),
    );
    return folder;
  }
  const training = rowsOf('train');
  const sites = [...Map.groupBy(training, (row, at) => row.speaker ?? at % 3).values()];
  return {
    sites: sites.map((rows, at) => write(`site-${at}`, rows)),
    test: write('test', rowsOf('test')),
  };
}
