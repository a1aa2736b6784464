/** One emulated internet, and the commands that people type in it. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PeerEvent } from '@murmuration/peer';
import { removeTree } from '@murmuration/system';
import { dhtNode, Homes } from '../../../test/harness/homes/homes.ts';
import type { Namespace } from '../../../test/harness/namespaces.ts';
import { Friend, until } from '../friend.ts';

type Event = PeerEvent | { readonly kind: 'link'; readonly link: string };

export const onText: readonly string[] = [
  '--data',
  '../text.txt',
  '--threads',
  '1',
  '--on-battery',
  '--no-until-end',
];
export const tinyRun: readonly string[] = [
  'train',
  ...onText,
  ...'--width 16 --layers 1 --heads 1 --rounds 100000'.split(' '),
];
/** Its founder waits, and leaves the processor to the network. */
export const idleRun: readonly string[] = [...tinyRun, '--min-peers', '9'];

/** Of a peer that was started with `--json`. */
export const eventsOf = <Kind extends Event['kind']>(
  peer: Friend,
  kind: Kind,
): (Event & { readonly kind: Kind })[] =>
  [...peer.outputSoFar.matchAll(new RegExp(`^(\\{"kind":"${kind}".*)\n`, 'gm'))].map(([line]) =>
    JSON.parse(line),
  );

export const linkOf = (peer: Friend): Promise<string> =>
  until(() => peer.link ?? eventsOf(peer, 'link')[0]?.link);

/** Infinite if it takes longer than the limit. */
export function secondsUntil(isDone: () => unknown, secondsMax: number): Promise<number> {
  const startMs = performance.now();
  return until(() => {
    const seconds = (performance.now() - startMs) / 1_000;
    if (seconds > secondsMax) return Number.POSITIVE_INFINITY;
    return isDone() ? seconds : undefined;
  });
}

export class Trial {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'murmuration-homes-'));
  readonly homes: Homes = new Homes(this.folder);
  readonly #murmur: readonly string[];
  readonly #peers: Friend[] = [];

  constructor(murmur: readonly string[]) {
    this.#murmur = murmur;
  }

  /** The same name gives the same data directory. */
  person({ prefix }: Namespace, name: string, variables: readonly string[] = []): Friend {
    const environment = [
      `MURMUR_RENDEZVOUS=${dhtNode}`,
      'HF_HUB_OFFLINE=1',
      'HTTPS_PROXY=',
      'https_proxy=',
      `MURMUR_PRIVACY_LEDGER=${join(this.folder, name, 'privacy')}`,
      ...variables,
    ];
    const peer = new Friend(
      [...prefix, 'setpriv', '--pdeathsig', 'KILL', 'env', ...environment, ...this.#murmur],
      join(this.folder, name),
    );
    this.#peers.push(peer);
    return peer;
  }

  start(
    machine: Namespace,
    name: string,
    words: readonly string[],
    variables: readonly string[] = [],
  ): Friend {
    // With the founder's cache, a friend would import the model instead of downloading it.
    const cache = words[0] === 'join' ? [`HF_HUB_CACHE=${join(this.folder, name, 'hub')}`] : [];
    const peer = this.person(machine, name, [...cache, ...variables]);
    peer.start(words);
    return peer;
  }

  /** Removes everything afterwards. */
  async run<Result>(play: (trial: Trial) => Promise<Result>): Promise<Result> {
    try {
      const lines = Array.from({ length: 2_000 }, (_, at) => `The square of ${at} is ${at * at}.`);
      writeFileSync(join(this.folder, 'text.txt'), lines.join('\n\n'));
      await this.homes.start();
      return await play(this);
    } finally {
      await Promise.all(this.#peers.map((peer) => peer.stop('SIGKILL')));
      await this.homes.end();
      removeTree(this.folder);
    }
  }
}
