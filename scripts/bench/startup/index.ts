/** Question `startup`: what does a job cost besides its training steps? See README.md. */
import '../../own-state.ts';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { installInto, packInto } from '../../install-package.ts';
import { median } from '../timed-models/measure.ts';
import { installBaseline } from './baseline.ts';
import { chat, firstRound, help, type Setting, type Sides, table } from './parts.ts';

const parts = [
  { name: 'help', key: 'helpRatio', turns: 7, prepare: help },
  { name: 'table', key: 'tableRoundRatio', turns: 1, prepare: table },
  { name: 'first-round', key: 'firstRoundRatio', turns: 1, prepare: firstRound },
  { name: 'chat', key: 'chatRatioToLlamaCpp', turns: 3, prepare: chat },
];
const names = parts.map(({ name }) => name);

const flags = {
  murmur: { type: 'string' },
  before: { type: 'string' },
  parts: { type: 'string', default: names.join() },
  'llama-cpp': { type: 'string' },
} as const;

/** Prints each turn, and returns the median ratio. */
async function compare(name: string, [ours, theirs]: Sides, turns: number): Promise<number> {
  const ratios: number[] = [];
  for (let turn = 0; turn < turns; turn++) {
    const [over, under] = [await ours(), await theirs()];
    console.log(`${name}: ${over.toFixed(3)} s ÷ ${under.toFixed(3)} s = ${(over / under).toFixed(2)}`);
    ratios.push(over / under);
  }
  return Number(median(ratios).toFixed(2));
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({ args: [...options], options: flags });
  const wanted = values.parts.split(',');
  if (!wanted.every((name) => names.includes(name))) throw new Error(`--parts: expected some of ${names}`);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-startup-'));
  const at = (name: string): string => join(directory, name);
  try {
    let before = values.before && resolve(values.before);
    const setting: Setting = {
      directory,
      murmur: resolve(values.murmur ?? installInto(at('installed'), packInto(at('packed')), at('npm'))),
      before: () => (before ??= installBaseline(at('before'))),
      llamaCpp: values['llama-cpp'],
    };
    const figures: Record<string, number> = {};
    for (const { name, key, turns, prepare } of parts)
      if (wanted.includes(name)) figures[key] = await compare(name, await prepare(setting), turns);
    return figures;
  } finally {
    removeTree(directory);
  }
}
