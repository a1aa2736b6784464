/** Three friends take turns, with as much processor time as three who stay online. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '@murmuration/network';
import { removeTree } from '@murmuration/system';
import { type Job, writeFiles } from '../confidential/jobs.ts';
import { measures } from '../confidential/measures.ts';
import { openScorer } from '../confidential/scorer.ts';
import { storeOf, trainPeers } from '../confidential/training.ts';
import { oneThread, type Version } from '../fine-tuning.ts';
import { Friend, stopOnInterrupt } from '../friend.ts';
import { eventsIn } from '../json-output.ts';
import { startStopwatch } from '../processor-time.ts';
import type { Sides } from '../record.ts';

/** Two for each friend. The second ends by SIGKILL, so the next two have no quorum. */
const turns = {
  count: 6,
  killed: 1,
  overlapSteps: 10,
  overlapShare: 0.3,
  overlapSecondsMax: 120,
  pollMs: 500,
  doneShare: 0.9,
} as const;

interface Turn {
  readonly seconds: number;
  /** In which the engine did nothing, start-up included, while the peer had something to learn. */
  readonly idleSeconds: number;
  /** After that: the run has converged, or the peer has made its steps and awaits a meeting. */
  readonly doneSeconds: number;
  readonly steps: number;
}

interface Played {
  readonly rounds?: number;
  readonly processorSeconds: number;
  readonly turns?: readonly Turn[];
}

type Scored = Played & { readonly score?: number };

export interface Evenings {
  readonly percentOfTogether: number;
  readonly idlePercent: number;
  readonly together: Scored;
  readonly inTurns: Scored;
}

interface Setting extends Omit<Version, 'murmur'> {
  readonly model: string;
  murmur(): string;
}

/** A status is printed every second. `onlineSteps`: of a peer that stays online. */
function turnOf(output: string, seconds: number, onlineSteps: number): Turn {
  const all = eventsIn(output, 'status').map(({ status }) => status);
  const times = all.flatMap(({ time }) => time ?? []);
  // An engine that has rested counts from 0 again.
  const busySeconds = times
    .filter(({ wallSeconds }, at) => wallSeconds > (times[at + 1]?.wallSeconds ?? -1))
    .reduce((sum, each) => sum + each.trainingSeconds + each.evaluationSeconds + each.callsSeconds, 0);
  const doneSeconds = all.filter(
    ({ trusted, withoutQuorum, step }) =>
      trusted?.converged ||
      (withoutQuorum &&
        withoutQuorum.steps >= withoutQuorum.stepsMax &&
        step >= turns.doneShare * onlineSteps),
  ).length;
  const idleSeconds = Math.max(0, seconds - doneSeconds - busySeconds);
  const steps = all.map(({ step }) => step).filter(Boolean);
  return { seconds, idleSeconds, doneSeconds, steps: (steps.at(-1) ?? 0) - (steps[0] ?? 0) };
}

/** Whether the friend who arrives has caught up, and made some steps since. A fixed time would favor fast processors. */
function haveMet(leaving: Friend, arriving: Friend): boolean {
  const statusesOf = ({ outputSoFar }: Friend) => eventsIn(outputSoFar, 'status').map(({ status }) => status);
  const [left, all] = [statusesOf(leaving), statusesOf(arriving)];
  const caughtUp = all.filter(
    ({ head, step }, at) => step > 0 && head >= Number(left.at(at - all.length)?.head) - 1,
  );
  return Number(caughtUp.at(-1)?.step) - Number(caughtUp[0]?.step) >= turns.overlapSteps;
}

