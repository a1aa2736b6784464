import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { turnsOf } from '../exchanges.ts';

/** Writes meaningless rows in the shape of Banking77, NusaWrites, E2E and Snips. */
export function writeSyntheticData(folder: string): void {
  const write = (name: string, length: number, row: (at: number) => string): void =>
    writeFileSync(
      join(folder, `${name}.csv`),
      ['a,b', ...Array.from({ length }, (_, at) => row(at))].join('\n'),
    );
  for (const split of ['train', 'test'])
    write(`banking77-${split}`, 77 * 40, (at) => `${split} ${at},intent${at % 77}`);
  for (const name of ['jav', 'sun', 'bug', 'min', 'btk'])
    write(`nusa-${name}`, 200, (at) => `${at},${`In ${name} ${at}. `.repeat(60)}`);
  write('e2e-dev', 1_500, (at) => `name[${at}],It is ${at}.`);
  const snips = join(folder, 'snips');
  const lines = (length: number, line: (at: number) => string): string =>
    Array.from({ length }, (_, at) => line(at)).join('\n');
  mkdirSync(snips, { recursive: true });
  for (const peer of 'abc')
    writeFileSync(
      join(snips, `${peer}.jsonl`),
      lines(400, (at) => JSON.stringify({ messages: turnsOf([`Parse: ${peer} ${at}`, `${peer}(n=${at})`]) })),
    );
  writeFileSync(
    join(snips, 'questions.tsv'),
    lines(90, (at) => `${'abc'[at % 3]}\tParse: question ${at}\t^a\\(n=${at}\\)$`),
  );
}
