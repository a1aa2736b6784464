/** The cases with SmolLM2-135M, which must be in the hub's cache. */
import { type Friend, until } from '../friend.ts';
import { together, writeChats } from '../knowledge/jobs.ts';
import { eventsOf, linkOf, onText, secondsUntil, type Trial } from './trial.ts';

export const model = 'HuggingFaceTB/SmolLM2-135M-Instruct';

/** Nearly all of the model, without the handshakes before it. */
const measuredBytes = { from: 1e6, to: 140e6 } as const;

async function megabytesPerSecond(friend: Friend): Promise<number> {
  const has = (bytes: number) => (): boolean =>
    (eventsOf(friend, 'status').at(-1)?.status.traffic.received ?? 0) >= bytes;
  await secondsUntil(has(measuredBytes.from), 60);
  const seconds = await secondsUntil(has(measuredBytes.to), 600);
  await friend.stop('SIGKILL');
  if (!Number.isFinite(seconds)) throw new Error('The friend did not download the model within 10 minutes.');
  return (measuredBytes.to - measuredBytes.from) / 1e6 / seconds;
}

/** A friend downloads the model through a punched hole, and then through a forwarded port. */
export async function transfer(
  trial: Trial,
  lossPercent: number,
): Promise<{ readonly punched: number; readonly tcp: number }> {
  const { homes } = trial;
  const [one, other] = [await homes.home(), await homes.home()];
  const forwarded = ['--listen', '4150', '--announce', `/ip4/${one.host}/tcp/4150`];
  const founder = trial.start(one, 'founder', [
    'train',
    model,
    ...onText,
    ...forwarded,
    '--min-peers',
    '9',
    '--json',
  ]);
  const join = ['join', await linkOf(founder), ...onText, '--json'];
  await until(() => eventsOf(founder, 'opened')[0]);
  await until(
    () =>
      eventsOf(founder, 'status').find(({ status }) => status.step > 0) ?? eventsOf(founder, 'status')[30],
  );
  homes.lose(lossPercent);
  const punched = await megabytesPerSecond(trial.start(other, 'punched', join));
  homes.forward(one, 4150);
  return { punched, tcp: await megabytesPerSecond(trial.start(other, 'tcp', [...join, '--no-rendezvous'])) };
}

/** The job `chats` of the benchmark `knowledge`. The friend behind the symmetric NAT asks for everybody's facts. */
export async function fineTune(trial: Trial): Promise<object> {
  const { data, questions } = writeChats(trial.folder, 'homes', together, 0);
  const peers: Friend[] = [];
  for (const [at, kind] of (['plain', 'plain', 'random'] as const).entries()) {
    const words = peers[0] ? ['join', await linkOf(peers[0])] : ['train', model];
    peers.push(
      trial.start(await trial.homes.home(kind), `peer-${at}`, [
        ...words,
        '--data',
        data[at] as string,
        '--no-until-end',
      ]),
    );
  }
  const seconds = await secondsUntil(
    () => peers.every(({ convergedAfter }) => convergedAfter && convergedAfter === peers[0]?.convergedAfter),
    1_800,
  );
  let right = 0;
  for (const { prompt, accepts } of questions)
    if (accepts(await (peers[2] as Friend).run(['chat', '--temperature', '0', '--once', prompt]))) right++;
  return { seconds, right, facts: questions.length };
}
