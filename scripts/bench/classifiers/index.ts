/** Question `classifiers`: how good is a classifier that sites train together, and what does it cost? See README.md. */
import '../../own-state.ts';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { writeSyntheticData } from '../confidential/synthetic.ts';
import { keepDefault } from '../kept-results.ts';
import { listOf } from '../list-option.ts';
import { installPeft } from '../pythons.ts';
import type { Sides } from '../record.ts';
import { folderOfSource } from '../source.ts';
import { deal, findNear, type Job, jobs, shareOf, shortened } from './jobs.ts';
import type { Outcome } from './peers.ts';
import { furtherSides, mainSides, outcomeIn, type Programs, runSide } from './sides.ts';

const sides = { ...mainSides, ...furtherSides };

const flags = {
  jobs: { type: 'string', default: Object.keys(jobs).join() },
  sides: { type: 'string', default: Object.keys(sides).join() },
  model: { type: 'string' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  keep: { type: 'string' },
  tuning: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
} as const;

const quickOptions = ['--jobs', 'intents', '--sides', 'rival,private'];
const page = 'scripts/bench/classifiers/README.md';

type Outcomes = Record<string, Outcome | undefined>;

/** Leaves out a job whose data are missing. */
function drawJobs(
  names: readonly string[],
  folder: string,
  options: { readonly tuning: boolean; readonly quick: boolean; readonly model?: string },
): Record<string, Job> {
  const drawn: Record<string, Job> = {};
  for (const [name, { file, tuningFile, draw, kind, model: usual }] of Object.entries(jobs)) {
    if (!names.includes(name)) continue;
    const wanted = options.tuning ? tuningFile : file;
    const path = wanted && findNear(folder, wanted);
    if (!path) {
      const cause = wanted ? `there is no ${wanted} in or near ${folder}` : 'it has no data for tuning';
      console.error(`Cannot run ${name}: ${cause}. See ${page}.`);
      continue;
    }
    const model = (name === 'topics' && options.model) || usual;
    const job = { ...draw(path, options.tuning), kind, model: existsSync(model) ? resolve(model) : model };
    drawn[name] = options.quick ? shortened(job) : job;
  }
  return drawn;
}

/** What was not measured is null. */
const figuresOf = (outcomes: Outcomes, job: Job | undefined): object => ({
  ...Object.fromEntries(Object.entries(outcomes).map(([side, outcome]) => [side, outcome?.accuracy ?? null])),
  minutes: outcomes.together?.minutes ?? null,
  privateMinutes: outcomes.private?.minutes ?? null,
  ...(job && { model: job.model, shares: deal(job, 3).map((rows) => shareOf(job, rows)) }),
  sides: outcomes,
});

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const args = [...(options.includes('--quick') ? quickOptions : []), ...options];
  const { values, positionals } = parseArgs({ args, options: flags, allowPositionals: true });
  const [given] = positionals;
  if (given ? !existsSync(given) : !values.quick)
    throw new Error(`The data are missing. Pass their folder: see ${page}.`);
  const wantedJobs = listOf('jobs', values.jobs, Object.keys(jobs));
  const wantedSides = listOf('sides', values.sides, Object.keys(sides));
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-classifiers-'));
  const at = (name: string): string => join(scratch, name);
  let { murmur, python } = values;
  const programs: Programs = {
    murmur() {
      murmur ??= installInto(at('installed'), packInto(at('packed')), at('npm'));
      return resolve(murmur);
    },
    python() {
      python ??= installPeft(at('python'), 'scikit-learn', 'pillow');
      return python;
    },
  };
  try {
    if (!given) writeSyntheticData(scratch);
    const drawn = drawJobs(wantedJobs, given ?? scratch, values);
    const keep = resolve(values.keep ?? (values.quick ? scratch : keepDefault));
    const report: Record<string, object> = {};
    for (const name of Object.keys(jobs)) {
      const job = drawn[name];
      const root = folderOfSource(keep, 'classifiers', [values.murmur, job]);
      const outcomes: Outcomes = {};
      for (const [sideName, side] of Object.entries(name === 'intents' ? sides : mainSides)) {
        const [key, directory] = [`${name}/${sideName}`, join(root, sideName)];
        if (!job || !wantedSides.includes(sideName)) {
          outcomes[sideName] = recorded.carriedOver(key) ?? outcomeIn(directory);
          continue;
        }
        console.log(`${name}, ${sideName}: ${job.train.length} rows, in ${directory}`);
        outcomes[sideName] = await recorded.once(key, () => runSide(job, side, directory, programs));
        console.log(`  ${JSON.stringify(outcomes[sideName])}`);
      }
      report[name] = figuresOf(outcomes, job);
    }
    return report;
  } finally {
    removeTree(scratch);
  }
}
