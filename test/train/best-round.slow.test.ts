import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import {
  amend,
  backUp,
  bestRound,
  evaluate,
  exportModel,
  join,
  openNewestModel,
  restore,
  saveModel,
  train,
  verify,
} from '@murmuration/run';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const words =
  'old new red small quiet boat harbor garden window letter river baker sailor winter market bread'.split(
    ' ',
  );
const model = { width: 32, layers: 1, heads: 2, context: 32, batch: 8, learningRate: 0.01, seed: 1 };

function writeText(name, sentences) {
  const random = createRandom(name);
  const sentence = () =>
    `Then ${Array.from({ length: 8 }, () => words[random.below(words.length)]).join(' ')}.\n`;
  writeFileSync(`${name}.txt`, Array.from({ length: sentences }, sentence).join(''));
}

const site = (name) => ({ ...peerOptions, directory: name, data: [`${name}.txt`], serves: true });
const converged = (peer) =>
  new Promise((resolve) => peer.on((event) => event.kind === 'converged' && resolve(event.round)));
const lossOf = async (directory, choice = {}) =>
  (await evaluate({ directory, data: ['test.txt'], examples: 0, ...choice }))[0].loss;

virtualTest(
  'the peers of a run that has overfitted all use its best round, until one has new data',
  async (t) => {
    enterFolder(t);
    for (const [name, sentences] of Object.entries({ a: 20, b: 24, test: 60 })) writeText(name, sentences);
    const events = [];
    const onEvent = (event) => events.push(event);
    const { link, peer: founder } = await train({ ...site('a'), ...model, minPeers: 2, onEvent });
    t.after(() => founder.stop());
    const followed = await openNewestModel({ directory: 'a' });
    t.after(() => followed.close());
    const { peer: friend } = await join(link, site('b'));
    t.after(() => friend.stop());
    const [last] = await Promise.all([founder, friend].map(converged));

    const [ofA, ofB] = [await bestRound('a'), await bestRound('b')];
    const { agreed } = ofA;
    assert.ok(agreed < last, `${agreed} of ${last}`);
    assert.deepEqual([ofB.agreed, Math.max(ofA.best.round, ofB.best.round)], [agreed, agreed]);
    const [loss, latest] = [await lossOf('a'), await lossOf('a', { round: last })];
    t.diagnostic(`loss ${loss} in round ${agreed}, and ${latest} in round ${last}`);
    assert.ok(loss < latest / 1.02, `${loss} against ${latest}`);
    assert.equal(await lossOf('b'), loss);
    assert.equal((await followed.newest()).round, agreed);
    assert.equal((await exportModel({ directory: 'b', file: 'b.onnx' })).round, agreed);
    assert.partialDeepStrictEqual(
      await saveModel({ directory: 'b', path: 'b-model', kind: 'transformers' }),
      {
        round: agreed,
        rounds: last,
      },
    );
    assert.equal((await verify({ directory: 'b' })).fault, undefined);
    for (const name of ['a', 'b']) {
      await backUp({ directory: name, file: `${name}.murmur` });
      await restore({ directory: `restored-${name}`, file: `${name}.murmur` });
      assert.equal(await lossOf(`restored-${name}`), loss);
    }

    assert.match(events.find(({ kind }) => kind === 'documents').beginning, /^Then /);
    assert.doesNotMatch(JSON.stringify(events), /Then /);

    const again = Promise.all([founder, friend].map(converged));
    await amend({ directory: 'a', learningRate: 0.005, confirm: () => true });
    const [later] = await again;
    assert.ok(later > last);
    assert.deepEqual([await lossOf('a'), await lossOf('b')], [loss, loss]);

    writeText('b', 60);
    await converged(founder);
    assert.ok((await followed.newest()).round > later);
    await Promise.all([founder.stop(), friend.stop()]);
  },
);

// With these seeds, the loss rises and then falls below its earlier minimum.
for (const seed of [18, 23, 24])
  virtualTest(
    `a last round that is the best one is not given up for an earlier one: seed ${seed}`,
    async (t) => {
      enterFolder(t);
      writeText('a', 20);
      await writeTinyChatModel('model', `Then ${words.join(' ')} .`);
      const { peer } = await train({
        ...site('a'),
        model: 'model',
        memorize: false,
        learningRate: 0.2,
        seed,
      });
      t.after(() => peer.stop());
      await converged(peer);
      const { agreed, best, rounds } = await bestRound('a');
      const { loss } = rounds.find(({ round }) => round === agreed) ?? rounds.at(-1);
      assert.ok(rounds[1].loss > 1.02 * rounds[0].loss && loss <= 1.02 * best.loss, JSON.stringify(rounds));
      await peer.stop();
    },
  );
