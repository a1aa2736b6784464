/** The founder stays. The others join in turns, and leave when the run has converged, or after `roundsMax`. */
import { join } from 'node:path';
import { openStore } from '@murmuration/store';
import { Friend, onLoopback, until } from '../friend.ts';
import { startStopwatch } from '../processor-time.ts';
import type { Job } from './jobs.ts';

export interface Outcome {
  /** The founder's data directory. */
  readonly store: string;
  readonly seconds: number;
  /** Of all peers; on Linux. */
  readonly processorSeconds: number | undefined;
  readonly rounds: number;
}

function contributionsOf({ output, directory }: Friend): number {
  if (!/round.* certified, with/.test(output)) return 0;
  const store = openStore({ directory: join(directory, 'murmuration-peer'), readOnly: true });
  const { length } = store.metrics('loss', 0);
  store.close();
  return length;
}

/** `train`: the model, and options for `murmur train`. */
export async function play(
  job: Pick<Job, 'data' | 'turns'> & { readonly options?: readonly string[]; readonly roundsMax?: number },
  murmur: readonly string[],
  train: readonly string[],
  directory: string,
): Promise<Outcome> {
  const peers = job.data.map(
    (_, at) => new Friend(murmur, join(directory, `peer-${at}`), join(directory, `peer-${at}.log`)),
  );
  const stop = (some: readonly Friend[]): Promise<unknown> => Promise.all(some.map((peer) => peer.stop()));
  const interrupt = (): void => void stop(peers).then(() => process.exit(1));
  function start(at: number, words: readonly string[]): Friend {
    const peer = peers[at] as Friend;
    peer.start([
      ...words,
      '--data',
      job.data[at] as string,
      ...(job.options ?? ['--memorize']),
      '--no-until-end',
      ...onLoopback,
    ]);
    return peer;
  }

  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const startedMs = performance.now();
  const stopwatch = process.platform === 'linux' ? startStopwatch() : undefined;
  try {
    const founder = start(0, ['train', ...train]);
    const link = await until(() => founder.link);
    let rounds = 0;
    let joined: readonly Friend[] = [];
    for (const turn of job.turns) {
      await stop(joined);
      if (founder.output.includes('the run is over')) throw new Error('the run ended before the last turn');
      joined = turn.map((at) => start(at, ['join', link]));
      rounds = await until(() => {
        const { roundsMax } = job;
        if (roundsMax && joined.every((peer) => contributionsOf(peer) >= roundsMax)) return rounds;
        const [round = 0, ...others] = [founder, ...joined].map(({ lastRound }) => lastRound);
        return round > rounds && others.every((other) => other === round) ? round : undefined;
      });
    }
    const seconds = (performance.now() - startedMs) / 1_000;
    const processorSeconds = stopwatch?.().processorSeconds;
    return { store: join(directory, 'peer-0/murmuration-peer'), seconds, processorSeconds, rounds };
  } finally {
    await stop(peers);
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}
