/** Fine-tuning, with and without differential privacy. Times are per example. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { LogRound } from '@murmuration/run';
import { until } from '../friends/friend.ts';
import { eventsIn, jsonOf } from '../friends/json-output.ts';
import { general } from '../knowledge/questions.ts';
import { ask, askBase } from '../knowledge/replies.ts';
import { score } from '../knowledge/score.ts';
import type { Data } from './exchanges.ts';
import { startStopwatch, type Times } from './processor-time.ts';
import { firstCertified, model, oneThread, type Plan, type Version, withPeers } from './version.ts';

export interface PlainJob extends Times {
  /** In certified rounds, of all peers. */
  readonly examples: number;
  readonly rounds: number;
  readonly firstRoundSeconds: number;
  readonly heldOutLoss: number;
  /** Of the base model's score on the general prompts of `knowledge`. Absent with `--quick`. */
  readonly keptPercent?: number;
  /** Mean of the peers. */
  readonly uploadMB: number;
  readonly peakGB: number;
}

interface WarmSteps extends Times {
  readonly adapters: Plan['train'];
  readonly steps: number;
  /** Expected examples of a step. */
  readonly lot: number;
}

export interface PrivateSteps {
  readonly all: Times & { readonly steps: number; readonly peakGB: number };
  /** The second half. */
  readonly warm: WarmSteps;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Rounds in which all plans train on the same number of examples, as near to `examples` as possible. */
export function equalRounds(plans: readonly Omit<Plan, 'train'>[], examples: number): number[] {
  const sizes = plans.map(({ batch, accumulate, steps }) => batch * accumulate * steps);
  let common = 1;
  while (sizes.some((size) => common % size > 0)) common++;
  return sizes.map((size) => (Math.max(1, Math.round(examples / common)) * common) / size);
}

async function keptBy(directory: string): Promise<number> {
  const [replies, base] = [await ask({ directory }, general), await askBase(model, general)];
  return score([], replies, base, `${directory}-general`).keptPercent;
}

/** From the first command until all peers have exited. */
export function plainJob(
  version: Version,
  { files, heldOut }: Data,
  rounds: number,
  isQuick: boolean,
): Promise<PlainJob> {
  const stopwatch = startStopwatch();
  return withPeers(version, files, ['--rounds', `${rounds}`], async ({ founder, peers, plan, peakGB }) => {
    await firstCertified(peers);
    const firstRoundSeconds = stopwatch().wallSeconds;
    await Promise.all(peers.map((peer) => peer.ended()));
    const { processorSeconds, wallSeconds } = stopwatch();
    const log = await jsonOf<LogRound>(founder, 'log', '--from', '1');
    const steps = sum(log.flatMap(({ contributions }) => contributions.map(({ steps }) => steps)));
    const examples = steps * plan.batch * plan.accumulate;
    const [result] = await jsonOf<{ loss: number }>(
      founder,
      'eval',
      '--data',
      heldOut,
      '--all',
      ...oneThread,
    );
    const sent = peers.map(({ output }) => Number(eventsIn(output, 'status').at(-1)?.status.traffic.sent));
    return {
      processorSeconds: processorSeconds / examples,
      wallSeconds: wallSeconds / examples,
      examples,
      rounds: log.length,
      firstRoundSeconds,
      heldOutLoss: Number(result?.loss),
      ...(!isQuick && { keptPercent: await keptBy(join(founder.directory, 'murmuration-peer')) }),
      uploadMB: sum(sent) / sent.length / 1e6,
      peakGB: peakGB(),
    };
  });
}

/** One peer with all `files`, from the loaded model until it has contributed `stepsMin` steps. */
export const privateSteps = (
  version: Version,
  { files, examples }: Data,
  stepsMin: number,
  options: readonly string[],
): Promise<PrivateSteps> =>
  withPeers(
    version,
    files.slice(0, 1),
    ['--privacy', 'epsilon=8', ...options, ...files.slice(1).flatMap((file) => ['--data', file])],
    async ({ founder, plan, peakGB }) => {
      await until(() => eventsIn(founder.outputSoFar, 'opened').find(({ isReading }) => !isReading));
      const contributed = (wanted: number): Promise<number> =>
        until(() => {
          const done = sum(eventsIn(founder.outputSoFar, 'contributed').map(({ steps }) => steps));
          return done >= wanted ? done : undefined;
        });
      const stopwatch = startStopwatch();
      const warmUp = await contributed(Math.floor(stepsMin / 2));
      const warmStopwatch = startStopwatch();
      const steps = await contributed(stepsMin);
      const lot = Math.min(files.length * examples, plan.batch * plan.accumulate);
      const warm = {
        ...warmStopwatch((steps - warmUp) * lot),
        steps: steps - warmUp,
        lot,
        adapters: plan.train,
      };
      return { all: { ...stopwatch(steps * lot), steps, peakGB: peakGB() }, warm };
    },
  );

/** The same steps by Opacus and PEFT. */
export const opacusSteps = (python: string, { samples }: Data, ours: WarmSteps): Times =>
  JSON.parse(
    execFileSync(python, [fileURLToPath(new URL('with_opacus.py', import.meta.url))], {
      input: JSON.stringify({ ...ours, model, samples }),
      env: { ...process.env, HF_HUB_OFFLINE: '1', HF_HUB_DISABLE_PROGRESS_BARS: '1', OMP_NUM_THREADS: '1' },
      encoding: 'utf8',
    }),
  );
