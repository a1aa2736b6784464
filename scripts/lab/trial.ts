/** One arm with one seed: trains its models, and scores them. */
import { join } from 'node:path';
import type { TrainRequest } from '@murmuration/run';
import { mean } from '../bench/confidential/measures.ts';
import type { Folders, Job } from './job.ts';
import { type Figures, type MeasureName, measures } from './measures.ts';
import { personalModelOf } from './personal.ts';
import { scorersOf } from './scorers.ts';
import { type Member, merged, type Team, type Trained, trainTeam } from './team.ts';

export const sides = ['together', 'personal', 'alone', 'pooled'] as const;

export interface Trial {
  readonly seed: number;
  readonly measures: readonly MeasureName[];
  /** One run of all peers, which is the default; the same with each peer's personal model; a run for each; or one peer with all data. */
  readonly side?: (typeof sides)[number];
  readonly request?: Partial<TrainRequest>;
  /** By the number of the peer. */
  readonly members?: Readonly<Record<number, Pick<Member, 'options' | 'online' | 'alone'>>>;
  readonly roundsMax?: number;
}

export interface Outcome {
  readonly figures: Figures;
  /** One for each run. */
  readonly stateRoots: readonly string[];
  readonly events: readonly string[];
}

/** Over the models of the sides `alone` and `personal`. Other figures are averaged. */
const summed = new Set(['canaries', 'extracted', 'trainingSeconds', 'scoringSeconds']);

function processorSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

export function teamsOf(job: Job, trial: Trial, scratch: string): Team[] {
  const { seed, side = 'together', roundsMax } = trial;
  const all = job.data.map((data, index): Member => ({ index, data, ...trial.members?.[index] }));
  const stray = Object.keys(trial.members ?? {}).find((index) => !(index in all));
  if (stray)
    throw new Error(`There is no peer ${stray}. Name one from 0 to ${all.length - 1}, or set peers=N.`);
  const runs = {
    together: [all],
    personal: [all],
    alone: all.map((member) => [member]),
    pooled: [[{ index: 0, data: job.data.flat() }]],
  }[side];
  return runs.map((members, at) => ({
    members,
    seed,
    roundsMax,
    adapt: job.adapt,
    request: { threads: 1, ...merged(job.request, trial.request), directory: join(scratch, `run-${at}`) },
  }));
}

async function scoresOf(job: Job, trial: Trial, trained: Trained, folders: Folders): Promise<Figures> {
  const owners = trial.side === 'pooled' ? [...job.data.keys()] : trained.peers.map(({ index }) => index);
  const { model, base } = scorersOf(trained, folders);
  const subject = { job, owners, trained, model, base, directory: folders.scratch };
  const figures = {};
  try {
    for (const name of trial.measures)
      Object.assign(figures, await (job.measures?.[name] ?? measures[name])(subject));
    return figures;
  } finally {
    await Promise.all([model.close(), base.close()]);
  }
}

function combined(runs: readonly Figures[]): Figures {
  const entries = runs.flatMap(Object.entries).filter(([, value]) => value !== undefined) as [
    string,
    number,
  ][];
  const scores = entries.filter(([name]) => name.startsWith('score.'));
  const overall = scores.map(([, value]): [string, number] => ['score', value]);
  const others = entries.filter((entry) => !scores.includes(entry));
  return Object.fromEntries(
    [...Map.groupBy([...overall, ...scores, ...others], ([name]) => name)].map(([name, all]) => {
      const values = all.map(([, value]) => value);
      return [name, summed.has(name) ? values.reduce((sum, value) => sum + value) : mean(values)];
    }),
  );
}

/** Engines free their memory only when the process ends, so a grid gives each trial its own. */
export async function runTrial(
  job: Job,
  trial: Trial,
  { scratch, cache }: Folders,
  onRound: (round: number) => void = () => undefined,
): Promise<Outcome> {
  const runs: (Pick<Trained, 'stateRoot' | 'events'> & { readonly figures: Figures })[] = [];
  for (const team of teamsOf(job, trial, scratch)) {
    let began = processorSeconds();
    const shared = await trainTeam({ ...team, onRound });
    const { rounds, bytes, peers, stateRoot, events } = shared;
    for (const peer of trial.side === 'personal' ? peers : [undefined]) {
      const trained = peer ? await personalModelOf(shared, peer, job) : shared;
      const ended = processorSeconds();
      const own = peer ? trained.peers[0].own.init : team.request;
      const figures = {
        ...(await scoresOf(job, trial, trained, { scratch: own.directory, cache })),
        rounds,
        sentMB: bytes / peers.length / 1e6,
        trainingSeconds: ended - began,
        scoringSeconds: processorSeconds() - ended,
      };
      runs.push({ figures, stateRoot, events });
      began = processorSeconds();
    }
  }
  return {
    figures: combined(runs.map(({ figures }) => figures)),
    stateRoots: runs.map(({ stateRoot }) => stateRoot),
    events: [...new Set(runs.flatMap(({ events }) => events))],
  };
}
