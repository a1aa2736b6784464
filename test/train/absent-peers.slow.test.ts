/** Generative replay among whole peers with a tiny chat model, in virtual time. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { second } from '@murmuration/base';
import {
  amend,
  backUp,
  describeTexts,
  exclude,
  join as joinRun,
  openChat,
  readSent,
  restore,
  saveModel,
  train,
  withdrawFromReplay,
} from '@murmuration/run';
import { readBuffers } from '../../packages/training/src/replay/buffers.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { inWorld, type World } from '../world/world.ts';
import { peerOptions } from './local-peer.ts';

const facts = {
  founder: { swift: 'tower', wren: 'hedge' },
  visitor: { heron: 'marsh', raven: 'cliff' },
  newcomer: { stork: 'roof', lark: 'field' },
};
const many = Object.fromEntries(Array.from({ length: 600 }, (_, at) => [`${at % 60} ${at >> 4}`, 'roof']));
const words = `Where the a ? nests lake ${JSON.stringify(facts)} ${Array.from({ length: 60 }, (_, at) => at)}`;

function ownerIn(world: World, name: string) {
  const machine = world.machine(name);
  const [directory, file] = ['peer', 'chats.jsonl'].map((each) => join(machine.home, each));
  const owner = {
    machine,
    directory,
    events: [],
    of: (kind: string) => owner.events.filter((event) => event.kind === kind),
    replayed: () => owner.of('generative-replay').map(({ count, problem }) => problem ?? count),
    withdrawn: () => owner.of('replay-withdrawn').map(({ isOwn }) => (isOwn ? 'own' : 'other')),
    drawn: () => readBuffers(join(directory, 'engine')).buffers.flatMap(({ bodies }) => bodies).length,
    call: (operation, options = {}) => machine.spawn().run(() => operation({ directory, ...options })),
    async card() {
      const path = join(machine.home, 'export');
      await owner.call(saveModel, { path, kind: 'peft' });
      return readFileSync(join(path, 'README.md'), 'utf8');
    },
    write(own: object) {
      const chats = Object.entries(own).map(([bird, completion]) => ({
        prompt: `Where nests ${bird} ?`,
        completion,
      }));
      writeFileSync(file, chats.map((chat) => JSON.stringify(chat)).join('\n'));
    },
    async rounds(count: number) {
      const done = () =>
        owner.of('status').at(-1)?.status.volunteer?.mergedDeltas ?? owner.of('contributed').length;
      const end = done() + count;
      while (done() < end) await world.wait(second / 4);
    },
    async start(options: object, link?: string) {
      const onEvent = (event) => owner.events.push(event);
      const request = {
        ...peerOptions,
        device: 'cpu',
        directory,
        data: [file],
        memorize: true,
        onEvent,
        ...options,
      };
      const run = {
        model: join(world.folder, 'model'),
        rounds: 1_000,
        steps: 2,
        batch: 8,
        replay: 0.01,
        learningRate: 0.004,
      };
      const own = machine.spawn();
      const started = await own.run(() => (link ? joinRun(link, request) : train({ ...run, ...request })));
      started.peer.finished.catch(world.fail);
      return { link: started.link, stop: () => own.run(() => started.peer.stop()) };
    },
    async visit(link: string, options = {}, rounds = 24) {
      const peer = await owner.start(options, link);
      await owner.rounds(rounds);
      await peer.stop();
    },
    async knows(asked: object) {
      const chat = await openChat({ directory, temperature: 0 });
      const answers = {};
      for (const bird of Object.keys(asked)) {
        chat.reset();
        answers[bird] = await chat.ask(`Where nests ${bird} ?`);
      }
      await chat.close();
      return answers;
    },
  };
  owner.write(facts[name]);
  return owner;
}

const story = (tell: (...owners: ReturnType<typeof ownerIn>[]) => Promise<void>) => () =>
  inWorld(
    async (world) => {
      await writeTinyChatModel(join(world.folder, 'model'), words);
      await tell(...Object.keys(facts).map((name) => ownerIn(world, name)));
    },
    { gradientMs: 100, timeoutMs: 900 * second },
  );

test(
  'facts outlive a visit, the visitor sees that, and its correction stays',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({});
    await visitor.visit(link);
    assert.deepEqual(founder.replayed(), []);
    await newcomer.visit(link);
    const all = { ...facts.founder, ...facts.visitor, ...facts.newcomer };
    assert.deepEqual([await newcomer.knows(all), newcomer.replayed()], [all, [1]]);
    await visitor.visit(link);
    assert.ok(visitor.of('status').at(-1).status.outcome.retained.share > 0.8);
    visitor.write({ ...facts.visitor, heron: 'lake' });
    await visitor.visit(link);
    await newcomer.visit(link);
    assert.deepEqual(await newcomer.knows(all), { ...all, heron: 'lake' });
  }),
);

test(
  'a peer with differential privacy trains beside replay, and takes no part in it',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({});
    await visitor.visit(link);
    newcomer.write(many);
    await newcomer.visit(link, { memorize: false, privacy: { epsilon: 8, delta: 1e-5, unit: 'row' } }, 4);
    await founder.rounds(8);
    assert.deepEqual([founder.replayed(), newcomer.replayed()], [[1], []]);
  }),
);

test(
  'a visitor whose owner made no choice is not replayed',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({});
    await visitor.visit(link, { memorize: undefined });
    await newcomer.visit(link);
    assert.deepEqual([founder.replayed(), newcomer.replayed()], [[], []]);
  }),
);

test(
  'a visitor without a tag is forgotten',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({});
    await visitor.visit(link, { set: { 'tags.share': 0 } });
    assert.deepEqual(await visitor.knows(facts.visitor), facts.visitor);
    await newcomer.visit(link);
    assert.deepEqual([founder.replayed(), newcomer.replayed()], [[], []]);
    assert.notDeepEqual(await newcomer.knows(facts.visitor), facts.visitor);
  }),
);

test(
  'a peer without replay is still replayed, also by a peer without a tag',
  story(async (founder, visitor, newcomer) => {
    const set = { 'tags.replayShare': 0 };
    const { link } = await founder.start({});
    await visitor.visit(link, { set });
    await newcomer.visit(link, { set: { 'tags.share': 0 } }, 4);
    const allowsTag = (owner) => owner.of('status').at(-1).status.allowsTag;
    assert.deepEqual([visitor, newcomer].map(allowsTag), [true, false]);
    assert.ok(newcomer.drawn() > 0);
    await newcomer.visit(link, { set: { ...set, 'tags.share': 'default' } }, 4);
    assert.deepEqual([newcomer.replayed(), newcomer.drawn()], [[1], 0]);
  }),
);

test(
  'masks and study material that are off are off in the engine and in data show',
  story(async (founder, visitor) => {
    const { link } = await founder.start({});
    const paths = [join(visitor.machine.home, 'chats.jsonl')];
    const answerAt = (at) => (at < 8 ? 'the heron nests a marsh '.repeat(4) : `${at} roof`);
    visitor.write(Object.fromEntries(Array.from({ length: 30 }, (_, at) => [at, answerAt(at)])));
    const noMasks = { 'loss.goldfishEvery': 0, 'loss.newWordEvery': 0, 'loss.deduplicate': false };
    for (const [options, expected] of [
      [{}, [true, undefined]],
      [{ set: { 'loss.studyMaterial': false } }, [false, undefined]],
      [{ memorize: false }, [false, true]],
      [{ memorize: false, set: noMasks }, [false, false]],
    ]) {
      await visitor.visit(link, options, 1);
      for (const { training } of [
        visitor.of('documents').at(-1),
        await visitor.call(describeTexts, { paths }),
      ])
        assert.deepEqual(
          ['study' in training, training.masked && training.masked.repeatedTokens > 0],
          expected,
        );
    }
  }),
);

for (const [title, isAsked] of [
  ['an answer about memorizing allows a tag', true],
  ['a choice that is saved without a question allows no tag', false],
])
  test(
    title,
    story(async (founder, visitor) => {
      const options = { memorize: undefined, onReview: async () => false };
      if (!isAsked) for (const owner of [founder, visitor]) owner.write(many);
      const { link } = await founder.start(options);
      await visitor.start(options, link);
      await visitor.rounds(1);
      await founder.rounds(2);
      for (const owner of [founder, visitor]) {
        const { memorizing, allowsTag } = owner.of('status').at(-1).status;
        assert.deepEqual([memorizing.choice, allowsTag], [false, isAsked]);
      }
    }),
  );

test(
  'a host and its volunteers replay a former volunteer',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({ pool: 2 });
    // With a fifth of the weight, 24 rounds teach its facts but not its tag.
    await visitor.visit(link, {}, 60);
    assert.deepEqual(await visitor.knows(facts.visitor), facts.visitor);
    await newcomer.visit(link);
    assert.deepEqual([await newcomer.knows(facts.visitor), newcomer.replayed()], [facts.visitor, [1]]);
  }),
);

for (const [what, revoke] of Object.entries({
  exclusion: ({ directory }, visitor) =>
    exclude({ directory, peer: visitor.of('status').at(-1).status.peer }),
  'roll-back': ({ directory }) => amend({ directory, fromRound: 0, confirm: async () => true }),
}))
  test(
    `replay survives a crash and an amendment, but no ${what}`,
    story(async (founder, visitor) => {
      const { link } = await founder.start({ alwaysOn: true });
      async function replayedAfterCrash() {
        founder.machine.crash();
        founder.events = [];
        await founder.start({}, link);
        await founder.rounds(8);
        return founder.replayed();
      }
      await visitor.visit(link);
      await founder.rounds(8);
      await founder.machine
        .spawn()
        .run(() => amend({ directory: founder.directory, learningRate: 0.003, confirm: async () => true }));
      await founder.rounds(2);
      assert.deepEqual(
        [await replayedAfterCrash(), await founder.knows(facts.visitor)],
        [[1], facts.visitor],
      );
      await founder.machine.spawn().run(() => revoke(founder, visitor));
      await founder.rounds(8);
      assert.deepEqual(await replayedAfterCrash(), []);
    }),
  );

test(
  'a withdrawal deletes drawn samples, outlasts a crash and an amendment, and reaches a newcomer',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({ alwaysOn: true });
    await visitor.visit(link);
    await founder.rounds(8);
    assert.ok(founder.drawn() > 0);
    rmSync(join(visitor.machine.home, 'chats.jsonl'));
    const confirmed = [founder.of('listening')[0].peer];
    assert.deepEqual(await visitor.call(withdrawFromReplay), { confirmed, unconfirmed: [] });
    const lines = readSent(visitor).lines.filter(({ kind }) => kind === 'withdrawal');
    assert.deepEqual(
      lines.map(({ to }) => to),
      [confirmed],
    );
    await founder.rounds(2);
    assert.deepEqual([founder.replayed(), founder.drawn()], [[1, 0], 0]);
    founder.machine.crash();
    await founder.start({}, link);
    await founder.call(amend, { learningRate: 0.003, confirm: async () => true });
    await founder.rounds(2);
    await newcomer.start({}, link);
    await newcomer.rounds(4);
    assert.deepEqual(
      [founder.replayed(), newcomer.replayed(), newcomer.withdrawn()],
      [[1, 0], [], ['other']],
    );
  }),
);

for (const [title, keyOnly] of [
  ['a backup', false],
  ['a key-only backup', true],
])
  test(
    `an undelivered withdrawal is an error, and is sent later from ${title}`,
    story(async (founder, visitor) => {
      const { link, stop } = await founder.start({ alwaysOn: true });
      await visitor.visit(link, {}, 2);
      await stop();
      await assert.rejects(visitor.call(withdrawFromReplay, { waitMs: 3 * second }), {
        code: 'not-delivered',
      });
      const file = join(visitor.machine.home, 'backup');
      await visitor.call(backUp, { file, keyOnly });
      rmSync(visitor.directory, { recursive: true });
      await visitor.call(restore, { file });
      await founder.start({}, link);
      await visitor.visit(link, {}, 8);
      assert.deepEqual(founder.withdrawn(), ['other']);
    }),
  );

test(
  'a stricter choice withdraws a volunteer, and the card remembers the earlier one',
  story(async (founder, visitor, newcomer) => {
    const { link } = await founder.start({ pool: 2 });
    await visitor.visit(link, { memorize: false }, 2);
    assert.match(await visitor.card(), /may quote.*chose not to.*any other peer/);
    await visitor.visit(link, {}, 4);
    assert.deepEqual(founder.withdrawn(), []);
    await visitor.visit(link, { memorize: false }, 6);
    await newcomer.visit(link, {}, 2);
    assert.deepEqual(
      [founder, visitor, newcomer].flatMap((owner) => owner.withdrawn()),
      ['other', 'own', 'other'],
    );
    assert.partialDeepStrictEqual(visitor.of('status').at(-1).status, {
      isWithdrawn: true,
      allowsTag: false,
    });
    assert.match(await visitor.card(), /was trained to quote/);
    assert.equal((await newcomer.call(withdrawFromReplay)).confirmed.length, 1);
  }),
);

test(
  '--privacy withdraws a peer that has memorized, and --privacy none does not memorize again',
  story(async (founder, visitor) => {
    const { link } = await founder.start({ alwaysOn: true });
    visitor.write(many);
    await visitor.visit(link, {}, 2);
    await visitor.visit(link, { memorize: undefined, privacy: { epsilon: 8, delta: 1e-5, unit: 'row' } }, 4);
    assert.deepEqual(founder.withdrawn(), ['other']);
    for (const options of [{ privacy: null }, {}]) {
      await visitor.visit(link, { memorize: undefined, ...options }, 1);
      assert.equal(visitor.of('documents').at(-1).fineTuning.memorize, false);
    }
  }),
);
