import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes meaningless rows in the shape of Banking77 and NusaWrites. */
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
}
