/** Question `large`: do models with billions of parameters train, and what do their rounds cost? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { installRelease } from '../install-release.ts';
import { linesChanged } from './attach/center.ts';
import { measureLoss } from './attach/loss.ts';
import { measureWaits } from './attach/waits.ts';
import { measureFullTraining } from './full-training.ts';
import { measureLora } from './lora.ts';
import { type ModelShape, modelShapes } from './random-checkpoint.ts';
import { measureRounds } from './rounds.ts';
import { bench as benchTrainer } from './torch/speed.ts';

const parts = ['full', 'lora', 'billion', 'torch', 'attach-loss', 'attach-waits'] as const;
/** Version 0.8.0. */
const release = 'cf2d5aa2';

const flags = {
  parts: { type: 'string' },
  parameters: { type: 'string' },
  shape: { type: 'string' },
  murmur: { type: 'string' },
  before: { type: 'string' },
  seed: { type: 'string', default: '0' },
  tuning: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
} as const;

const usual = { parts: parts.join(), parameters: '1e9', shape: undefined };
const quick = { parts: 'full,lora,billion', parameters: '1e7', shape: '16m' };

function readOptions(options: readonly string[]) {
  const { values: given, positionals: settings } = parseArgs({
    args: [...options],
    options: flags,
    allowPositionals: true,
  });
  const values = { ...(given.quick ? quick : usual), ...given };
  const names = values.parts.replace(/\battach(?!-)/, 'attach-loss,attach-waits').split(',');
  const wanted = parts.filter((part) => names.includes(part));
  if (wanted.length < names.length) throw new Error(`--parts: expected some of ${parts}`);
  const parameters = Number(values.parameters);
  if (!(parameters >= 1))
    throw new Error(`--parameters: expected a number such as 1e9, got ${values.parameters}`);
  const shape: ModelShape | undefined = Object.entries(modelShapes).find(
    ([name]) => name === values.shape,
  )?.[1];
  if (values.shape !== undefined && !shape)
    throw new Error(`--shape: expected one of ${Object.keys(modelShapes)}, got ${values.shape}`);
  const [murmur, before] = [values.murmur, values.before].map((path) => path && resolve(path));
  const small = {
    steps: values.quick ? 100 : 900,
    seed: Number(values.seed),
    isTuning: values.tuning,
    settings,
  };
  return { wanted, parameters, shape, murmur, before, small };
}

export async function bench(options: readonly string[]): Promise<object> {
  const { wanted, parameters, shape, ...given } = readOptions(options);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-large-'));
  const at = (name: string): string => join(directory, name);
  let installed = given.murmur;
  const murmur = (): string => {
    installed ??= installInto(at('installed'), packInto(at('packed')), at('npm'));
    return installed;
  };
  const attach = { linesChanged };
  const measures: Readonly<Record<(typeof parts)[number], () => Promise<object>>> = {
    full: () => measureFullTraining(murmur(), at('full'), shape ?? modelShapes['0.5b']),
    lora: async () => ({
      lora: await measureLora({
        murmur: [murmur()],
        directory: at('lora'),
        shape: shape ?? modelShapes['7b'],
      }),
    }),
    billion: async () => ({ billion: await measureRounds(at('rounds'), parameters) }),
    torch: () => benchTrainer(['--size', '124M']),
    'attach-loss': async () => ({
      attach: Object.assign(
        attach,
        await measureLoss({ ...given.small, murmur: murmur(), directory: at('loss') }),
      ),
    }),
    'attach-waits': async () => {
      const before = given.before ?? installRelease(at('before'), release);
      const setting = {
        murmur: murmur(),
        before,
        directory: at('waits'),
        shape: shape ?? modelShapes['0.5b'],
      };
      return { attach: Object.assign(attach, await measureWaits(setting)) };
    },
  };
  const figures = {};
  try {
    for (const part of wanted) {
      const measured = await measures[part]();
      console.log(measured);
      Object.assign(figures, measured);
    }
    return figures;
  } finally {
    removeTree(directory);
  }
}
