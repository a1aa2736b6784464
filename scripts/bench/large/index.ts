/** Question `large`: do models with billions of parameters train, and what do their rounds cost? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { installInto, packInto } from '../../install-package.ts';
import { measureFullTraining } from './full-training.ts';
import { measureLora } from './lora.ts';
import { type ModelShape, modelShapes } from './random-checkpoint.ts';
import { measureRounds } from './rounds.ts';
import { bench as benchTrainer } from './torch/speed.ts';

const parts = ['full', 'lora', 'billion', 'torch'] as const;

const flags = {
  parts: { type: 'string' },
  parameters: { type: 'string' },
  shape: { type: 'string' },
  murmur: { type: 'string' },
  quick: { type: 'boolean', default: false },
} as const;

const usual = { parts: parts.join(), parameters: '1e9', shape: undefined };
const quick = { parts: 'full,lora,billion', parameters: '1e7', shape: '16m' };

function readOptions(options: readonly string[]) {
  const given = parseArgs({ args: [...options], options: flags }).values;
  const values = { ...(given.quick ? quick : usual), ...given };
  const wanted = parts.filter((part) => values.parts.split(',').includes(part));
  if (wanted.length < values.parts.split(',').length) throw new Error(`--parts: expected some of ${parts}`);
  const parameters = Number(values.parameters);
  if (!(parameters >= 1))
    throw new Error(`--parameters: expected a number such as 1e9, got ${values.parameters}`);
  const shape: ModelShape | undefined = Object.entries(modelShapes).find(
    ([name]) => name === values.shape,
  )?.[1];
  if (values.shape !== undefined && !shape)
    throw new Error(`--shape: expected one of ${Object.keys(modelShapes)}, got ${values.shape}`);
  return { wanted, parameters, shape, murmur: values.murmur && resolve(values.murmur) };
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
