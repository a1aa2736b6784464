/** Question `confidential`: does the model learn from data that it cannot recite? See README.md. */
import '../../own-state.ts';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { downloadModel } from '@murmuration/hub';
import { installInto, packInto } from '../../install-package.ts';
import { installPeft } from '../friends/peft.ts';
import { model } from '../throughput/version.ts';
import { figuresOf } from './figures.ts';
import { jobs } from './jobs.ts';
import { type Measure, measures } from './measures.ts';
import { type Result, resultOf, runSide, type Setting, sidesOf } from './sides.ts';

const flags = {
  jobs: { type: 'string', default: 'skill,language,private' },
  sides: { type: 'string', default: 'base,alone,together,pooled,control' },
  measures: { type: 'string' },
  model: { type: 'string', default: model },
  rate: { type: 'string' },
  epochs: { type: 'string' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  keep: { type: 'string' },
  tuning: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
} as const;

const sideNames = [...flags.sides.default.split(','), 'alone-0', 'alone-1', 'alone-2'];
const quick = {
  settings: ['--min-peers', '3', '--rounds', '2', '--steps', '1', '--batch', '4', '--accumulate', '1'],
  epochs: 0.1,
} as const;

function listOf(flag: string, text: string, known: readonly string[]): string[] {
  const names = text === 'none' ? [] : text.split(',');
  if (names.every((name) => known.includes(name))) return names;
  throw new Error(`--${flag}: expected some of ${known}, or none, got ${text}`);
}

function positive(flag: string, text: string): number {
  if (Number(text) > 0) return Number(text);
  throw new Error(`--${flag}: expected a positive number, got ${text}`);
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values, positionals } = parseArgs({ args: [...options], options: flags, allowPositionals: true });
  const [folder, ...settings] = positionals;
  if (!folder || !existsSync(folder))
    throw new Error(
      'The data are missing. Pass the folder with Banking77 and NusaWrites: see scripts/bench/confidential/README.md.',
    );
  const wantedJobs = listOf('jobs', values.jobs, Object.keys(jobs));
  const wantedSides = listOf('sides', values.sides, sideNames);
  const measured = values.measures
    ? (listOf('measures', values.measures, Object.keys(measures)) as Measure[])
    : undefined;
  const peft = {
    ...(values.quick && { epochs: quick.epochs }),
    ...(values.epochs && { epochs: positive('epochs', values.epochs) }),
    ...(values.rate && { rate: positive('rate', values.rate) }),
  };
  const isLocal = existsSync(values.model);
  if (!isLocal) await downloadModel({ repository: values.model, revision: 'main' });
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-confidential-'));
  const at = (name: string): string => join(scratch, name);
  const variant = `${basename(values.model)}${values.tuning ? '-tuning' : ''}${values.quick ? '-quick' : ''}`;
  const setting: Setting = {
    model: isLocal ? resolve(values.model) : values.model,
    root: resolve(values.keep ?? scratch, variant),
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
    for (const [name, draw] of Object.entries(jobs)) {
      const job = draw({ folder, isTuning: values.tuning, isQuick: values.quick });
      const isWanted = wantedJobs.includes(name);
      const sides = Object.entries(sidesOf(name, { ...job, peft: { ...job.peft, ...peft } }, setting));
      for (const [sideName, side] of sides) {
        if (!isWanted || !wantedSides.some((wanted) => sideName.startsWith(wanted))) continue;
        console.log(`${name}, ${sideName}: ${side.job.peers.flat().length} records, in ${side.directory}`);
        await runSide(side, setting, measured);
      }
      results[name] = Object.fromEntries(sides.map(([sideName, side]) => [sideName, resultOf(side)]));
      const figures = figuresOf(job, results[name], name === 'private' ? results.skill?.together : undefined);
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
