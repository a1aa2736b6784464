/** `memorize`, its opposite and `privacy` in one run: whole peers with a tiny chat model, in virtual time. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom, minute, second } from '@murmuration/base';
import { createEngine } from '@murmuration/engine';
import { withPorts } from '@murmuration/peer';
import { presets } from '@murmuration/recipe';
import { join as joinRun, train } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { inWorld, type World } from '../world/world.ts';
import { peerOptions } from './local-peer.ts';

const words = 'swift wren heron crane robin finch raven stork eagle swan owl lark'.split(' ');
/** More declared units than there are make lots small, and most of the budget is gone. */
const wholeBudget = { privacy: { epsilon: 8, delta: 1e-6, unit: 'conversation' }, privacyUnits: 640 };
const shortBudget = { ...wholeBudget, privacySpent: 7.5 };

function ownerIn(world: World, name: string) {
  const machine = world.machine(name);
  const [directory, file] = ['peer', 'chats.jsonl'].map((each) => join(machine.home, each));
  const random = createRandom(name);
  const text = () => Array.from({ length: 5 }, () => words[random.below(words.length)]).join(' ');
  const chat = () => JSON.stringify({ prompt: `${text()} ?`, completion: text() });
  const watched = async (init) => {
    const engine = await createEngine(init);
    const open = (genesis) => engine.open(genesis).then((state) => owner.opened.push(state) && state);
    return { ...engine, open, train: (plan) => world.wait(owner.delayMs).then(() => engine.train(plan)) };
  };
  const owner = {
    machine,
    directory,
    delayMs: 0,
    opened: [],
    events: [],
    of: (kind: string) => owner.events.filter((event) => event.kind === kind),
    write: () => writeFileSync(file, Array.from({ length: name === 'clinic' ? 24 : 2 }, chat).join('\n')),
    async until(kind: string, count = 1) {
      while (owner.of(kind).length < count) await world.wait(second / 4);
    },
    async start(options: object, link?: string) {
      const onEvent = (event) => owner.events.push({ ...event, atMs: world.timeline.nowMs });
      const request = { ...peerOptions, device: 'cpu', directory, data: [file], onEvent, ...options };
      const begin = () =>
        link ? joinRun(link, request) : train({ model: join(world.folder, 'model'), ...request });
      const started = await machine.spawn().run(() => withPorts({ createEngine: watched }, begin));
      started.peer.finished.catch(world.fail);
      return started;
    },
  };
  owner.write();
  return owner;
}

type Owner = ReturnType<typeof ownerIn>;

const story = (tell: (...owners: Owner[]) => Promise<void>) => () =>
  inWorld(
    async (world) => {
      await writeTinyChatModel(join(world.folder, 'model'), `${words.join(' ')} ?`, { width: 8, layers: 1 });
      await tell(...['founder', 'friend', 'clinic'].map((name) => ownerIn(world, name)));
    },
    { gradientMs: 100, timeoutMs: 20 * minute },
  );

const stepsOf = (owner: Owner) => owner.of('contributed').map(({ steps }) => steps);
const ownRounds = (owner: Owner) => owner.of('certified').filter(({ own }) => own);
const studies = (owner: Owner) => owner.opened[0].documents.training.study !== undefined;

function assertOwnPlan(owner: Owner): void {
  const { rate, stepsLeft } = owner.opened[0].privacy;
  assert.equal(rate, presets['private-guest'].privacy.lotSize / wholeBudget.privacyUnits);
  assert.ok(stepsLeft > 2 && stepsLeft <= presets['private-guest'].privacy.steps, `${stepsLeft} steps`);
  assert.deepEqual(stepsOf(owner), Array(stepsLeft).fill(1));
}

for (const [kind, run, check] of [
  ['run', {}, test],
  ['part', { name: 'birds', part: {}, alwaysOn: true, serves: false }, test],
])
  check(
    `three choices train one ${kind} until it converges`,
    story(async (founder, friend, clinic) => {
      const { link, peer } = await founder.start({ ...run, memorize: true, steps: 4, batch: 2, minPeers: 3 });
      const others = [await friend.start({ memorize: false }, link), await clinic.start(shortBudget, link)];
      await Promise.all([peer.finished, ...others.map((other) => other.peer.finished)]);
      assert.deepEqual([founder, friend, clinic].map(studies), [true, false, false]);
      assertOwnPlan(clinic);
      assert.equal(ownRounds(clinic).length, stepsOf(clinic).length);
      assert.equal(founder.of('certified')[0].authors.length, 3);
      for (const owner of [founder, friend, clinic]) assert.equal(owner.of('converged').length, 1);
    }),
  );

test(
  'three choices train in one pool',
  story(async (founder, friend, clinic) => {
    const { link } = await founder.start({
      memorize: false,
      pool: 4,
      steps: 2,
      batch: 2,
      minRound: 3,
      rounds: 100,
    });
    const volunteers = [await friend.start({ memorize: true }, link), await clinic.start(shortBudget, link)];
    await clinic.until('rests');
    assertOwnPlan(clinic);
    assert.deepEqual([founder, friend, clinic].map(studies), [false, true, false]);
    for (const { peer } of volunteers) assert.ok(peer.status().volunteer.mergedDeltas > 2);
  }),
);

test(
  'the only trainer converges with its last private step, through a crash and changed files',
  story(async (founder, _, clinic) => {
    const { link } = await founder.start({ role: 'observer' });
    await clinic.start(shortBudget, link);
    await clinic.until('contributed', 2);
    clinic.machine.crash();
    clinic.write();
    await (await clinic.start({}, link)).peer.finished;
    assertOwnPlan(clinic);
    clinic.write();
    await (await clinic.start({}, link)).peer.finished;
    assertOwnPlan(clinic);
    const last = ownRounds(clinic).at(-1).round;
    assert.deepEqual(
      clinic.of('converged').map(({ round }) => round),
      [last, last],
    );
    assert.deepEqual([founder.of('converged').length, founder.of('budgets-spent')], [1, []]);
    const store = openStore({ directory: clinic.directory, readOnly: true });
    const best = store.bestState();
    store.close();
    assert.equal(best, undefined);
  }),
);

test(
  'a converged run stays for a private latecomer whose steps outlast grace and lingering',
  story(async (founder, _, clinic) => {
    const { link, peer } = await founder.start({ memorize: true, steps: 4, batch: 2, grace: 1 });
    await founder.until('converged');
    clinic.delayMs = 3 * minute;
    await clinic.start({ ...wholeBudget, privacySpent: 7.8 }, link);
    await peer.finished;
    assertOwnPlan(clinic);
    assert.equal(ownRounds(clinic).length, stepsOf(clinic).length);
  }),
);

test(
  'peers without privacy join a private founder who allows that',
  story(async (founder, friend, clinic) => {
    const { link, peer } = await clinic.start({
      ...wholeBudget,
      rounds: 2,
      minPeers: 3,
      askPrivacy: { asked: null },
    });
    await founder.start({ memorize: true }, link);
    await friend.start({ memorize: false }, link);
    await peer.finished;
    assert.deepEqual([founder, friend, clinic].map(studies), [true, false, false]);
    assert.equal(clinic.of('certified')[0].authors.length, 3);
    assert.equal(clinic.of('ended').length, 1);
  }),
);
