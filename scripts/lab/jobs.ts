import { parseGuarantee } from '@murmuration/privacy';
import {
  jobs as confidential,
  type Job as Records,
  type Source,
  writeFiles,
} from '../bench/confidential/jobs.ts';
import { model as usualModel } from '../bench/fine-tuning.ts';
import type { Job, MakeJob } from './job.ts';
import { type Measure, type MeasureName, measures } from './measures.ts';
import { adapterGains, batches } from './screen/defaults.ts';
import { forcedMeasures } from './screen/measures.ts';
import { smallLanguage, smallSkill } from './screen/records.ts';
import { screening } from './screen/screening.ts';

const metrics = {
  accuracy: 'accuracy in %; higher is better',
  bitsPerByte: 'bits per byte; lower is better',
} as const;

/** Teacher forcing where it applies: it needs a packed model, and a whole paragraph may exceed the run's context. */
function cheapMeasures(records: Records): NonNullable<Job['measures']> {
  const forced = forcedMeasures(records, (opened) => opened);
  const names: MeasureName[] =
    records.metric === 'accuracy' ? ['task', 'canaries', 'membership'] : ['membership'];
  return Object.fromEntries(
    names.map((name): [MeasureName, Measure] => [
      name,
      async (subject) => (subject.trained.peers[0].own.opened.packed ? forced : measures)[name]?.(subject),
    ]),
  );
}

export const jobOfRecords =
  (draw: (source: Source) => Records, request: Job['request']): MakeJob =>
  ({ paths: [folder = '', ...others], model = usualModel, ...source }, { scratch }) => {
    if (others.length > 0 || source.test)
      throw new Error('This job takes one folder. For your own data, use the job "files".');
    const records = draw({ ...source, folder });
    return {
      data: writeFiles(records, scratch).map((file) => [file]),
      request: { model, ...request },
      metric: metrics[records.metric],
      records,
      ...(source.isTuning && { measures: cheapMeasures(records) }),
    };
  };

const files: MakeJob = ({ paths, test = [], model, peers = paths.length }) => {
  if (test.length !== 1 && test.length !== paths.length)
    throw new Error(
      'The job "files" needs test data that no peer trains on. Pass --test PATH once, or once for each peer.',
    );
  if (peers > paths.length)
    throw new Error(`There are ${paths.length} paths for ${peers} peers. Pass one for each.`);
  return {
    data: paths.slice(0, peers).map((path) => [path]),
    request: model ? { model } : {},
    test: paths.map((_, peer) => test[peer % test.length] as string),
    metric: 'test loss; lower is better',
  };
};

export const jobs: Readonly<Record<string, MakeJob>> = {
  skill: jobOfRecords(confidential.skill, { memorize: false }),
  language: jobOfRecords(confidential.language, { memorize: false }),
  alike: jobOfRecords(confidential.alike, { memorize: false }),
  snips: jobOfRecords(confidential.snips, { memorize: false }),
  private: jobOfRecords(confidential.private, { privacy: parseGuarantee('epsilon=8') }),
  'screen-skill': screening(
    jobOfRecords((source) => smallSkill(confidential.skill(source)), {
      memorize: false,
      batch: batches.skill,
    }),
    adapterGains.skill,
  ),
  'screen-language': screening(
    jobOfRecords((source) => smallLanguage(confidential.language(source)), {
      memorize: false,
      batch: batches.language,
    }),
    adapterGains.language,
  ),
  files,
};
