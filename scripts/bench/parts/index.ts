/** Question `parts`: does a trunk with a part for each language beat the dense model that one peer can hold? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { keepDefault } from '../kept-results.ts';
import { measureKeeperTraffic } from './keepers.ts';
import { measureLearning } from './learning.ts';
import { compareWithLora } from './open-model.ts';
import { measurePeers } from './peers.ts';

const studies = ['learning', 'peers', 'lora'] as const;

const flags = {
  study: { type: 'string', default: studies.join() },
  keep: { type: 'string', default: keepDefault },
  quick: { type: 'boolean', default: false },
  murmur: { type: 'string' },
} as const;

const workers = 2;
const manyParts = 60;

export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({ args: [...options], options: flags });
  const wanted = studies.filter((study) => values.study.split(',').includes(study));
  if (wanted.length < values.study.split(',').length) throw new Error(`--study: expected some of ${studies}`);
  const size = values.quick ? 'quick' : 'full';
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-parts-'));
  const at = (name: string): string => join(directory, name);
  let installed = values.murmur && resolve(values.murmur);
  const murmur = (): string => {
    installed ??= installInto(at('installed'), packInto(at('packed')), at('npm'));
    return installed;
  };

  async function withPeers(): Promise<object> {
    const { sentBytes, ...peers } = await measurePeers(murmur(), at('peers'), size);
    const keeperBytes = await measureKeeperTraffic(values.quick ? 3 : manyParts, at('keepers'));
    const percentOf = (bytes: number): number => 100 * (bytes / sentBytes.dense - 1);
    return {
      ...peers,
      sentBytes: { ...sentBytes, keeperOf60: keeperBytes },
      trafficPercent: percentOf(sentBytes.part),
      traffic60Percent: percentOf(sentBytes.part + keeperBytes),
    };
  }

  try {
    const figures = {
      ...(wanted.includes('learning') && (await measureLearning({ ...values, workers }))),
      ...(wanted.includes('peers') && (await withPeers())),
      ...(wanted.includes('lora') && {
        lora: await compareWithLora(murmur(), at('lora'), size),
      }),
    };
    console.log(figures);
    return figures;
  } finally {
    removeTree(directory);
  }
}
