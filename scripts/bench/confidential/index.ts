/** Question `confidential`: does the model learn from data that it cannot recite? See README.md. */
import '../../own-state.ts';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { downloadModel } from '@murmuration/models/hub';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { quickSettings } from '../facts/job.ts';
import { model } from '../fine-tuning.ts';
import { listOf } from '../list-option.ts';
import { installPeft } from '../pythons.ts';
import type { Sides } from '../record.ts';
import { folderOfSource } from '../source.ts';
import { figuresOf } from './figures.ts';
import { jobs } from './jobs.ts';
import { type Measure, measures } from './measures.ts';
import { type Result, resultOf, runSide, type Setting, sidesOf } from './sides.ts';
import { writeSyntheticData } from './synthetic.ts';

const flags = {
  jobs: { type: 'string', default: 'skill,language,alike,snips,private,privateAlike' },
  sides: { type: 'string', default: 'base,alone,together,personal,pooled,replaying,control' },
  skip: { type: 'string', default: 'none' },
  measures: { type: 'string' },
  model: { type: 'string', default: model },
  rate: { type: 'string' },
  epochs: { type: 'string' },
  rows: { type: 'string' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  keep: { type: 'string' },
  tuning: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
} as const;

const sideNames = [
  ...flags.sides.default.split(','),
  ...[0, 1, 2].flatMap((peer) => [`alone-${peer}`, `personal-${peer}`]),
];
const quick = {
  options: ['--jobs', 'skill', '--sides', 'together,pooled', '--measures', 'task'],
  settings: quickSettings,
  epochs: 0.1,
} as const;

function positive(flag: string, text: string): number {
  if (Number(text) > 0) return Number(text);
  throw new Error(`--${flag}: expected a positive number, got ${text}`);
}

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const args = [...(options.includes('--quick') ? quick.options : []), ...options];
  const { values, positionals } = parseArgs({ args, options: flags, allowPositionals: true });
  const [given, ...settings] = positionals;
  if (given ? !existsSync(given) : !values.quick)
    throw new Error(
      'The data are missing. Pass the folder with Banking77, NusaWrites and Snips: see scripts/bench/confidential/README.md.',
    );
  const wantedJobs = listOf('jobs', values.jobs, Object.keys(jobs));
  const wantedSides = listOf('sides', values.sides, sideNames);
  const skipped = listOf(
    'skip',
    values.skip,
    Object.keys(jobs).flatMap((job) => sideNames.map((side) => `${job}/${side}`)),
  );
  const measured = values.measures
    ? (listOf('measures', values.measures, Object.keys(measures)) as Measure[])
    : undefined;
  const peft = {
    ...(values.quick && { epochs: quick.epochs }),
    ...(values.epochs && { epochs: positive('epochs', values.epochs) }),
    ...(values.rate && { rate: positive('rate', values.rate) }),
  };
  const rows = values.rows === undefined ? undefined : positive('rows', values.rows);
  const isLocal = existsSync(values.model);
  if (!isLocal) await downloadModel({ repository: values.model, revision: 'main' });
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-confidential-'));
  const at = (name: string): string => join(scratch, name);
  const folder = given ?? scratch;
  if (!given) writeSyntheticData(folder);
  const drawn = Object.entries(jobs).map(
    ([name, draw]) => [name, draw({ folder, isTuning: values.tuning, isQuick: values.quick, rows })] as const,
  );
  const variant = `${basename(values.model)}${values.tuning ? '-tuning' : ''}${values.quick ? '-quick' : ''}`;
  const setting: Setting = {
    model: isLocal ? resolve(values.model) : values.model,
    root: resolve(folderOfSource(values.keep ?? scratch, 'confidential', [values.murmur, drawn]), variant),
    settings: [...(values.quick ? quick.settings : []), ...settings],
    murmur() {
      values.murmur ??= installInto(at('installed'), packInto(at('packed')), at('npm'));
      return resolve(values.murmur);
    },
    python() {
      values.python ??= installPeft(at('python'));
      return values.python;
    },
  };
  try {
    const results: Record<string, Record<string, Result | null>> = {};
    const report: Record<string, object> = {};
    for (const [name, job] of drawn) {
      const isWanted = wantedJobs.includes(name);
      const sides = Object.entries(sidesOf(name, { ...job, peft: { ...job.peft, ...peft } }, setting));
      results[name] = {};
      for (const [sideName, side] of sides) {
        const key = `${name}/${sideName}`;
        const isSelected = isWanted && wantedSides.some((wanted) => sideName.startsWith(wanted));
        if (!isSelected || skipped.some((start) => key.startsWith(start))) {
          results[name][sideName] = recorded.carriedOver(key) ?? resultOf(side);
          continue;
        }
        results[name][sideName] = await recorded.once(key, async () => {
          console.log(`${name}, ${sideName}: ${side.job.peers.flat().length} records, in ${side.directory}`);
          await runSide(side, setting, measured);
          return resultOf(side);
        });
      }
      const figures = figuresOf(job, results[name], name === 'private' ? results.skill?.together : undefined);
      if (!recorded.shareProcessor(`${name}/together`, `${name}/pooled`)) figures.timeRatio = null;
      if (isWanted) console.log(`${name}: ${JSON.stringify(figures)}`);
      report[name] = { ...figures, sides: results[name] };
    }
    return {
      ...report,
      controlExtracted: results.skill?.control?.extraction?.extracted ?? null,
      model: values.model,
    };
  } finally {
    removeTree(scratch);
  }
}
