/** Real peers, one for each site, until they stop by themselves. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { settingsOf } from '@murmuration/run';
import { Friend, onLoopback, stopOnInterrupt, until } from '../friend.ts';
import { eventsIn, jsonOf, newest } from '../json-output.ts';
import { childPids, residentMB } from '../processes.ts';

export interface Trained {
  readonly founder: Friend;
  readonly exported: string;
  /** The code of the token that the run has borrowed. */
  readonly language: string;
  readonly rounds: number;
  /** Of all peers. */
  readonly windows: number;
  readonly processorSeconds: number;
  /** Of one peer with its engine, sampled ten times a second. */
  readonly peakGB: number;
}

/** Of the children that have ended, and theirs. */
function childSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ') ?? [];
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** Of a process and all below it. */
const residentGB = (pid: number): number =>
  childPids(pid).reduce((sum, child) => sum + residentGB(child), ((residentMB(pid) ?? 0) * 2 ** 20) / 1e9);

/** `words` are the model and the options of `murmur train`. */
export async function train(
  murmur: string,
  sites: readonly string[],
  directory: string,
  words: readonly string[],
): Promise<Trained> {
  const peers = sites.map(
    (_, at) => new Friend([murmur], join(directory, `${at}`), join(directory, `${at}.log`)),
  );
  const [founder, ...others] = peers as [Friend, ...Friend[]];
  const own = (at: number): string[] => [
    '--data',
    sites[at] as string,
    '--threads',
    '1',
    '--on-battery',
    '--json',
    ...onLoopback,
  ];
  const stop = stopOnInterrupt(peers);
  const begun = childSeconds();
  let peakGB = 0;
  try {
    founder.start([
      'train',
      ...words,
      ...(others.length > 0 ? ['--min-peers', `${peers.length}`] : []),
      ...own(0),
    ]);
    await until(() => newest(founder, 'opened'));
    const [{ link }] = (await jsonOf(founder, 'link')) as [{ readonly link: string }];
    for (const [at, peer] of others.entries()) peer.start(['join', link, ...own(at + 1)]);
    await until(() => {
      peakGB = Math.max(peakGB, ...peers.map(({ pid }) => (pid ? residentGB(pid) : 0)));
      return peers.every(({ hasEnded }) => hasEnded) || undefined;
    });
    await Promise.all(peers.map((peer) => peer.ended()));
  } finally {
    await stop();
  }
  const processorSeconds = childSeconds() - begun;
  await founder.run(['export', 'model']);
  const statuses = peers.map(({ output }) => eventsIn(output, 'status').at(-1)?.status);
  const { batch, inner, data } = await settingsOf(join(founder.directory, 'murmuration-peer'));
  return {
    founder,
    exported: join(founder.directory, 'model'),
    language: data.kind === 'speech' ? data.language : '',
    rounds: statuses[0]?.round ?? 0,
    windows: batch * inner.accumulate * statuses.reduce((sum, status) => sum + (status?.step ?? 0), 0),
    processorSeconds,
    peakGB,
  };
}
