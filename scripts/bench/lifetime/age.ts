/** Restarts of a founder with a young and with an old ledger, in turn, and a newcomer to the old one. */
import { cpSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { second } from '@murmuration/base';
import { removeTree } from '@murmuration/system';
import { snapshotEvery, writeOldRun } from '../../../test/harness/old-run.ts';
import { hashFiles } from '../../hash-files.ts';
import { Friend, onLoopback, until } from '../friend.ts';
import { watchPeak } from '../large/peak-memory.ts';

export interface Trial {
  /** The words that start the command. */
  readonly murmur: readonly string[];
  readonly scratch: string;
  readonly keep: string;
  readonly rounds: number;
}

const youngRounds = 1_024;
const restarts = 3;
/** An epoch an hour, at 15 s a round. */
const shape = { validRounds: youngRounds, epochRounds: 240, voters: 16, authors: 4 };
const training = ['--data', 'text.txt', '--threads', '1', '--on-battery', '--json', ...onLoopback];

async function copyOldRun({ keep, scratch }: Trial, rounds: number, store: string): Promise<void> {
  const source = hashFiles(fileURLToPath(new URL('../../..', import.meta.url)), ['test/harness/old-run.ts']);
  const kept = join(keep, 'lifetime', [rounds, ...Object.values(shape), source.slice(0, 16)].join('-'));
  if (!existsSync(kept)) {
    console.log(`writing a ledger of ${rounds} rounds to ${kept}`);
    const directory = `${kept}.partial`;
    removeTree(directory);
    await writeOldRun({ ...shape, directory, rounds });
    renameSync(directory, kept);
  }
  cpSync(kept, join(scratch, store), { recursive: true });
}

const hasContributed = ({ outputSoFar }: Friend, after: number): true | undefined =>
  [...outputSoFar.matchAll(/"contributed".*?"round":(\d+)/g)].some(([, round]) => Number(round) > after) ||
  undefined;

/** From the command to the peer's first delta above a round. It runs on during `then`. */
async function timePeer(
  trial: Trial,
  words: readonly string[],
  round: number,
  then?: (peer: Friend) => Promise<unknown>,
) {
  const peer = new Friend(trial.murmur, trial.scratch);
  const beganMs = performance.now();
  peer.start([...words, ...training]);
  const memory = watchPeak(peer.pid as number);
  try {
    await until(() => hasContributed(peer, round));
    const measured = { seconds: (performance.now() - beganMs) / second, megabytes: 1_000 * memory.takeGB() };
    memory.stop();
    await then?.(peer);
    return measured;
  } finally {
    memory.stop();
    await peer.stop();
  }
}

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] as number;
const rounded = (value: number): number => Number(value.toFixed(2));

export async function measureAge(trial: Trial): Promise<object> {
  const rounds = Math.ceil(trial.rounds / snapshotEvery) * snapshotEvery;
  mkdirSync(trial.scratch, { recursive: true });
  const lines = Array.from({ length: 400 }, (_, line) => `line ${line} is followed by line ${line + 1}`);
  writeFileSync(join(trial.scratch, 'text.txt'), lines.join('\n'));
  const young = { store: 'young', rounds: youngRounds, seconds: [] as number[], megabytes: 0 };
  const old = { ...young, store: 'old', rounds, seconds: [] as number[] };
  const start = (run: typeof old, then?: Parameters<typeof timePeer>[3]) =>
    timePeer(trial, ['start', '--store', run.store, '--archive'], run.rounds, then);
  for (const run of [young, old]) {
    await copyOldRun(trial, run.rounds, run.store);
    // The first start makes the engine's checkpoint, and renews the copy's vote key.
    await start(run, (peer) => until(() => hasContributed(peer, run.rounds + 8)));
  }
  for (let turn = 0; turn < restarts; turn++)
    for (const run of [young, old]) {
      const { seconds, megabytes } = await start(run);
      run.seconds.push(seconds);
      run.megabytes = Math.max(run.megabytes, megabytes);
    }
  let joinSeconds = Number.NaN;
  await start(old, async (founder) => {
    const link = /murmur1\w+/.exec(await founder.run(['link', '--store', old.store]))?.[0] ?? '';
    joinSeconds = (await timePeer(trial, ['join', link, '--store', 'newcomer'], rounds)).seconds;
  });
  return {
    rounds,
    epochs: Math.ceil(rounds / shape.epochRounds),
    restartRatio: rounded(median(old.seconds) / median(young.seconds)),
    restartRatios: old.seconds.map((seconds, turn) => rounded(seconds / Number(young.seconds[turn]))),
    restartSeconds: rounded(median(old.seconds)),
    restartMB: old.megabytes,
    youngRestartMB: young.megabytes,
    joinSeconds: rounded(joinSeconds),
  };
}
