/** Question `lifetime`: does a run's age cost anything? See README.md. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { bundleCode } from '../../bundle-code.ts';
import { keepDefault } from '../kept-results.ts';
import type { Sides } from '../record.ts';
import { measureAge, type Trial } from './age.ts';
import { measureAmendments } from './amend.ts';

const parts: Readonly<Record<string, (trial: Trial) => Promise<object>>> = {
  age: measureAge,
  amend: measureAmendments,
};

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      parts: { type: 'string' },
      rounds: { type: 'string' },
      quick: { type: 'boolean', default: false },
      keep: { type: 'string', default: keepDefault },
    },
  });
  const names = values.parts?.split(',') ?? Object.keys(parts);
  if (!names.every((name) => Object.hasOwn(parts, name)))
    throw new Error(`--parts: expected some of ${Object.keys(parts)}, got ${values.parts}`);
  const rounds = Number(values.rounds ?? (values.quick ? 10_000 : 1_000_000));
  if (!Number.isSafeInteger(rounds) || rounds < 10_000)
    throw new Error(`--rounds: expected an integer of at least 10000, got ${values.rounds}`);
  const command = join(keepDefault, 'lifetime-command');
  await bundleCode(command);
  writeFileSync(join(command, 'package.json'), '{ "type": "module" }');
  const murmur = [process.execPath, join(command, 'murmur.js')];
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-lifetime-'));
  try {
    const figures = {};
    for (const name of names) {
      const found = await recorded.once(name, async () =>
        parts[name]?.({ murmur, scratch: join(scratch, name), keep: values.keep, rounds }),
      );
      console.log(name, found);
      Object.assign(figures, found);
    }
    return figures;
  } finally {
    removeTree(scratch);
  }
}
