/** Friends who are online at different times, as whole peers with a tiny chat model in virtual time. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom, hour, minute, second } from '@murmuration/base';
import { amend, backUp, join as joinRun, openChat, restore, train } from '@murmuration/run';
import { removeTree } from '@murmuration/system';
import { readCheckpoint } from '../../packages/engine/src/disk/checkpoint.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { inWorld } from '../world/world.ts';
import { peerOptions } from './local-peer.ts';

const words = Array.from({ length: 600 }, (_, at) => `w${100 + at}`);
const chatsOf = (count, chatOf) => {
  const random = createRandom(`${count}`);
  const draw = (length) => Array.from({ length }, () => words[4 + random.below(596)]).join(' ');
  return Array.from({ length: count }, (_, at) => chatOf(draw, at));
};
/** The last word of a prompt decides its label. */
const labelled = (kind, count = 300) =>
  chatsOf(count, (draw) => ({ prompt: `${draw(2)} ${words[kind]}`, completion: words[2 + kind] }));

function ownerIn(world, name, chats) {
  const machine = world.machine(name);
  const [directory, file] = ['peer', 'chats.jsonl'].map((each) => join(machine.home, each));
  const events = [];
  let [peer, own] = [];
  const owner = {
    machine,
    directory,
    of: (kind) => events.filter((event) => event.kind === kind),
    status: () => owner.of('status').at(-1)?.status,
    call: (operation, options = {}) => machine.spawn().run(() => operation({ directory, ...options })),
    write: (all) => writeFileSync(file, all.map((chat) => JSON.stringify(chat)).join('\n')),
    async start(options = {}, link = undefined) {
      events.length = 0;
      const request = {
        ...peerOptions,
        listen: [`/ip4/127.0.0.1/tcp/${name === 'founder' ? 4001 : 4002}`],
        device: 'cpu',
        directory,
        data: [file],
        memorize: false,
        onEvent: (event) => events.push(event),
        ...options,
      };
      own = machine.spawn();
      const model = join(world.folder, 'model');
      const started = await own.run(() =>
        link ? joinRun(link, request) : train({ model, replay: 0, ...request }),
      );
      ({ peer } = started);
      return started.link;
    },
    stop: () => own.run(() => peer.stop()),
    async until(isTrue) {
      while (!isTrue()) await world.wait(second / 4);
    },
    contributes: (count) => owner.until(() => owner.of('certified').filter(({ own }) => own).length >= count),
    async fillsItsBound() {
      await owner.until(
        () => owner.status()?.withoutQuorum?.steps >= owner.status()?.withoutQuorum?.stepsMax,
      );
      return owner.status().withoutQuorum.steps;
    },
    async labels(kind) {
      const chat = await openChat({ directory, temperature: 0 });
      const answer = await chat.ask(`w150 w151 ${words[kind]}`);
      await chat.close();
      return answer === words[2 + kind];
    },
  };
  owner.write(chats);
  return owner;
}

const story = (tell) => () =>
  inWorld(
    async (world) => {
      await writeTinyChatModel(join(world.folder, 'model'), words.join(' '));
      await tell(world, ownerIn(world, 'founder', labelled(0)), ownerIn(world, 'friend', labelled(1)));
    },
    { gradientMs: 500, timeoutMs: hour },
  );

/** The founder closes its lid, and so keeps the vote. */
async function meetAndPart(founder, friend, run = {}, own = {}) {
  const link = await founder.start({ minPeers: 2, ...run });
  await friend.start(own, link);
  await friend.contributes(1);
  founder.machine.crash();
  return link;
}

/** The last array of a checkpoint before the shared second moments. */
function withheldBy({ directory }) {
  const { state, lengths, arrays, close } = readCheckpoint(join(directory, 'engine'));
  const all = lengths.map(() => new Float32Array(arrays.take()));
  close();
  return state.withholds && all.at(state.moments ? -2 : -1);
}

const longestDelta = (owner) => Math.max(0, ...owner.of('contributed').map(({ steps }) => steps));

