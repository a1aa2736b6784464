/** Three friends type one command each, and the founder asks the model. */
import { join } from 'node:path';
import { type Fact, type Form, isKnown, promptOf } from './facts.ts';
import { Friend, onLoopback, stopOnInterrupt, until } from './friend.ts';

export interface Job {
  /** The words that start the command. */
  readonly murmur: readonly string[];
  readonly model: string;
  readonly form: Form;
  /** Of each friend, the founder first: the data, and the facts that are asked for. */
  readonly files: readonly string[];
  readonly asked: readonly (readonly Fact[])[];
  /** For `murmur train`; the benchmark's figures are without any. */
  readonly settings: readonly string[];
  /** For all three peers; likewise. */
  readonly peerOptions?: readonly string[];
}

export interface Outcome {
  /** From the first command until all three have printed that the run has converged. */
  readonly seconds: number;
  readonly rounds: number;
  /** Facts that the model knows, of each friend. */
  readonly known: readonly number[];
  readonly wrong: readonly string[];
  /** What each peer printed. */
  readonly outputs: readonly string[];
}

const slowdown = 5;
const replyBytes = 60;

const convergence = (friends: readonly Friend[]): Promise<number> =>
  until(() => {
    const [first, ...others] = friends.map(({ lastRound }) => lastRound);
    return others.every((round) => round === first) ? first : undefined;
  });

async function ask(friend: Friend, fact: Fact, form: Form): Promise<string> {
  const prompt = promptOf(fact, form);
  if (form === 'conversations') return friend.run(['chat', '--temperature', '0', '--once', prompt]);
  const text = await friend.run([
    'generate',
    '--prompt',
    prompt,
    '--temperature',
    '0',
    '--bytes',
    `${replyBytes}`,
  ]);
  return text.replace(prompt, '');
}

/** `uneven`: the second friend's laptop is slow, and the third joins after the other two have converged. */
export async function play(job: Job, directory: string, how: 'together' | 'uneven'): Promise<Outcome> {
  const { murmur, model, form, files, asked, settings, peerOptions = [] } = job;
  const friends = files.map((_, index) => new Friend(murmur, join(directory, `friend-${index}`)));
  const [founder, second, third] = friends as [Friend, Friend, Friend];
  const data = (friend: Friend): readonly string[] => [
    '--data',
    files[friends.indexOf(friend)] as string,
    // As in a terminal, where a converged peer waits for latecomers.
    ...(how === 'uneven' ? ['--no-until-end'] : []),
    ...onLoopback,
    ...peerOptions,
  ];
  const stop = stopOnInterrupt(friends);
  const startedMs = performance.now();
  try {
    founder.start(['train', model, ...data(founder), ...settings]);
    const link = await until(() => founder.link);
    second.start(['join', link, ...data(second)], how === 'uneven' ? slowdown : 1);
    if (how === 'uneven') await convergence([founder, second]);
    third.start(['join', link, ...data(third)]);
    const rounds = await convergence(friends);
    const seconds = (performance.now() - startedMs) / 1_000;
    const missed = new Map<Fact, string>();
    for (const fact of asked.flat()) {
      const reply = await ask(founder, fact, form);
      if (!isKnown(fact, reply))
        missed.set(fact, `${promptOf(fact, form)} → ${reply.trim()} (${fact.value})`);
    }
    const known = asked.map((facts) => facts.filter((fact) => !missed.has(fact)).length);
    return {
      seconds,
      rounds,
      known,
      wrong: [...missed.values()],
      outputs: friends.map(({ output }) => output),
    };
  } finally {
    await stop();
  }
}
