/** Whole peers that hand the vote over when they stop, in virtual time. */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { second } from '@murmuration/base';
import type { Peer, PeerEvent } from '@murmuration/peer';
import { amend, backUp, join as joinRun, restore, train } from '@murmuration/run';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { inWorld, type World } from '../world/world.ts';
import { peerOptions } from './local-peer.ts';

const birds = ['swift', 'wren', 'heron', 'raven'];

function ownerIn(world: World, name: string, port: number) {
  const machine = world.machine(name);
  const [directory, file, backup] = ['peer', 'chats.jsonl', 'backup'].map((each) => join(machine.home, each));
  writeFileSync(file, birds.map((bird) => JSON.stringify({ prompt: bird, completion: name })).join('\n'));
  const events: PeerEvent[] = [];
  let process = machine.spawn();
  let peer: Peer;
  const status = () => process.run(async () => peer.status());
  const call = (operation, options = {}) => machine.spawn().run(() => operation({ directory, ...options }));
  return {
    directory,
    status,
    call,
    async start(link?: string, options = {}) {
      const request = {
        ...peerOptions,
        listen: [`/ip4/127.0.0.1/tcp/${port}`],
        device: 'cpu',
        directory,
        data: [file],
        memorize: true,
        handsOver: true,
        onEvent: (event: PeerEvent) => void events.push(event),
        ...options,
      };
      const run = { model: join(world.folder, 'model'), rounds: 1_000, steps: 2, batch: 2 };
      events.length = 0;
      process = machine.spawn();
      const job = await process.run(() => (link ? joinRun(link, request) : train({ ...run, ...request })));
      ({ peer } = job);
      peer.finished.catch(world.fail);
      return job.link;
    },
    async contributes(rounds: number) {
      const done = () => events.filter((event) => event.kind === 'certified' && event.own).length;
      for (const end = done() + rounds; done() < end;) await world.wait(second / 4);
    },
    /** Returns what became of the vote. */
    async stop() {
      await process.run(() => peer.stop());
      return events.find((event) => event.kind === 'stopping')?.vote;
    },
    backUp: () => call(backUp, { file: backup }),
    restore() {
      rmSync(directory, { recursive: true });
      return call(restore, { file: backup });
    },
  };
}

type Owner = ReturnType<typeof ownerIn>;

const story = (tell: (world: World, founder: Owner, friend: Owner) => Promise<void>) => () =>
  inWorld(
    async (world) => {
      await writeTinyChatModel(join(world.folder, 'model'), `${birds.join(' ')} founder friend`);
      await tell(world, ownerIn(world, 'founder', 4001), ownerIn(world, 'friend', 4002));
    },
    { gradientMs: 500, timeoutMs: 1_800 * second },
  );

test(
  'R353 a backup with the only seat, restored after a hand-over, waits for the heir and forks nothing',
  story(async (world, founder, friend) => {
    const link = await founder.start();
    await friend.start(link);
    await friend.contributes(2);
    assert.deepEqual([await friend.stop(), await founder.stop()], ['none', 'kept']);
    await founder.backUp();
    await founder.start();
    await friend.start(link);
    await friend.contributes(2);
    assert.equal(await founder.stop(), 'handed-over');
    await friend.contributes(3);
    assert.equal(await friend.stop(), 'kept');

    const { round } = await founder.restore();
    await founder.start();
    await world.wait(120 * second);
    const waiting = await founder.status();
    assert.deepEqual([waiting.round, waiting.rests?.reason], [round, 'restored']);
    await friend.start(link);
    await founder.contributes(4);
    await friend.contributes(1);
    assert.deepEqual([await founder.stop(), await friend.stop()], ['handed-over', 'kept']);
  }),
);

test(
  'R353 a backup from before the first friend waits for it, and forks nothing',
  story(async (world, founder, friend) => {
    const link = await founder.start();
    await founder.contributes(2);
    await founder.backUp();
    await friend.start(link);
    await friend.contributes(3);
    await friend.stop();
    await founder.stop();
    const { round } = await founder.restore();
    await founder.start();
    await world.wait(120 * second);
    assert.partialDeepStrictEqual(await founder.status(), { round, rests: { reason: 'restored' } });
    await friend.start(link);
    await Promise.all([founder.contributes(2), friend.contributes(2)]);
    await Promise.all([founder.stop(), friend.stop()]);
  }),
);

test(
  'R353 a restored founder that never had a friend continues with --fork',
  story(async (world, founder) => {
    await founder.start();
    await founder.contributes(2);
    assert.equal(await founder.stop(), 'none');
    await founder.backUp();
    const { round } = await founder.restore();
    await founder.start(undefined, { fork: true });
    await world.wait(20 * second);
    assert.ok((await founder.status()).round > round);
    await founder.stop();
  }),
);

test(
  'a founder that has handed its vote over amends only with the heir, and loses none of its rounds',
  story(async (_, founder, friend) => {
    const link = await founder.start();
    await friend.start(link);
    await friend.contributes(2);
    assert.equal(await founder.stop(), 'handed-over');
    await friend.contributes(3);
    const change = { steps: 3, confirm: async () => true };
    await assert.rejects(founder.call(amend, change), /later rounds would be lost/);
    await founder.start();
    await founder.contributes(1);
    const { round } = await friend.status();
    assert.ok((await founder.call(amend, change)).round > round);
    await friend.contributes(3);
    assert.equal(await founder.stop(), 'handed-over');
    await friend.contributes(3);
    await friend.stop();
  }),
);

test(
  'a peer without handsOver neither takes the vote nor hands it over',
  story(async (_, founder, friend) => {
    const link = await founder.start();
    await friend.start(link, { handsOver: undefined });
    await friend.contributes(2);
    assert.deepEqual([await founder.stop(), await friend.stop()], ['kept', undefined]);
  }),
);