test(
  'a peer without a quorum trains up to a bound, keeps that through a crash and a backup, and shares it at the next meeting',
  story(async (world, founder, friend) => {
    const link = await meetAndPart(founder, friend);
    const steps = await friend.fillsItsBound();
    assert.ok(steps > 60, `${steps} steps`);
    await world.wait(5 * minute);
    assert.equal(friend.status().withoutQuorum.steps, steps);
    assert.equal(await friend.labels(1), false);

    friend.machine.crash();
    const withheld = withheldBy(friend);
    await friend.start({}, link);
    await friend.fillsItsBound();
    assert.ok(friend.of('status').every(({ status }) => !(status.withoutQuorum?.steps < steps)));
    assert.ok(friend.status().step < steps + 10, 'it has not trained anew');
    await friend.stop();
    const file = join(friend.machine.home, 'backup');
    await friend.call(backUp, { file });
    removeTree(friend.directory);
    await friend.call(restore, { file });
    const change = Math.hypot(...withheldBy(friend).map((value, at) => value - withheld[at]));
    assert.ok(change < Math.hypot(...withheld) / 5, 'only the steps that the crash lost are added');

    await founder.start();
    await friend.start({}, link);
    await friend.contributes(8);
    assert.ok(longestDelta(friend) >= steps);
    assert.deepEqual(
      friend.of('offline-steps-sent').map((each) => each.steps),
      [longestDelta(friend)],
    );
    assert.equal(friend.status().withoutQuorum, undefined);
    await friend.stop();
    assert.equal(await friend.labels(1), true);
    assert.equal(withheldBy(friend), undefined);
  }),
);

test(
  'a peer trains alone if its friend leaves before it has caught up',
  story(async (_world, founder, friend) => {
    const link = await founder.start({ minPeers: 2 });
    await friend.start({}, link);
    await friend.contributes(1);
    await friend.stop();
    await founder.contributes(30);
    const statuses = [];
    function onEvent({ kind, round, status }) {
      if (status) statuses.push(status);
      if (kind === 'certified' && round === 20) founder.machine.crash();
    }
    await friend.start({ onEvent }, link);
    await friend.until(() => statuses.length > 60);
    const { phase, withoutQuorum } = statuses.at(-1);
    assert.equal(phase, 'syncing');
    assert.ok(withoutQuorum?.steps > 30, JSON.stringify(withoutQuorum));
    await friend.stop();
    await founder.start();
    await friend.start({}, link);
    await friend.contributes(2);
    assert.ok(longestDelta(friend) >= withoutQuorum.steps);
  }),
);

test(
  'steps without a quorum that make the model recite never leave, also after the data have changed',
  story(async (_world, founder, friend) => {
    friend.write(chatsOf(12, (draw) => ({ prompt: draw(2), completion: draw(24) })));
    const run = { rounds: 200, batch: 4, steps: 4, learningRate: 0.01 };
    const link = await meetAndPart(founder, friend, run, {
      set: { 'schedule.exposureMax': 0, 'schedule.exposureCeiling': 0 },
    });
    await friend.until(() => friend.status().rests?.reason === 'recites');
    assert.ok(friend.status().withoutQuorum.steps > 8);
    await friend.stop();
    friend.write(labelled(1));
    await founder.start();
    await friend.start({}, link);
    await friend.contributes(3);
    assert.equal(longestDelta(friend), 4);
  }),
);

test(
  'private steps without a quorum are charged when they leave, and some of the budget remains for the meeting',
  story(async (_world, founder, friend) => {
    friend.write(labelled(1, 600));
    await meetAndPart(founder, friend, {}, { privacy: { epsilon: 8, delta: 1e-5, unit: 'row' } });
    const steps = await friend.fillsItsBound();
    const { spent } = friend.status().privacy;
    assert.ok(spent < 3, `ε is ${spent} before the meeting`);
    await founder.start();
    await friend.until(() => longestDelta(friend) >= steps);
    await friend.until(() => friend.status().privacy.roundsLeft === 0);
    const sent = friend.of('contributed');
    assert.ok(sent.length - sent.findIndex((each) => each.steps >= steps) > 8);
    assert.equal(
      sent.reduce((sum, each) => sum + each.steps, 0),
      80,
    );
    assert.ok(friend.status().privacy.spent > 7.9 && friend.status().privacy.spent <= 8);
  }),
);

test(
  'an amendment drops the steps without a quorum, and their peer makes them again',
  story(async (_world, founder, friend) => {
    const link = await meetAndPart(founder, friend);
    const steps = await friend.fillsItsBound();
    await friend.stop();
    await founder.start();
    await founder.contributes(2);
    await founder.call(amend, { learningRate: 0.001, confirm: async () => true });
    await founder.contributes(10);
    await friend.start({}, link);
    await friend.contributes(4);
    assert.equal(longestDelta(friend), 1);
    founder.machine.crash();
    assert.ok((await friend.fillsItsBound()) > steps - 10);
  }),
);
