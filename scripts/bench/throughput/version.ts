/** An installed version, driven through its command line. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { Friend, onLoopback, until } from '../friends/friend.ts';
import { jsonLines, jsonOf } from '../friends/json-output.ts';
import { type PeakWatch, watchPeak } from '../large/peak-memory.ts';

export interface Version {
  readonly murmur: string;
  readonly directory: string;
  /** For `murmur train`, after all others. */
  readonly settings: readonly string[];
}

/** Of the event `plan`. */
export interface Plan {
  readonly batch: number;
  readonly accumulate: number;
  readonly steps: number;
  readonly train: { readonly rank: number; readonly alpha: number; readonly targets?: readonly string[] };
}

interface Run {
  readonly founder: Friend;
  readonly peers: readonly Friend[];
  readonly plan: Plan;
  /** Of the largest peer with its engine. */
  peakGB(): number;
}

export const model = 'HuggingFaceTB/SmolLM2-135M-Instruct';
export const oneThread: readonly string[] = ['--threads', '1'];

/** Each has its own privacy ledger, so that measurements of the same data share no budget. */
export function userOf({ murmur, directory }: Version): Friend {
  const home = mkdtempSync(join(directory, 'peer-'));
  return new Friend(['env', `XDG_STATE_HOME=${home}`, murmur], home);
}

/** Waits for the first JSON line of a kind. */
export const lineOf = <Line>(peer: Friend, kind: string): Promise<Line> =>
  until(() => jsonLines<Line & { kind: string }>(peer.outputSoFar).find((line) => line.kind === kind));

export async function planOf(version: Version, file: string): Promise<Plan> {
  const words = ['train', model, '--data', file, '--dry-run', ...oneThread, ...version.settings];
  return (await jsonOf<Plan>(userOf(version), ...words)).at(-1) as Plan;
}

/** Runs a peer for each file, until `measure` returns. `task` is for `murmur train`. */
export async function withPeers<Figures>(
  version: Version,
  files: readonly string[],
  task: readonly string[],
  measure: (run: Run) => Promise<Figures>,
): Promise<Figures> {
  const peers = files.map(() => userOf(version));
  const founder = peers[0] as Friend;
  const watches: PeakWatch[] = [];
  try {
    for (const [index, peer] of peers.entries()) {
      const command =
        peer === founder
          ? ['train', model, '--min-peers', `${peers.length}`, ...task, ...version.settings]
          : ['join', (await lineOf<{ link: string }>(founder, 'link')).link];
      peer.start([...command, '--data', files[index] as string, '--json', ...oneThread, ...onLoopback]);
      watches.push(watchPeak(peer.pid as number, 100));
    }
    const peakGB = (): number => Math.max(...watches.map((watch) => watch.takeGB()));
    return await measure({ founder, peers, plan: await lineOf(founder, 'plan'), peakGB });
  } finally {
    for (const watch of watches) watch.stop();
    await Promise.all(peers.map((peer) => peer.stop()));
  }
}

/** Waits until all have certified a round. Throws if one has failed. */
export const firstCertified = (peers: readonly Friend[]): Promise<true> =>
  until(
    () =>
      peers.map(({ outputSoFar }) => outputSoFar.includes('"kind":"certified"')).every(Boolean) || undefined,
  );