async function takeTurns(job: Job, setting: Setting, together: Played): Promise<Played> {
  const { model, directory, settings } = setting;
  const files = writeFiles(job, directory);
  const murmur = setting.murmur();
  // Without a DHT, a peer is found again only at its old port.
  const ports = await Promise.all(files.map(() => freePort()));
  const friends = Array.from({ length: turns.count }, (_, turn) => {
    const home = join(directory, `peer-${turn % files.length}`);
    return new Friend(['env', `XDG_STATE_HOME=${home}`, murmur], home, join(directory, `turn-${turn}.log`));
  });
  const stop = stopOnInterrupt(friends);
  const stopwatch = startStopwatch();
  const played: Turn[] = [];
  /** A killed peer's engine drops out of the stopwatch's count. */
  let killedSeconds = 0;
  const share = together.processorSeconds / turns.count;
  const spent = (): number => stopwatch().processorSeconds + killedSeconds;

  async function end(turn: number, beganSeconds: number): Promise<void> {
    const friend = friends[turn] as Friend;
    played.push(turnOf(friend.outputSoFar, stopwatch().wallSeconds - beganSeconds, Number(together.rounds)));
    const before = spent();
    await friend.stop(turn === turns.killed ? 'SIGKILL' : 'SIGINT');
    killedSeconds += Math.max(0, before - spent());
  }

  try {
    let beganSeconds = 0;
    for (const [turn, friend] of friends.entries()) {
      // The link stands in for the rendezvous, by which a returning friend finds one whom it has never met.
      const link = (await friends[turn - 1]?.run(['link']))?.trim();
      const first = !link ? ['train', model, '--min-peers', '1', ...settings] : ['join', link];
      const command =
        turn < files.length ? [...first, '--data', files[turn] as string, ...job.choice] : first;
      const began = stopwatch().wallSeconds;
      const listen = ['--listen', `/ip4/127.0.0.1/tcp/${ports[turn % files.length]}`, '--no-mdns'];
      friend.start([...command, '--no-until-end', '--json', ...oneThread, ...listen]);
      if (turn > 0) {
        const before = friends[turn - 1] as Friend;
        while (!haveMet(before, friend) && stopwatch().wallSeconds < began + turns.overlapSecondsMax)
          await sleep(turns.pollMs);
        await end(turn - 1, beganSeconds);
      }
      beganSeconds = began;
      // The next overlap, at its usual length, is part of this turn. A peer that idles loses its turn after twice the time.
      const untilSeconds = (turn + 1 - (turn + 1 < turns.count ? turns.overlapShare : 0)) * share;
      while (spent() < untilSeconds && stopwatch().wallSeconds < began + 2 * share) await sleep(turns.pollMs);
    }
    await end(turns.count - 1, beganSeconds);
    return { processorSeconds: spent(), turns: played };
  } finally {
    await stop();
  }
}

/** Scores a peer's model. A side that is complete in `directory` is not played again. */
async function sideOf(
  job: Job,
  directory: string,
  peer: number,
  play: () => Promise<Played>,
): Promise<Scored> {
  const file = join(directory, 'played.json');
  if (!existsSync(file)) {
    removeTree(directory);
    mkdirSync(directory, { recursive: true });
    writeFileSync(file, JSON.stringify(await play()));
  }
  const model = openScorer({ directory: join(directory, storeOf(peer)) }, join(directory, 'replies.jsonl'));
  const scores = await measures.task({ job, model, base: model, directory }).finally(() => model.close());
  return { ...(JSON.parse(readFileSync(file, 'utf8')) as Played), ...scores };
}

/** The base model answers nothing of this job, so an accuracy is a gain. */
const figuresOf = (together: Scored, inTurns: Scored): Evenings => ({
  percentOfTogether: (100 * Number(inTurns.score)) / Number(together.score),
  idlePercent: Math.max(
    ...(inTurns.turns ?? []).map(({ idleSeconds, seconds }) => (100 * idleSeconds) / seconds),
  ),
  together,
  inTurns,
});

export async function evenings(job: Job, setting: Setting, recorded: Sides): Promise<Evenings> {
  const [online, apart] = ['together', 'turns'].map((side) => join(setting.directory, side)) as [
    string,
    string,
  ];
  const together = await recorded.once('evenings/together', () =>
    sideOf(job, online, 0, () =>
      trainPeers(job, setting.model, { ...setting, murmur: setting.murmur(), directory: online }),
    ),
  );
  const inTurns = await recorded.once('evenings/turns', () =>
    sideOf(job, apart, (turns.count - 1) % job.peers.length, () =>
      takeTurns(job, { ...setting, directory: apart }, together),
    ),
  );
  console.table(inTurns.turns);
  return figuresOf(together, inTurns);
}

export function carriedOverEvenings(recorded: Sides): Evenings | undefined {
  const [together, inTurns] = ['together', 'turns'].map((side) =>
    recorded.carriedOver<Scored>(`evenings/${side}`),
  );
  return together && inTurns && figuresOf(together, inTurns);
}
