/** Four peers train for a fixed time, one language each. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { second } from '@murmuration/base';
import { type Lan, lanPort } from '../../../test/harness/lan/lan.ts';
import { Friend, until } from '../friend.ts';
import { jsonOf, newest, statusOf } from '../json-output.ts';
import type { Outcome } from './outcome.ts';
import type { Texts } from './texts.ts';

export interface Job {
  /** The path of the command. */
  readonly murmur: string;
  /** The command that creates the run. */
  readonly founding: 'train' | 'init';
  readonly texts: Texts;
  readonly seconds: number;
  /** Without it, peers connect over loopback. */
  readonly lan?: Lan;
  /** For the founding command; the benchmark's figures are without any. */
  readonly settings: readonly string[];
}

/** A peer prints its status so often. */
const statusMs = second;
const startMaxMs = 300 * second;

const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);
const mean = (values: readonly number[]): number => sum(values) / values.length;

/** The words that start the founder's peer. With `init` all peers are founders, since guests would weigh less. */
async function found({ founding, settings }: Job, peers: readonly Friend[]): Promise<readonly string[]> {
  if (founding === 'train') return ['train', '--min-peers', `${peers.length}`, ...settings];
  const [founder, ...others] = peers as [Friend, ...Friend[]];
  const ids = await Promise.all(others.map((peer) => jsonOf<{ readonly peer: string }>(peer, 'id')));
  await founder.run(['init', ...ids.flat().flatMap(({ peer }) => ['--founder', peer]), ...settings]);
  return ['start'];
}

function hasStarted(peers: readonly Friend[]): boolean {
  const statuses = peers.map(statusOf);
  return statuses.every((status) => status?.phase === 'running' && !status.trusted?.peersMissing);
}

export async function play(job: Job, directory: string): Promise<Outcome> {
  const { murmur, texts, seconds, lan } = job;
  const peers = texts.training.map((_, index) => {
    const folder = join(directory, `peer-${index}`);
    const ledger = `MURMUR_PRIVACY_LEDGER=${join(folder, 'privacy')}`;
    return new Friend([...(lan?.launcher(index) ?? []), 'env', ledger, murmur], folder);
  });
  const own = (index: number): readonly string[] => [
    ...['--data', texts.training[index] as string, '--threads', '1', '--on-battery', '--json', '--no-mdns'],
    ...['--listen', lan ? `/ip4/${lan.address(index)}/tcp/${lanPort}` : '/ip4/127.0.0.1/tcp/0'],
  ];
  const deadlineMs = performance.now() + startMaxMs;
  const untilStarted = (isDone: () => boolean): Promise<true> =>
    until(() => {
      if (performance.now() > deadlineMs) throw new Error(`the peers did not start:\n${peers[0]?.output}`);
      return isDone() || undefined;
    });
  const [founder, ...others] = peers as [Friend, ...Friend[]];
  let sent: readonly number[];
  try {
    founder.start([...(await found(job, peers)), ...own(0)]);
    await untilStarted(() => newest(founder, 'opened') !== undefined);
    const [{ link }] = (await jsonOf(founder, 'link')) as [{ readonly link: string }];
    for (const [index, peer] of others.entries()) peer.start(['join', link, ...own(index + 1)]);
    await untilStarted(() => hasStarted(peers));
    await sleep(seconds * second - statusMs);
    sent = peers.map((peer) => statusOf(peer)?.traffic.sent ?? Number.NaN);
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
  }
  const authors = await jsonOf<{ readonly tokens: number; readonly last: number }>(
    founder,
    'log',
    '--summary',
  );
  const tests = texts.test.flatMap((path) => ['--data', path]);
  const losses = await jsonOf<{ readonly bitsPerByte: number }>(founder, 'eval', ...tests);
  return {
    bitsPerByte: mean(losses.map(({ bitsPerByte }) => bitsPerByte)),
    tokensPerSecond: sum(authors.map(({ tokens }) => tokens)) / seconds,
    sentBytes: mean(sent),
    rounds: Math.max(0, ...authors.map(({ last }) => last)),
  };
}
