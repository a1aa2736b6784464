/** All weights of a random checkpoint train in a peer with the PyTorch trainer, and an observer follows. */
import { join } from 'node:path';
import { hour } from '@murmuration/base';
import { removeTree } from '@murmuration/system';
import { Friend, until } from '../friend.ts';
import { eventsIn, jsonOf, newest } from '../json-output.ts';
import { writeTexts } from '../rivals/texts.ts';
import { type ModelShape, writeRandomCheckpoint } from './random-checkpoint.ts';

export interface FullTraining {
  readonly trainedParameters: number;
  /** Whether both peers ended at the same state root. */
  readonly equalRoots: boolean;
  /** The mean training loss of each delta. No sample is seen twice. */
  readonly losses: readonly (number | undefined)[];
  /** Of the peer's two processes, without the trainer. */
  readonly peerPeakGB: number;
  readonly observerPeakGB: number;
}

const rounds = 3;
/** The activations of the default batch do not fit beside three copies of the training state in 24 GB. */
const batch = 2;

const peakGB = ({ output }: Friend): number =>
  Math.max(...eventsIn(output, 'status').map(({ status: { memory } }) => memory.peer + memory.engine)) / 1e9;

/** Waits for the peer's last round. */
function lastRoot(peer: Friend, deadlineMs: number): Promise<string> {
  return until(() => {
    if (performance.now() > deadlineMs) throw new Error(`the run did not end:\n${peer.output.slice(-4_000)}`);
    return (eventsIn(peer.output, 'ended').at(-1) ?? newest(peer, 'ended'))?.stateRoot;
  });
}

export async function measureFullTraining(
  murmur: string,
  directory: string,
  shape: ModelShape,
): Promise<FullTraining> {
  const model = join(directory, 'model');
  const [peer, observer] = ['peer', 'observer'].map((name) => {
    const folder = join(directory, name);
    return new Friend(['env', `MURMUR_PRIVACY_LEDGER=${join(folder, 'privacy')}`, murmur], folder);
  }) as [Friend, Friend];
  const own = ['--on-battery', '--no-until-end', '--json', '--no-mdns', '--listen', '/ip4/127.0.0.1/tcp/0'];
  const deadlineMs = performance.now() + hour;
  try {
    const trainedParameters = await writeRandomCheckpoint(model, shape);
    const [text = ''] = (await writeTexts(join(directory, 'texts'))).training;
    await peer.run(['init', '--model', model, '--rounds', `${rounds}`, '--batch', `${batch}`]);
    removeTree(model);
    peer.start(['start', '--data', text, '--trainer', 'torch', ...own]);
    await until(() => newest(peer, 'opened'));
    const [{ link }] = (await jsonOf(peer, 'link')) as [{ readonly link: string }];
    observer.start(['join', link, '--observer', ...own]);
    const [ours, theirs] = await Promise.all([lastRoot(peer, deadlineMs), lastRoot(observer, deadlineMs)]);
    return {
      trainedParameters,
      equalRoots: ours === theirs,
      losses: eventsIn(peer.output, 'contributed').map(({ loss }) => loss),
      peerPeakGB: peakGB(peer),
      observerPeakGB: peakGB(observer),
    };
  } finally {
    await Promise.all([peer.stop(), observer.stop()]);
    removeTree(directory);
  }
}
