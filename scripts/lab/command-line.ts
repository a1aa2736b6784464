import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { keepDefault } from '../bench/kept-results.ts';
import { armsOf, countOf, oneOf } from './arms.ts';
import type { Experiment } from './experiment.ts';
import { jobs } from './jobs.ts';
import { type MeasureName, measures } from './measures.ts';

const options = {
  set: { type: 'string', multiple: true },
  arm: { type: 'string', multiple: true },
  with: { type: 'string', multiple: true },
  test: { type: 'string', multiple: true },
  seeds: { type: 'string', default: '3' },
  model: { type: 'string' },
  measures: { type: 'string', default: 'task,kept,canaries,membership' },
  keep: { type: 'string', default: keepDefault },
  reporting: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
  stored: { type: 'boolean', default: false },
  json: { type: 'boolean', default: false },
} as const;

export const usage = `usage: npm run lab -- JOB PATH… [OPTION…]
jobs: ${Object.keys(jobs).join(', ')}

  --set KEY=A,B             an arm for each value; several --set multiply
  --arm 'NAME: KEY=A KEY=B' one more arm; also --arm alone, pooled or personal
  --with 'KEY=VALUE …'      applies to the baseline and to all arms
  --seeds N                 seeds 1 to N (default: ${options.seeds.default})
  --model NAME              a folder, or a model on the Hugging Face Hub
  --test PATH               for files: test data, once or for each peer
  --measures LIST           default: ${options.measures.default}
  --reporting               the benchmark's data instead of the tuning data
  --quick                   a few records, to see that it works
  --keep FOLDER             where finished trials are stored
  --stored                  print the stored trials, and train nothing
  --json                    print JSON, with every trial (use npm run -s)

See scripts/lab/README.md.`;

export function experimentOf(args: readonly string[]): Experiment & { readonly isJson: boolean } {
  const {
    values,
    positionals: [name = '', ...paths],
  } = parseArgs({ args: [...args], options, allowPositionals: true });
  const job = oneOf('job', name, Object.keys(jobs));
  const absent =
    paths.length === 0 ? 'PATH' : [...paths, ...(values.test ?? [])].find((path) => !existsSync(path));
  if (absent !== undefined)
    throw new Error(
      `${absent} is missing. Pass the folder of the task data, or for "files" a path for each peer.`,
    );
  const known = Object.keys(measures) as MeasureName[];
  const wanted = values.measures.split(',').map((each) => oneOf('measure', each, known));
  const { model } = values;
  return {
    job,
    source: {
      paths: paths.map((path) => resolve(path)),
      test: values.test?.map((path) => resolve(path)),
      model: model && existsSync(model) ? resolve(model) : model,
      isTuning: !values.reporting,
      isQuick: values.quick,
    },
    arms: armsOf(values),
    seeds: Array.from({ length: countOf('--seeds', values.seeds) }, (_, at) => at + 1),
    measures: known.filter((each) => wanted.includes(each)),
    keep: resolve(values.keep),
    trains: !values.stored,
    isJson: values.json,
  };
}
