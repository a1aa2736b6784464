/** Trains a side's model in its directory, on one thread a process. */
import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { generalExchanges } from '../../../packages/recipe/src/study/general-exchanges.ts';
import { outsideEnvironment } from '../../install-package.ts';
import { oneThread, type Version } from '../fine-tuning.ts';
import { Friend, onLoopback, stopOnInterrupt } from '../friend.ts';
import { eventsIn, lineOf } from '../json-output.ts';
import { startStopwatch, type Times } from '../processor-time.ts';
import { type Job, writeFiles } from './jobs.ts';

export interface Training extends Times {
  readonly rounds?: number;
  /** Certified rounds with a delta of each peer. */
  readonly contributions?: readonly number[];
  readonly peft?: Job['peft'];
}

export const storeOf = (peer: number): string => `peer-${peer}/murmuration-peer`;
export const mergedModel = 'merged';

const pollMs = 2_000;

/** From the first command until the founder has exited. */
export async function trainPeers(
  job: Job,
  model: string,
  { murmur, directory, settings }: Version,
): Promise<Training> {
  const files = writeFiles(job, directory);
  const peers = files.map((_, at) => {
    const home = join(directory, `peer-${at}`);
    return new Friend(['env', `XDG_STATE_HOME=${home}`, murmur], home, `${home}.log`);
  });
  const founder = peers[0] as Friend;
  const stop = stopOnInterrupt(peers);
  const stopwatch = startStopwatch();
  let [processorSeconds, rounds, read] = [0, 0, 0];
  try {
    for (const [at, peer] of peers.entries()) {
      const command =
        peer === founder
          ? ['train', model, ...settings, ...(peers.length === 1 ? ['--min-peers', '1'] : [])]
          : ['join', (await lineOf<{ link: string }>(founder, 'link')).link];
      peer.start([
        ...command,
        '--data',
        files[at] as string,
        ...job.choice,
        '--json',
        ...oneThread,
        ...onLoopback,
      ]);
    }
    do {
      await sleep(pollMs);
      for (const peer of peers) if (peer.hasEnded) await peer.ended();
      // An engine that outlives its peer drops out of the count.
      processorSeconds = Math.max(processorSeconds, stopwatch().processorSeconds);
      const certified = eventsIn(founder.output.slice(read), 'certified').at(-1);
      read = founder.output.lastIndexOf('\n') + 1;
      if (!certified) continue;
      rounds = certified.round;
      console.log(
        `  round ${rounds}: ${certified.authors.length} deltas, ${processorSeconds.toFixed(0)} processor s`,
      );
    } while (!founder.hasEnded);
  } finally {
    await stop();
  }
  if (!/"kind":"(ended|converged|budgets-spent)"/.test(founder.output))
    throw new Error(`The founder exited before the end of the run. See ${founder.directory}.log.`);
  const contributions = peers.map(
    ({ output }) => eventsIn(output, 'certified').filter(({ own }) => own).length,
  );
  return { ...stopwatch(), processorSeconds, rounds, contributions };
}

/** From the first use of the personal model until it has answered. */
export function trainPersonal(murmur: string, store: string): Training {
  const stopwatch = startStopwatch();
  execFileSync(murmur, ['generate', '--personal', '--bytes', '1', '--store', store], {
    env: { ...outsideEnvironment(), XDG_STATE_HOME: dirname(store) },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return stopwatch();
}

/** From the start of Python until the model is saved. */
export function trainPooled(
  job: Job,
  model: string,
  python: string,
  directory: string,
  replays = false,
): Training {
  const files = writeFiles(job, directory);
  const stopwatch = startStopwatch();
  execFileSync(python, [fileURLToPath(new URL('pooled.py', import.meta.url))], {
    input: JSON.stringify({
      ...job.peft,
      model,
      files,
      output: join(directory, mergedModel),
      general: replays ? generalExchanges : [],
    }),
    env: {
      ...process.env,
      HF_HUB_OFFLINE: '1',
      HF_HUB_DISABLE_PROGRESS_BARS: '1',
      OMP_NUM_THREADS: '1',
      TOKENIZERS_PARALLELISM: 'false',
    },
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  return { ...stopwatch(), peft: job.peft };
}
