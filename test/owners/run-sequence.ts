/** Each owner gets a machine and a witness. After the steps, the owners end all faults, and the run must recover. */
import { minute, second } from '@murmuration/base';
import { peerOf } from '@murmuration/run';
import { replaceHyperDht } from '../world/dht.ts';
import { inWorld, type World } from '../world/world.ts';
import { actions } from './actions.ts';
import { Journal, Violation } from './journal.ts';
import { type Group, Owner } from './owner.ts';
import { findingsOf, isAway, isLeftWaiting, isSettled } from './progress.ts';
import { allowedPairs, type Outcome, ownersOf, type Sequence } from './sequence.ts';
import { settingOf, taskOf } from './setting.ts';
import { randomTrainer } from './trainer.ts';

const gradientMs = 3 * second;
const lookEveryMs = second / 4;
/** Longer than `status` takes to report a stall. */
const recoveryMs = 3 * minute;
const fastGradientMs = 30;
/** A peer is starved if so much time and so many rounds pass without its work, unless one of its steps takes much of it. */
const starved = { ms: 1 * minute, rounds: 8, stepMsMax: 20 * second };

replaceHyperDht();

async function gather(world: World, sequence: Sequence): Promise<Group> {
  const { features } = sequence;
  const group: Group = {
    world,
    journal: new Journal(world),
    setting: await settingOf(sequence, world.folder),
    owners: [],
  };
  group.owners.push(...ownersOf(features).map((name) => new Owner(name, group)));
  const sites = features.includes('secure') && group.owners.map(({ directory }) => peerOf(directory));
  for (const [at, { name, options, machine, witness }] of group.owners.entries()) {
    Object.assign(
      options,
      sites && { sites },
      features.includes('asked') && {
        onReview() {
          witness.declines = true;
          return false;
        },
      },
      features.includes('study') && !features.includes('asked') && { onReview: () => true },
      name === 'friend' && features.includes('always-on') && { alwaysOn: true },
      features.includes('mixed') &&
        (name === 'friend' ? group.setting.privacy : { memorize: name === 'founder' }),
    );
    if (sites) witness.id = sites[at];
    if (!features.includes('rendezvous')) continue;
    machine.env.MURMUR_RENDEZVOUS = '127.0.0.1:1';
    machine.isBehindNat = !sites && !features.includes('privacy');
  }
  return group;
}

async function perform({ world, journal, owners }: Group, step: string): Promise<boolean> {
  const [action, who, variant] = step.split(' ');
  if (action === 'wait') return world.wait(Math.round(Number(who) * second)).then(() => true);
  const owner = owners.find(({ name }) => name === who) as Owner;
  if (owner.hasVanished) return false;
  // Who uses a laptop opens it first.
  if (!['sleep', 'wake', 'exclude', 'readmit'].includes(action as string)) await actions.wake(owner);
  const isDone = await actions[action as keyof typeof actions](owner, variant);
  if (!isDone) journal.log('  (no effect)');
  owner.witness.look();
  return isDone;
}

/** For a second, owners do what their peers ask for. */
async function attend(world: World, owners: readonly Owner[]): Promise<void> {
  for (const owner of owners) {
    // A latecomer to a run of class sums needs the peer that has the vote.
    if (!owner.witness.hasFinished || owner.witness.status?.probe)
      await actions.start(owner, owner.witness.remedy);
    await actions.accept(owner);
  }
  await world.wait(second);
}

