/** What `murmur status` and the dashboard read while friends come and go, of whole peers in virtual time. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { minute, second } from '@murmuration/base';
import { extend, join as joinRun, pictureOf, planJoin, stallOf, train } from '@murmuration/run';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { inWorld, type World } from '../world/world.ts';
import { peerOptions } from './local-peer.ts';

const words = { Ada: 'boat sail mast rope', Bo: 'oven bread flour yeast', Cy: 'hive bee wax comb' };

function friendIn(world: World, nickname: string) {
  const machine = world.machine(nickname);
  const [directory, file] = ['peer', 'chats.jsonl'].map((each) => join(machine.home, each));
  const own = words[nickname].split(' ');
  const chats = Array.from({ length: 64 }, (_, at) => ({
    prompt: `about ${own[at % 4]} ${own[(at >> 2) % 4]} ${own[at >> 4]}`,
    completion: `the ${own[at % 4]}`,
  }));
  writeFileSync(file, chats.map((chat) => JSON.stringify(chat)).join('\n'));
  const request = { ...peerOptions, device: 'cpu', directory, data: [file], memorize: false, nickname };
  const friend = {
    machine,
    look: () => machine.spawn().run(() => pictureOf(directory)),
    plan: (link: string) => machine.spawn().run(() => planJoin(link, request)),
    async until(holds: (picture) => unknown) {
      for (;;) {
        const picture = await friend.look().catch(() => undefined);
        if (picture?.status && holds(picture)) return picture;
        await world.wait(second);
      }
    },
    async start(linkOrSettings: string | object = {}) {
      const process = machine.spawn();
      const serving = { ...request, serves: true };
      const { link, peer } = await process.run(() =>
        typeof linkOrSettings === 'string'
          ? joinRun(linkOrSettings, serving)
          : train({ model: join(world.folder, 'model'), ...linkOrSettings, ...serving }),
      );
      return { link, id: peer.id, stop: () => process.run(() => peer.stop()) };
    },
  };
  return friend;
}

const story = (tell: (world: World, ...friends: ReturnType<typeof friendIn>[]) => Promise<void>) => () =>
  inWorld(
    async (world) => {
      await writeTinyChatModel(join(world.folder, 'model'), `about the ${Object.values(words).join(' ')}`, {
        width: 16,
        layers: 1,
      });
      await tell(world, ...Object.keys(words).map((name) => friendIn(world, name)));
    },
    { gradientMs: 2_000, timeoutMs: 30 * minute },
  );

const endless = { rounds: 100_000, steps: 2 };
const trainTogether = ({ peers }) => peers.filter(({ tokensPerSecond }) => tokensPerSecond > 0).length === 2;
const stateOf = ({ peers }, name: string) => peers.find(({ nickname }) => nickname === name)?.state;

test(
  'friends name the absent voter, also after a restart, and have no speed once they have trained their bound alone',
  story(async (world, ada, bo, cy) => {
    const { link, id } = await ada.start({ ...endless, rounds: 40 });
    const visit = await bo.start(link);
    await bo.until(trainTogether);
    ada.machine.crash();
    const waitsFor = { cause: 'quorum', peers: [{ peer: id, nickname: 'Ada' }], needed: 1 };
    const alone = await bo.until(({ status }) => status.waitsFor && status.withoutQuorum?.steps > 8);
    assert.ok(alone.status.tokensPerSecond > 0);
    assert.deepEqual([stateOf(alone, 'Ada'), stateOf(alone, 'Bo')], ['offline', 'training']);
    const waits = async () => {
      const picture = await bo.until(
        ({ status }) => status.waitsFor && status.withoutQuorum?.steps >= status.withoutQuorum?.stepsMax,
      );
      assert.deepEqual(picture.status.waitsFor, waitsFor);
      assert.deepEqual([stateOf(picture, 'Ada'), stateOf(picture, 'Bo')], ['offline', 'idle']);
      assert.equal(picture.status.tokensPerSecond, 0);
      assert.ok(picture.peers.every(({ tokensPerSecond }) => tokensPerSecond === undefined));
      // Scripts and alerts keep their finding.
      assert.ok(stallOf(picture.findings));
    };
    await waits();
    await visit.stop();
    const again = await bo.start();
    await world.wait(10 * second);
    await waits();
    await cy.start(again.link);
    await bo.until((picture) => stateOf(picture, 'Cy'));
    await waits();

    await world.wait(3 * minute);
    await ada.start();
    const back = await bo.until(({ status }) => !status.waitsFor);
    assert.equal(stallOf(back.findings), undefined, 'the pause does not count as a slow round');
    await bo.until(({ round, status }) => round > back.round + 2 && status.tokensPerSecond > 0);
  }),
);

test(
  'rounds continue without the speed of a friend whose lid has closed',
  story(async (_, ada, bo) => {
    const { link } = await ada.start(endless);
    await bo.start(link);
    await ada.until(trainTogether);
    bo.machine.sleep();
    const { round } = await ada.look();
    const later = await ada.until(
      (picture) => picture.round > round + 1 && stateOf(picture, 'Bo') === 'offline',
    );
    assert.equal(later.status.waitsFor, undefined);
    const withSpeed = later.peers.filter(({ tokensPerSecond }) => tokensPerSecond !== undefined);
    assert.deepEqual(
      withSpeed.map(({ nickname }) => nickname),
      ['Ada'],
    );
  }),
);

test(
  'a converged run names the friend who left early, across a restart, until that friend has finished',
  story(async (world, ada, bo) => {
    const first = await ada.start({ steps: 1 });
    const visit = await bo.start(first.link);
    await ada.until(trainTogether);
    await visit.stop();
    const hasConverged = ({ status }) => status.trusted?.converged;
    const unfinished = [{ peer: visit.id, nickname: 'Bo' }];
    const { status, round } = await ada.until(hasConverged);
    assert.deepEqual([status.unfinished, status.waitsFor], [unfinished, undefined]);
    await first.stop();
    await ada.start();
    await world.wait(20 * second);
    assert.deepEqual((await ada.until(hasConverged)).status.unfinished, unfinished);
    await bo.start();
    const done = await ada.until((picture) => picture.status.round > round && hasConverged(picture));
    assert.equal(done.status.unfinished, undefined);
  }),
);

test(
  'a dry run names the base model, and reports the end only once it has come',
  story(async (_, ada, bo) => {
    const { link } = await ada.start({ rounds: 30, steps: 1, name: 'Our run' });
    const before = await bo.plan(link);
    assert.deepEqual([before.baseModel, before.hasEnded], ['unnamed (llama)', false]);
    await ada.until(({ status }) => status.phase === 'ended');
    assert.equal((await bo.plan(link)).hasEnded, true);
    // Beyond the ledger's first mark.
    await ada.machine.spawn().run(() => extend({ directory: join(ada.machine.home, 'peer'), rounds: 200 }));
    await ada.until(({ round }) => round > 30);
    assert.equal((await bo.plan(link)).hasEnded, false);
    await ada.until(({ round }) => round === 200);
    assert.equal((await bo.plan(link)).hasEnded, true);
  }),
);
