/** Analysis plans without training, on a network with delay. The sites reach only the founder. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { second } from '@murmuration/base';
import { peerOf } from '@murmuration/run';
import { Lan, lanPort } from '../../../test/harness/lan/lan.ts';
import { until } from '../friend.ts';
import { ask } from '../tables/setup.ts';
import type { Study } from '../tables/study.ts';
import { countIsolated, friendIn, names } from './study.ts';

/** One way. */
const delayMs = 50;
const script = join(import.meta.dirname, 'plans.py');

type Errors = Partial<Record<'coefficientError' | 'coxError' | 'kaplanMeierError', number>>;
type Figures = Errors & { readonly name: string; readonly seconds: number; readonly isolatedRows: number };

/** Returns the seconds from the first command to the last exit, and leaves `study.json`. */
async function runPlan(lan: Lan, { murmur, folder, task }: Study): Promise<number> {
  const at = (name: string): string => join(folder, name);
  const idOf = (name: string): string => peerOf(join(folder, name, 'murmuration-peer'));
  const founder = friendIn(folder, 'founder', [...lan.launcher(names.length), ...murmur]);
  const sites = names.map((name, port) => friendIn(folder, name, [...lan.launcher(port), ...murmur]));
  writeFileSync(at('sites.txt'), names.map(idOf).join('\n'));
  writeFileSync(at('founder.txt'), idOf('founder'));
  const common = ['--sites', at('sites.txt'), '--plan', at('plan.toml'), '--no-mdns'];
  const listen = `/ip4/${lan.address(names.length)}/tcp/${lanPort}`;
  const began = performance.now();
  try {
    founder.start(['train', '--observer', '--schema', at('all.csv'), '--listen', listen, ...task, ...common]);
    const link = await until(() => founder.link);
    for (const site of sites)
      site.start(['join', link, '--data', `${site.directory}.csv`, '--allow', at('founder.txt'), ...common]);
    await Promise.all([founder, ...sites].map((peer) => peer.ended()));
  } finally {
    await Promise.all([founder, ...sites].map((peer) => peer.stop()));
  }
  const seconds = (performance.now() - began) / second;
  writeFileSync(
    at('study.json'),
    await founder.run(['eval', '--all-sites', '--json', '--report', at('study.html')]),
  );
  return seconds;
}

export async function comparePlans(
  { murmur, python }: { readonly murmur: readonly string[]; readonly python: string },
  directory: string,
  isQuick: boolean,
): Promise<readonly Figures[]> {
  const tasks = ask<Record<string, string[]>>(python, script, 'write', directory);
  const lan = await Lan.create({
    ports: names.length + 1,
    delayMs,
    loss: 0,
    slow: { ports: [], bitsPerSecond: 0 },
    seed: 'plans',
  });
  const all: Figures[] = [];
  try {
    for (const [name, task] of Object.entries(tasks).slice(0, isQuick ? 1 : undefined)) {
      const folder = join(directory, name);
      const seconds = await runPlan(lan, { murmur, folder, task });
      const figures = {
        seconds,
        isolatedRows: await countIsolated(folder),
        ...ask<Errors>(python, script, 'compare', folder),
      };
      console.log(
        `${name}: ${Object.entries(figures)
          .map((figure) => figure.join(' '))
          .join(', ')}`,
      );
      all.push({ name, ...figures });
    }
  } finally {
    await lan.remove();
  }
  return all;
}
