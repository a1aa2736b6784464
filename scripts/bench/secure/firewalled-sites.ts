/** Three sites type one command each. The first listens on port 443; the others can only reach it through a proxy. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { peerOf } from '@murmuration/run';
import { createFirewall, hubName, type Machine } from '../../../test/harness/firewall/firewall.ts';
import { Friend, until } from '../friend.ts';

export type Kind = 'table' | 'images';

export interface Job {
  /** The words that start the command. */
  readonly murmur: readonly string[];
  readonly kind: Kind;
  /** Has the data of each site, the test set, and for a table an example. */
  readonly data: string;
  /** With secure aggregation. */
  readonly isMasked?: boolean;
  /** For `murmur train`; the benchmark's figures are without any. */
  readonly settings: readonly string[];
}

export interface Outcome {
  /** AUC of a table, accuracy of images. */
  readonly score: number;
  readonly rounds: number;
  /** That all sites together trained on, if each contributed to every round. */
  readonly samples: number;
  readonly seconds: number;
  readonly throughProxy: boolean;
  readonly equalRoots: boolean;
  /** What a site behind the proxy sent and received, with all headers; the mean of both. */
  readonly bytes: number;
}

interface Status {
  readonly round: number;
  readonly stateRoot: string | null;
}

interface Evaluated {
  readonly classification: { readonly auc: number; readonly accuracy: number };
}

export const quickSettings: readonly string[] = ['--rounds', '3'];

const names = ['north', 'south', 'west'] as const;

const pathOf = ({ kind, data }: Job, name: string): string =>
  join(data, kind === 'table' ? `${name}.csv` : name);

function foundingWords(job: Job): readonly string[] {
  const task =
    job.kind === 'table'
      ? ['--schema', pathOf(job, 'example'), '--label', 'visits']
      : ['--classes', readdirSync(pathOf(job, 'test')).join()];
  return ['train', ...task, '--min-peers', `${names.length}`, ...job.settings];
}

/** Whether all have printed that training is over, after the same round. */
function isOver(sites: readonly Friend[]): true | undefined {
  const rounds = new Set(sites.map(({ convergedAfter }) => convergedAfter));
  const hasConverged = rounds.size === 1 && !rounds.has(undefined);
  return hasConverged || sites.every(({ output }) => output.includes('the run is over')) || undefined;
}

const jsonOf = async <Value>(site: Friend, ...words: readonly string[]): Promise<Value> =>
  JSON.parse(await site.run([...words, '--json'])) as Value;

export async function play(job: Job, directory: string): Promise<Outcome> {
  const firewall = await createFirewall({ sites: names.length - 1 });
  const siteOn = ({ prefix, env }: Machine, index: number): Friend => {
    const folder = join(directory, names[index] as string);
    const variables = Object.entries({ ...env, MURMUR_PRIVACY_LEDGER: join(folder, 'privacy') });
    return new Friend([...prefix, 'env', ...variables.map((pair) => pair.join('=')), ...job.murmur], folder);
  };
  const sites = [firewall.hub, ...firewall.sites].map(siteOn);
  const [founder, ...others] = sites as [Friend, ...Friend[]];
  const list = join(directory, 'sites.txt');
  if (job.isMasked)
    writeFileSync(list, names.map((name) => peerOf(join(directory, name, 'murmuration-peer'))).join('\n'));
  const own = (site: Friend): readonly string[] => [
    ...['--data', pathOf(job, names[sites.indexOf(site)] as string)],
    ...(job.isMasked ? ['--sites', list] : []),
    // As in a terminal, where a peer stays after the end.
    '--no-until-end',
  ];
  const startedMs = performance.now();
  try {
    founder.start([...foundingWords(job), ...own(founder), ...firewall.hubOptions]);
    const link = await until(() => founder.link);
    for (const site of others) site.start(['join', link, ...own(site)]);
    await until(() => isOver(sites));
    const seconds = (performance.now() - startedMs) / 1_000;
    const traffic = others.map((_, index) => firewall.bytesOf(index));
    await Promise.all(sites.map((site) => site.stop()));
    const statuses = await Promise.all(sites.map((site) => jsonOf<Status>(site, 'status')));
    const { round, stateRoot } = statuses[0] as Status;
    const { classification } = await jsonOf<Evaluated>(
      others[0] as Friend,
      'eval',
      '--data',
      pathOf(job, 'test'),
    );
    const [, batch, steps] = /batch (\d+).*?(\d+) steps? each/s.exec(founder.output) ?? [];
    return {
      score: job.kind === 'table' ? classification.auc : classification.accuracy,
      rounds: round,
      samples: round * sites.length * Number(steps) * Number(batch),
      seconds,
      throughProxy: firewall.log().split(`CONNECT ${hubName}:443`).length > others.length,
      equalRoots: stateRoot !== null && statuses.every((status) => status.stateRoot === stateRoot),
      bytes: traffic.reduce((sum, { sent, received }) => sum + sent + received, 0) / others.length,
    };
  } finally {
    await Promise.all(sites.map((site) => site.stop()));
    await firewall.remove();
  }
}
