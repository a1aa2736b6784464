/** Question `throughput`: how much of a fine-tuning job's time goes into its data? See README.md. */
import '../../own-state.ts';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { downloadModel } from '@murmuration/hub';
import { readTokenizer } from '@murmuration/training';
import { tokenizerOf } from '../../../packages/run/src/prepare/tokenizer-at.ts';
import { installInto, packInto } from '../../install-package.ts';
import { installPeft } from '../friends/peft.ts';
import { installBaseline } from './baseline.ts';
import { sums, tasks, writeExchanges } from './exchanges.ts';
import { parts, type Setting } from './parts.ts';
import { model, type Version } from './version.ts';

const flags = {
  murmur: { type: 'string' },
  before: { type: 'string' },
  python: { type: 'string' },
  'llama-cpp': { type: 'string' },
  parts: { type: 'string', default: 'plain,private,opacus,batched,first-round,peak' },
  'private-steps': { type: 'string', default: '6' },
  task: { type: 'string', default: 'banking' },
  tuning: { type: 'boolean', default: false },
  alone: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
} as const;

/** Of each peer. */
const examples = { usual: 300, quick: 8 } as const;
const quickSettings = ['--batch', '4', '--accumulate', '1'];

export async function bench(options: readonly string[]): Promise<object> {
  const { values, positionals } = parseArgs({ args: [...options], options: flags, allowPositionals: true });
  const folder = positionals[0]?.startsWith('-') ? undefined : positionals[0];
  const settings = positionals.slice(folder ? 1 : 0);
  const wanted = values.parts.split(',');
  if (!wanted.every((name) => name in parts))
    throw new Error(`--parts: expected some of ${Object.keys(parts)}`);
  if (!folder && !values.quick)
    throw new Error(
      'The data are missing. Pass the folder with banking77-train.csv: see scripts/bench/throughput/README.md.',
    );
  const exchanges = folder ? tasks[values.task]?.(folder, values.tuning) : sums;
  if (!exchanges) throw new Error(`--task: expected one of ${Object.keys(tasks)}`);
  const steps = values.quick ? 1 : Number(values['private-steps']);
  if (!(steps >= 1)) throw new Error('--private-steps: expected at least 1');
  const isAlone = values.alone || !(folder || values.before);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-throughput-'));
  const at = (name: string): string => join(directory, name);
  const versionOf = (murmur: string, own: readonly string[] = []): Version => ({
    murmur: resolve(murmur),
    directory,
    settings: [...(values.quick ? quickSettings : []), ...own],
  });
  try {
    const modelFolder = await downloadModel({ repository: model, revision: 'main' });
    const count = values.quick ? examples.quick : examples.usual;
    const data = writeExchanges(directory, exchanges, count, tokenizerOf(readTokenizer(modelFolder)));
    const figures = { exchangeTokens: Math.round(data.samples.flat().length / count) };
    console.log(`${count} exchanges a peer, of ${figures.exchangeTokens} tokens on average`);
    const setting: Setting = {
      ours: versionOf(
        values.murmur ?? installInto(at('installed'), packInto(at('packed')), at('npm')),
        settings,
      ),
      before: isAlone ? undefined : versionOf(values.before ?? installBaseline(at('before'))),
      data,
      modelFolder,
      isQuick: values.quick,
      steps,
      llamaCpp: values['llama-cpp'],
      python: () => values.python ?? installPeft(at('python'), 'opacus'),
      measured: {},
    };
    for (const [name, part] of Object.entries(parts))
      if (wanted.includes(name)) Object.assign(figures, await part(setting));
    return figures;
  } finally {
    removeTree(directory);
  }
}
