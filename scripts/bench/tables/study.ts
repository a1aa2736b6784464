/** Three sites type one command each. The smallest then predicts the test set. */
import { join } from 'node:path';
import { Friend, onLoopback, stopOnInterrupt, until } from '../friend.ts';

export interface Study {
  readonly murmur: readonly string[];
  /** Has each site's table and the test set, and gets `predicted.csv`. */
  readonly folder: string;
  /** The options of `murmur train` that name the outcome. */
  readonly task: readonly string[];
}

const names = ['large', 'medium', 'small'] as const;

/** Returns the number of rounds. */
export async function runStudy({ murmur, folder, task }: Study): Promise<number> {
  const at = (name: string): string => join(folder, name);
  const sites = names.map((name) => new Friend(murmur, at(name), at(`${name}.log`)));
  const [large, medium, small] = sites as [Friend, Friend, Friend];
  const own = (name: string): readonly string[] => [
    '--data',
    at(`${name}.csv`),
    ...onLoopback,
    '--no-until-end',
  ];
  const stop = stopOnInterrupt(sites);
  try {
    large.start(['train', ...task, '--min-peers', `${names.length}`, ...own('large')]);
    const link = await until(() => large.link);
    medium.start(['join', link, ...own('medium')]);
    small.start(['join', link, ...own('small')]);
    const rounds = await until(() => {
      const ends = new Set(sites.map(({ convergedAfter }) => convergedAfter));
      return ends.size === 1 ? large.convergedAfter : undefined;
    });
    await small.run(['predict', '--data', at('test.csv'), '--out', at('predicted.csv')]);
    return rounds;
  } finally {
    await stop();
  }
}
