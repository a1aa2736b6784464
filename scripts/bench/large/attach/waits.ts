/** How long four FSDP ranks wait a round: attached, and in the trainer of version 0.8.0. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { stopOnInterrupt, until } from '../../friend.ts';
import { eventsIn } from '../../json-output.ts';
import { writeTexts } from '../../rivals/texts.ts';
import { type ModelShape, writeRandomCheckpoint } from '../random-checkpoint.ts';
import { Center, launcherOf, oneThread, peerWords } from './center.ts';

export interface WaitFigures {
  readonly waitRatio: number;
  readonly waitSeconds: number;
  readonly earlierWaitSeconds: number;
  readonly stepSeconds: number;
  readonly trainedParameters: number;
  /** The largest share of the parameters that a rank holds. */
  readonly heldShare: number;
}

interface WaitSetting {
  readonly murmur: string;
  readonly before: string;
  readonly directory: string;
  readonly shape: ModelShape;
}

const [ranks, roundSteps, context] = [4, 4, 16];
/** The first has the start. */
const rounds = 3;

/** Per round after the first, of the rank that waits longest. The time includes all of `certified` rounds. */
async function waitOf(center: Center, job?: Promise<void>): Promise<number> {
  const progressAt = (round: number): Promise<number> =>
    until(() =>
      eventsIn(center.outputSoFar, 'certified').length >= round ? center.steps().length : undefined,
    );
  const measured = async (): Promise<number> => {
    const [first, last] = [await progressAt(1), await progressAt(rounds)];
    await until(() => center.steps()[last]);
    const sums = Array.from({ length: ranks }, (_, rank) =>
      center
        .steps(rank)
        .slice(first, last)
        .reduce((sum, { waited }) => sum + waited, 0),
    );
    return Math.max(...sums) / (rounds - 1);
  };
  const ended = job?.then(() => Promise.reject(new Error('the job ended before its rounds')));
  return Promise.race([measured(), ...(ended ? [ended] : [])]);
}

export async function measureWaits({ murmur, before, directory, shape }: WaitSetting): Promise<WaitFigures> {
  // On CPUs, FSDP's temporary tensors fragment the heap: a rank would take 5 GB instead of 3.5.
  process.env.MALLOC_MMAP_THRESHOLD_ = `${2 ** 21}`;
  const variables = Object.entries(oneThread).map((entry) => entry.join('='));
  const ours = new Center([murmur], join(directory, 'attached'));
  const earlier = new Center(['env', ...variables, before], join(directory, 'earlier'));
  const stop = stopOnInterrupt([ours, earlier]);
  try {
    const model = join(directory, 'model');
    const trainedParameters = await writeRandomCheckpoint(model, shape);
    const [text = ''] = (await writeTexts(join(directory, 'texts'), ['fr'])).training;
    const init = [
      'init',
      '--model',
      model,
      '--steps',
      `${roundSteps}`,
      '--batch',
      `${ranks}`,
      '--context',
      `${context}`,
    ];

    await ours.run(init);
    await ours.open(['start']);
    const job = ours.runJob([model, text, '1000', '1', `${context}`, '0', 'fsdp'], ranks);
    const waitSeconds = await waitOf(ours, job);
    await Promise.allSettled([ours.stop(), job]);
    const steps = ours.steps().slice(1);

    await earlier.run(init);
    copyFileSync(join(import.meta.dirname, 'timed_model.py'), join(earlier.directory, 'timed_model.py'));
    const trainer = [
      '--trainer',
      'torch --parallel fsdp --model ./timed_model.py',
      '--launch',
      launcherOf(ranks).join(' '),
    ];
    earlier.start(['start', '--data', text, ...trainer, ...peerWords]);
    const earlierWaitSeconds = await waitOf(earlier);
    return {
      waitRatio: waitSeconds / earlierWaitSeconds,
      waitSeconds,
      earlierWaitSeconds,
      stepSeconds: steps.reduce((sum, { seconds }) => sum + seconds, 0) / steps.length,
      trainedParameters,
      heldShare: Math.max(...steps.map(({ held }) => held)) / trainedParameters,
    };
  } finally {
    await stop();
  }
}
