/** The cases with a tiny model. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RouterKind } from '../../../test/harness/homes/homes.ts';
import { type Friend, until } from '../friend.ts';
import { eventsOf, idleRun, linkOf, onText, secondsUntil, type Trial, tinyRun } from './trial.ts';

/** From the start of its node. */
export async function secondsToConnect(peer: Friend): Promise<number> {
  await until(() => eventsOf(peer, 'listening')[0]);
  return secondsUntil(() => eventsOf(peer, 'connected')[0], 60);
}

/** Each attempt has a new run, and new peers. */
export async function connect(
  trial: Trial,
  first: RouterKind,
  second: RouterKind,
  attempts: number,
): Promise<number[]> {
  const [one, other] = [await trial.homes.home(first), await trial.homes.home(second)];
  const seconds: number[] = [];
  for (let at = 0; at < attempts; at++) {
    const founder = trial.start(at % 2 ? other : one, `founder-${at}`, idleRun);
    const friend = trial.start(at % 2 ? one : other, `friend-${at}`, [
      'join',
      await linkOf(founder),
      ...onText,
      '--json',
    ]);
    seconds.push(await secondsToConnect(friend));
    await Promise.all([founder.stop('SIGKILL'), friend.stop('SIGKILL')]);
  }
  return seconds;
}

/** Whether all have the same root in a round to which all have contributed. */
export function agree(peers: readonly Friend[]): boolean {
  const [first = [], ...others] = peers.map((peer) => eventsOf(peer, 'certified'));
  return first.some(
    ({ round, authors, stateRoot }) =>
      authors.length === peers.length &&
      others.every((all) => all.some((each) => each.round === round && each.stateRoot === stateRoot)),
  );
}

/** The founder cannot reach the last friend, so the middle one forwards. */
export async function equalRoots(trial: Trial): Promise<boolean> {
  const founder = trial.start(await trial.homes.home('random'), 'founder', [
    ...tinyRun,
    '--min-peers',
    '3',
    '--json',
  ]);
  const join = ['join', await linkOf(founder), ...onText, '--json'];
  const peers = [founder];
  for (const kind of ['plain', 'random'] as const)
    peers.push(trial.start(await trial.homes.home(kind), kind, join));
  return Number.isFinite(await secondsUntil(() => agree(peers), 180));
}

/** The manual's remedy without rendezvous, after round 100. Returns the friend. */
async function joinThroughObserver(trial: Trial, observerOptions: readonly string[]): Promise<Friend> {
  const { homes } = trial;
  const home = await homes.home();
  const founder = trial.start(home, 'founder', [...tinyRun, '--no-rendezvous', '--json']);
  await until(() => eventsOf(founder, 'certified')[99]);
  const observer = trial.start(await homes.publicMachine('45.33.1.1'), 'observer', [
    'join',
    await linkOf(founder),
    '--observer',
    '--listen',
    '4150',
    ...observerOptions,
  ]);
  // Its log has no secret link.
  await until(() => /with the link of: murmur link/.exec(observer.outputSoFar) ?? undefined);
  const link = (await observer.run(['link'])).trim();
  await founder.stop();
  trial.start(home, 'founder', ['join', link]);
  return trial.start(await homes.home(), 'friend', ['join', link, ...onText, '--json']);
}

/** Seconds until one of the friend's deltas is certified. */
export async function throughObserver(
  trial: Trial,
  observerOptions: readonly string[] = [],
): Promise<number> {
  const friend = await joinThroughObserver(trial, observerOptions);
  return secondsUntil(() => eventsOf(friend, 'certified').some(({ own }) => own), 180);
}

/** Both routers get new addresses: while the peers run, and while they are stopped. */
export async function reconnect(
  trial: Trial,
): Promise<{ readonly online: number; readonly offline: number }> {
  const { homes } = trial;
  const both = [await homes.home(), await homes.home()] as const;
  const founder = trial.start(both[0], 'founder', idleRun);
  const friend = trial.start(both[1], 'friend', ['join', await linkOf(founder), ...onText, '--json']);
  await until(() => eventsOf(friend, 'opened')[0]);
  const received = (): number => eventsOf(friend, 'status').at(-1)?.status.traffic.received ?? 0;
  for (const home of both) homes.readdress(home);
  const settleSeconds = 2;
  await sleep(1_000 * settleSeconds);
  const before = received();
  const online = settleSeconds + (await secondsUntil(() => received() > before, 120));
  await Promise.all([founder.stop(), friend.stop()]);
  for (const home of both) homes.readdress(home);
  trial.start(both[0], 'founder', ['start']);
  return { online, offline: await secondsToConnect(trial.start(both[1], 'friend', ['start', '--json'])) };
}

/** UDP packets of peers for which rendezvous is off. The last founder shows that the counter counts. */
export async function packetsWhenOff(trial: Trial): Promise<number> {
  const { homes } = trial;
  const home = await homes.home();
  const founder = trial.start(await homes.publicMachine('45.33.1.1'), 'founder', idleRun);
  const link = await linkOf(founder);
  await founder.stop();
  const join = ['join', link, ...onText];
  const cases: readonly (readonly [words: readonly string[], variables?: readonly string[]])[] = [
    [[...idleRun, '--no-rendezvous']],
    [[...idleRun, '--listen', '/ip4/127.0.0.1/tcp/0']],
    [[...join, '--no-mdns']],
    [[...join, '--privacy', 'epsilon=8,delta=1e-6']],
    [join, ['HTTPS_PROXY=http://127.0.0.1:3128']],
    [[...join, '--rendezvous'], ['MURMUR_RENDEZVOUS=off']],
  ];
  for (const [at, [words, variables]] of cases.entries()) {
    const peer = trial.start(home, `off-${at}`, [...words, '--json'], variables);
    await until(() => eventsOf(peer, 'status')[2]);
    await peer.stop('SIGKILL');
    // It fails for want of peers, and has neither the options nor the variables.
    if (!words.includes('--rendezvous'))
      await trial
        .person(home, `off-${at}`)
        .run(['doctor'])
        .catch(() => undefined);
  }
  const packets = homes.udpPackets();
  trial.start(home, 'on', idleRun);
  if ((await secondsUntil(() => homes.udpPackets() > packets, 60)) > 60)
    throw new Error('the packet counter does not count');
  return packets;
}