async function awaitContributions({ world, journal, owners }: Group): Promise<void> {
  const present = owners.filter(({ hasVanished }) => !hasVanished);
  // Nobody can take part in the rounds of a peer that is cut off.
  const reachable = present.filter((owner) => !isAway(owner));
  const newestRound = (): number => Math.max(0, ...reachable.map(({ witness }) => witness.round));
  const [round, startMs] = [newestRound(), world.timeline.nowMs];
  let lastRoundMs = startMs;
  const isAwaited = (owner: Owner): boolean =>
    isLeftWaiting(owner) && owner.witness.longestStepMs < starved.stepMsMax;
  // A stall is for `recover` to judge.
  while (
    present.some(isAwaited) &&
    world.timeline.nowMs < Math.min(startMs + starved.ms, lastRoundMs + starved.stepMsMax)
  ) {
    const before = newestRound();
    await attend(world, present);
    if (newestRound() > before) lastRoundMs = world.timeline.nowMs;
  }
  const waiting = present.find(isAwaited);
  const rounds = newestRound() - round;
  journal.check(
    'contribution',
    !waiting || rounds < starved.rounds,
    `${waiting?.name} has no part in ${rounds} rounds`,
  );
}

async function recover({ world, journal, owners }: Group): Promise<void> {
  journal.log('> the faults end');
  let waiting = owners.filter(({ hasVanished }) => !hasVanished);
  for (const owner of waiting) {
    await actions.wake(owner);
    await actions.free(owner);
    if (!owner.data.isOriginal) await actions.edit(owner);
  }
  const [present, healedMs] = [waiting, world.timeline.nowMs];
  const newestRound = Math.max(...present.map(({ witness }) => witness.round));
  while (waiting.length > 0 && world.timeline.nowMs < healedMs + recoveryMs) {
    await attend(world, present);
    const settled = await Promise.all(waiting.map((owner) => isSettled(owner, newestRound)));
    waiting = waiting.filter((_, at) => !settled[at]);
  }
  for (const owner of owners) owner.witness.checkStore();
  const reports = waiting.map(
    async (owner) => `${owner.name} is stuck with ${JSON.stringify(await findingsOf(owner).catch(String))}`,
  );
  journal.check('progress', waiting.length === 0, (await Promise.all(reports)).join('; '));
}

/** Where one feature turns the other off, both must have been asked for, and only the first seen. */
function pairsSeen({ owners }: Group, { features: asked }: Sequence): readonly string[] {
  const seen = new Set(owners.flatMap(({ witness }) => [...witness.features]));
  const isOff = (feature: string): boolean =>
    !seen.has(feature) && !owners.some(({ machine }) => machine.hasUsedDht);
  return allowedPairs
    .filter(({ features }) => features.every((feature) => asked.includes(feature)))
    .filter(
      ({ features: [first, other], verdict }) =>
        seen.has(first) && (verdict === 'off' ? isOff(other) : seen.has(other)),
    )
    .map(({ features }) => features.join('+'));
}

export async function runSequence(sequence: Sequence): Promise<Outcome> {
  let group: Group | undefined;
  const story = async (world: World): Promise<undefined> => {
    group = await gather(world, sequence);
    const { journal, owners } = group;
    for (const { witness } of owners) setInterval(() => witness.look(), lookEveryMs);
    for (const step of sequence.steps) {
      journal.log(`> ${step}`);
      if (await perform(group, step)) journal.exercised.add(step.split(' ').toSpliced(1, 1).join(' '));
    }
    await recover(group);
    await awaitContributions(group);
  };
  const isPaced = taskOf(sequence) === 'fine-tune' && /mixed|privacy/.test(sequence.features.join());
  const stepMs = sequence.features.includes('fast') ? fastGradientMs : gradientMs;
  const programs = { 'random-trainer': randomTrainer(stepMs) };
  const error = await inWorld(story, {
    seed: `${sequence.seed}`,
    // A private step of a pretrained model has a pass for each unit.
    gradientMs: isPaced ? stepMs / 12 : stepMs,
    programs,
    timeoutMs: 10 * minute,
  }).catch((thrown: Error) => thrown);
  if (!group) throw error;
  for (const owner of group.owners) owner.crash();
  const violation =
    error instanceof Violation
      ? { invariant: error.invariant, problem: error.message }
      : error && { invariant: 'survival' as const, problem: `uncaught: ${error.stack}` };
  const { exercised, trace } = group.journal;
  return { ...(violation && { violation }), exercised: [...exercised, ...pairsSeen(group, sequence)], trace };
}
