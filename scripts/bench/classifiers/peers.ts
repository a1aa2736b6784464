/** Real peers train a job's classifier until the run converges, and `murmur eval` scores it. */
import { cpSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EvaluatedData } from '@murmuration/run';
import Papa from 'papaparse';
import { oneThread } from '../fine-tuning.ts';
import { Friend, onLoopback, stopOnInterrupt } from '../friend.ts';
import { eventsIn, jsonOf, lineOf } from '../json-output.ts';
import { startStopwatch } from '../processor-time.ts';
import type { Job, Row } from './jobs.ts';

export interface Outcome {
  readonly accuracy: number;
  /** On the test rows of one site's classes. The rival has none. */
  readonly ownAccuracy?: number;
  readonly brier: number | null;
  readonly logLoss: number;
  /** Processor time. */
  readonly minutes: number;
  readonly rounds?: number;
  /** Whether fine-tuning was kept. */
  readonly isTuned?: boolean;
}

interface Setting {
  readonly murmur: string;
  readonly directory: string;
  readonly epsilon: number | undefined;
  readonly ownClasses: readonly string[];
}

const pollMs = 500;

/** Writes a table of texts, or a folder with one for each class of images. Returns its path. */
function writeData({ kind }: Job, rows: readonly Row[], path: string): string {
  if (kind === 'images') {
    for (const [file, label] of rows) cpSync(file, join(path, label, basename(file)), { dereference: true });
    return path;
  }
  writeFileSync(`${path}.csv`, Papa.unparse([['text', 'category'], ...rows]));
  return `${path}.csv`;
}

const hasConverged = ({ output }: Friend): boolean =>
  output.lastIndexOf('"kind":"converged"') > output.lastIndexOf('"kind":"resumed"');

/** Returns the processor minutes of `stopwatch` by then. */
async function convergence(
  peers: readonly Friend[],
  stopwatch: ReturnType<typeof startStopwatch>,
): Promise<number> {
  let [minutes, shown] = [0, 0];
  while (!peers.every(hasConverged)) {
    const gone = peers.find((peer) => peer.hasEnded && !hasConverged(peer));
    if (gone)
      throw new Error(`A peer exited before the run converged: ${gone.output.trim().split('\n').at(-1)}`);
    await sleep(pollMs);
    // An engine that outlives its peer drops out of the count.
    minutes = Math.max(minutes, stopwatch().processorSeconds / 60);
    if (minutes < shown + 1) continue;
    shown = Math.floor(minutes);
    const rounds = eventsIn(peers[0]?.output ?? '', 'certified').at(-1)?.round ?? 0;
    console.log(`  ${shown} processor minutes, ${rounds} rounds`);
  }
  return minutes;
}

export async function runPeers(
  job: Job,
  sites: readonly (readonly Row[])[],
  { murmur, directory, epsilon, ownClasses }: Setting,
): Promise<Outcome> {
  const files = sites.map((rows, at) => writeData(job, rows, join(directory, `data-${at}`)));
  const peers = sites.map((_, at) => {
    const home = join(directory, `peer-${at}`);
    return new Friend(['env', `XDG_STATE_HOME=${home}`, murmur], home, `${home}.log`);
  });
  const founder = peers[0] as Friend;
  const task = [
    ...(job.kind === 'texts' ? ['--label', 'category'] : []),
    ...['--classes', job.classes.toSorted().join(), '--min-peers', `${peers.length}`],
  ];
  const privacy = epsilon ? ['--privacy', `epsilon=${epsilon}`] : [];
  const stop = stopOnInterrupt(peers);
  const stopwatch = startStopwatch();
  let minutes: number;
  try {
    for (const [at, peer] of peers.entries()) {
      const command =
        peer === founder
          ? ['train', job.model, ...task]
          : ['join', (await lineOf<{ link: string }>(founder, 'link')).link];
      peer.start([
        ...command,
        '--data',
        files[at] as string,
        ...privacy,
        '--json',
        ...oneThread,
        ...onLoopback,
      ]);
    }
    minutes = await convergence(peers, stopwatch);
  } finally {
    await stop();
  }
  const probe = eventsIn(founder.output, 'probe').at(-1);
  if (probe?.sites !== peers.length)
    throw new Error(
      `The run converged with the sums of ${probe?.sites ?? 0} of ${peers.length} sites. See ${founder.directory}.log.`,
    );
  const test = writeData(job, job.test, join(directory, 'data-test'));
  const [scores] = await jsonOf<EvaluatedData>(founder, 'eval', '--data', test, ...oneThread);
  if (!scores?.classification || scores.measured !== job.test.length)
    throw new Error(
      `murmur eval scored ${scores?.measured ?? 0} of ${job.test.length} test rows in ${test}.`,
    );
  const { accuracy, brier = null, classes, recall, support } = scores.classification;
  const sumOverOwn = (countOf: (at: number) => number): number =>
    classes.reduce((sum, name, at) => sum + (ownClasses.includes(name) ? countOf(at) : 0), 0);
  const rowsOf = (at: number): number => support[at] ?? 0;
  const ownAccuracy = sumOverOwn((at) => (recall[at] ?? 0) * rowsOf(at)) / sumOverOwn(rowsOf);
  const rounds = eventsIn(founder.output, 'converged').at(-1)?.round ?? 0;
  return { accuracy, ownAccuracy, brier, logLoss: scores.loss, minutes, rounds, isTuned: probe.isTuned };
}
