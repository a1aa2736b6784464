/** Question `large`: what do rounds of a model with billions of parameters cost? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { measureRounds } from './rounds.ts';

export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: { parameters: { type: 'string', default: '1e9' } },
  });
  const parameters = Number(values.parameters);
  if (!(parameters >= 1))
    throw new Error(`--parameters: expected a number such as 1e9, got ${values.parameters}`);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-large-'));
  try {
    const billion = await measureRounds(join(directory, 'rounds'), parameters);
    console.table(billion);
    return { billion };
  } finally {
    removeTree(directory);
  }
}
