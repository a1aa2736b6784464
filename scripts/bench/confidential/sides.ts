/** The sides of a job. Each has a directory, whose `result.json` exists once it is trained, and grows with each measure. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '@murmuration/system';
import { controlOf, type Job } from './jobs.ts';
import { type Measure, measures, type Scores } from './measures.ts';
import { openScorer, type Place } from './scorer.ts';
import { mergedModel, storeOf, type Training, trainPeers, trainPersonal, trainPooled } from './training.ts';

export interface Setting {
  readonly model: string;
  /** Of all jobs. */
  readonly root: string;
  /** For `murmur train`. */
  readonly settings: readonly string[];
  murmur(): string;
  python(): string;
}

export type Result = Partial<Training> & Scores;

export interface Side {
  readonly job: Job;
  readonly directory: string;
  readonly measured: readonly Measure[];
  /** Both are absent for the base model. */
  readonly place?: Place;
  train?(): Training | Promise<Training>;
}

export function sidesOf(name: string, job: Job, setting: Setting): Record<string, Side> {
  const { model, root, settings } = setting;
  const at = (...words: readonly unknown[]): string => join(root, name, encodeURIComponent(words.join('_')));
  function ofPeers(side: string, own: Job, measured: readonly Measure[]): Record<string, Side> {
    const directory = at(side, ...settings);
    const train = (): Promise<Training> =>
      trainPeers(own, model, { murmur: setting.murmur(), directory, settings });
    return {
      [side]: { job: own, directory, measured, place: { directory: join(directory, storeOf(0)) }, train },
    };
  }
  function ofPeft(side: string, replays: boolean): Record<string, Side> {
    const directory = at(side, job.peft.rate, job.peft.epochs);
    const train = (): Training => trainPooled(job, model, setting.python(), directory, replays);
    const place = { model: join(directory, mergedModel) };
    return { [side]: { job, directory, measured: ['task', 'general'], place, train } };
  }
  const personal = job.peers.map((own, peer): Record<string, Side> => {
    const store = join(at('together', ...settings), storeOf(peer));
    const group = job.groups[peer] as string;
    return {
      [`personal-${peer}`]: {
        job: { ...job, peers: [own], test: { [group]: job.test[group] ?? [] } },
        directory: at(`personal-${peer}`, ...settings),
        measured: ['task', 'general', 'canaries'],
        place: { directory: store, personal: true },
        train: () => trainPersonal(setting.murmur(), store),
      },
    };
  });
  const alone = job.peers.map((own, peer) =>
    ofPeers(`alone-${peer}`, { ...job, peers: [own], choice: ['--no-memorize'] }, ['task']),
  );
  return {
    base: { job, directory: at('base'), measured: ['task', 'canaries'] },
    ...Object.assign({}, ...alone),
    ...ofPeers('together', job, ['task', 'general', 'canaries', 'membership']),
    ...Object.assign({}, ...personal),
    ...ofPeft('pooled', false),
    ...ofPeft('replaying', true),
    ...(name === 'skill' && ofPeers('control', controlOf(job), ['canaries', 'membership'])),
  };
}

const fileOf = ({ directory }: Side): string => join(directory, 'result.json');

export const resultOf = (side: Side): Result | null =>
  existsSync(fileOf(side)) ? JSON.parse(readFileSync(fileOf(side), 'utf8')) : null;

function addTo(side: Side, figures: Result): void {
  const draft = `${fileOf(side)}.${process.pid}`;
  writeFileSync(draft, JSON.stringify({ ...resultOf(side), ...figures }));
  renameSync(draft, fileOf(side));
}

/** An unfinished training starts anew. */
export async function runSide(
  side: Side,
  { model, root }: Setting,
  measured: readonly Measure[] = side.measured,
): Promise<void> {
  const { job, directory, place } = side;
  if (!resultOf(side)) {
    removeTree(directory);
    mkdirSync(directory, { recursive: true });
    addTo(side, (await side.train?.()) ?? {});
  }
  const base = openScorer({ model }, join(root, 'base-replies.jsonl'));
  const own = place && openScorer(place, join(directory, 'replies.jsonl'));
  try {
    for (const name of measured) {
      const before = process.cpuUsage();
      const scores = await measures[name]({ job, model: own ?? base, base, directory });
      const { user, system } = process.cpuUsage(before);
      console.log(
        `  ${name}, scored in ${((user + system) / 1e6).toFixed(0)} processor s: ${JSON.stringify(scores)}`,
      );
      addTo(side, scores);
    }
  } finally {
    await Promise.all([base.close(), own?.close()]);
  }
  if (!place && resultOf(side)?.extraction?.extracted)
    throw new Error('The base model gives a secret, so it can be guessed. Change the seed in canaries.ts.');
}
