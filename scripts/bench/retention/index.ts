/** Question `retention`: does what a peer taught outlive its visit? See README.md. */
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { jobs as confidential } from '../confidential/jobs.ts';
import { keepDefault } from '../kept-results.ts';
import type { Sides } from '../record.ts';
import { folderOfSource } from '../source.ts';
import { carriedOverEvenings, evenings } from './evenings.ts';
import { jobs } from './jobs.ts';
import { type Side, sideOf, type Visit } from './side.ts';

const flags = {
  jobs: { type: 'string', default: [...Object.keys(jobs), 'evenings'].join() },
  replay: { type: 'string', default: 'on,off' },
  visitors: { type: 'string', default: '4' },
  model: { type: 'string', default: 'HuggingFaceTB/SmolLM2-135M-Instruct' },
  tuning: { type: 'boolean', default: false },
  murmur: { type: 'string' },
  keep: { type: 'string' },
  quick: { type: 'boolean', default: false },
} as const;

const quick = { options: ['--jobs', 'languages', '--visitors', '2'], roundsMax: 3 } as const;

const meanOf = (visits: readonly Visit[], value: (visit: Visit) => number): number =>
  visits.reduce((sum, visit) => sum + value(visit), 0) / visits.length;

/** Nobody trains after the last visitor, so it does not count. */
const retained = ({ visits }: Side): number =>
  100 *
  meanOf(visits.slice(0, -1), ({ arrived, left, last }) =>
    left > arrived ? (last - arrived) / (left - arrived) : 0,
  );

/** Of the visitors that came after a scored one, against the same visitor without replay. */
function costsOf(on: Side, off: Side): { readonly newcomerPercent: number; readonly stepRatio: number } {
  const later = (side: Side, key: keyof Visit): number => meanOf(side.visits.slice(1), (visit) => visit[key]);
  const gain = (side: Side): number => later(side, 'left') - later(off, 'arrived');
  return {
    newcomerPercent: (100 * gain(on)) / gain(off),
    stepRatio: later(on, 'secondsPerRound') / later(off, 'secondsPerRound'),
  };
}

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const args = [...(options.includes('--quick') ? quick.options : []), ...options];
  const { values, positionals } = parseArgs({ args, options: flags, allowPositionals: true });
  const { model, visitors, tuning } = values;
  if (!(Number.isInteger(Number(visitors)) && Number(visitors) >= 2))
    throw new Error(`--visitors: expected 2 or more, got ${visitors}`);
  const keep = resolve(
    folderOfSource(values.keep ?? keepDefault, 'retention', [
      model,
      visitors,
      tuning,
      values.murmur,
      values.quick,
      positionals,
    ]),
  );
  // A quick form that reused its trainings would check nothing.
  if (values.quick) removeTree(keep);
  function tasks(): string {
    if (positionals[0] && existsSync(positionals[0])) return positionals[0];
    throw new Error(
      'The data are missing. Pass the folder with Banking77 and NusaWrites: see scripts/bench/confidential/README.md.',
    );
  }
  let installed = values.murmur;
  function murmur(): string {
    installed ??= installInto(join(keep, 'installed'), packInto(join(keep, 'packed')), join(keep, 'npm'));
    return resolve(installed);
  }
  const figures: Record<string, object | undefined> = {};
  const ratios: number[] = [];
  const names = values.jobs.split(',');
  const unknown = names.find((name) => !flags.jobs.default.split(',').includes(name));
  if (unknown !== undefined)
    throw new Error(`--jobs: expected some of ${flags.jobs.default}, got ${unknown}`);
  for (const [name, write] of Object.entries(jobs)) {
    const directory = join(keep, name);
    let job: Awaited<ReturnType<typeof write>> | undefined;
    async function play(replay: 'on' | 'off'): Promise<Side> {
      console.log(name);
      mkdirSync(directory, { recursive: true });
      job ??= await write({ directory, model, peers: Number(visitors) + 1, isTuning: tuning, tasks });
      const limited = values.quick ? { ...job, roundsMax: quick.roundsMax } : job;
      return sideOf(limited, murmur, replay, join(directory, replay));
    }
    const side = (replay: 'on' | 'off'): Promise<Side> | Side | undefined =>
      names.includes(name) && values.replay.includes(replay)
        ? recorded.once(`${name}/${replay}`, () => play(replay))
        : recorded.carriedOver<Side>(`${name}/${replay}`);
    const [on, off] = [await side('on'), await side('off')];
    if (!on && !off) continue;
    const costs = on && off && costsOf(on, off);
    const stepRatio = recorded.shareProcessor(`${name}/on`, `${name}/off`) ? costs?.stepRatio : undefined;
    if (stepRatio !== undefined) ratios.push(stepRatio);
    figures[name] = {
      retainedPercent: on && retained(on),
      withoutPercent: off && retained(off),
      ...costs,
      stepRatio,
      on,
      off,
    };
  }
  if (names.includes('evenings')) {
    const job = confidential.skill({ folder: tasks(), isTuning: tuning, isQuick: values.quick });
    const directory = join(keep, 'evenings');
    figures.evenings = await evenings(job, { model, murmur, directory, settings: [] }, recorded);
  } else figures.evenings = carriedOverEvenings(recorded);
  return { ...figures, stepRatio: ratios.length > 0 ? Math.max(...ratios) : undefined };
}
