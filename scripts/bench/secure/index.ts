/** Question `secure`: do masked sums give the results of pooling the sites' data? See README.md. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { whyNoFirewall } from '../../../test/harness/firewall/firewall.ts';
import { installStatsmodels } from '../pythons.ts';
import { ask, flags, rivals, setUp } from '../tables/setup.ts';
import { quickSettings } from './firewalled-sites.ts';
import { compareLayouts } from './layouts.ts';
import { comparePlans } from './plans.ts';
import { simulatedSitesMax } from './simulated-sites.ts';
import { countIsolated, runStudy } from './study.ts';
import { compareTraining } from './training.ts';

interface Errors {
  readonly coefficientError: number;
  /** Absent for a numeric label. */
  readonly aucError?: number;
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: { ...flags, quick: { type: 'boolean', default: false } },
  });
  const { quick } = values;
  const obstacle = whyNoFirewall();
  if (obstacle) throw new Error(`This benchmark ${obstacle}`);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-secure-'));
  try {
    const { murmur, python } = setUp(directory, values);
    const folders = resolve(values.keep ?? directory);
    const tasks = ask<Record<string, string[]>>(
      python,
      rivals,
      'write',
      values.tables ?? (quick ? 'diabetes' : 'flchain,diabetes'),
      folders,
    );
    const tables = [];
    for (const [name, task] of Object.entries(tasks)) {
      const folder = join(folders, name);
      const figures = {
        ...(await runStudy({ murmur, folder, task: quick ? [...task, ...quickSettings] : task })),
        isolatedRows: await countIsolated(folder),
        ...ask<Errors>(python, join(import.meta.dirname, 'pooled.py'), folder),
      };
      tables.push({ name, ...figures });
      console.log(
        `${name}: ${Object.entries(figures)
          .map((figure) => figure.join(' '))
          .join(', ')}`,
      );
    }
    const plans = await comparePlans({ murmur, python }, join(folders, 'plans'), quick);
    const tools = { murmur, python: values.python ?? installStatsmodels(join(directory, 'torch')) };
    const table = await compareTraining('table', tools, folders, quick);
    const images = quick ? undefined : await compareTraining('images', tools, folders, quick);
    const trainings = images ? [table, images] : [table];
    return {
      equalRoots: [...tables, ...trainings].every(({ equalRoots }) => equalRoots),
      coefficientError: Math.max(
        ...[...tables, ...plans].flatMap(({ coefficientError }) => coefficientError ?? []),
      ),
      coxError: Math.max(...plans.flatMap(({ coxError }) => coxError ?? [])),
      kaplanMeierError: Math.max(...plans.flatMap(({ kaplanMeierError }) => kaplanMeierError ?? [])),
      isolatedRows: [...tables, ...plans].reduce((sum, { isolatedRows }) => sum + isolatedRows, 0),
      delayedSeconds: Math.max(...plans.map(({ seconds }) => seconds)),
      aucError: Math.max(...tables.flatMap(({ aucError }) => aucError ?? [])),
      tableGap: table.pooled - table.masked,
      imagesGap: images && images.pooled - images.masked,
      timeRatio: Math.max(...trainings.map(({ timeRatio }) => timeRatio)),
      sitesMax: simulatedSitesMax(quick),
      ...(await compareLayouts({ python }, folders, quick)),
      tables,
      plans,
      table,
      images,
    };
  } finally {
    removeTree(directory);
  }
}
