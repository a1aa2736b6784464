import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import { evaluate, join, train, trainPersonal } from '@murmuration/run';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const classes = ['angina', 'infarct', 'asthma', 'pneumonia'];
const columns = { glucose: { min: 0, max: 200 }, pulse: { min: 0, max: 200 }, diagnosis: classes };

/** The pulse tells the two pairs of classes apart, imperfectly. Sites differ in the glucose that divides a pair. */
function writeRows(name, pair, threshold) {
  const random = createRandom(name);
  const rows = Array.from({ length: 600 }, () => {
    const glucose = random.below(200);
    return [
      glucose,
      60 * pair + random.below(50) + random.below(50),
      classes[2 * pair + Number(glucose > threshold)],
    ];
  });
  writeFileSync(`${name}.csv`, ['glucose,pulse,diagnosis', ...rows].join('\n'));
}

virtualTest("a personal classifier keeps the other sites' classes", async (t) => {
  enterFolder(t);
  writeFileSync('schema.json', JSON.stringify({ label: 'diagnosis', columns }));
  for (const [name, pair, threshold] of [
    ['a', 0, 70],
    ['b', 1, 100],
    ['c', 0, 130],
    ['own', 0, 70],
    ['other', 1, 100],
  ])
    writeRows(name, pair, threshold);
  const site = (name) => ({ ...peerOptions, directory: name, data: [`${name}.csv`] });
  const run = { schema: 'schema.json', minPeers: 3, rounds: 120, seed: 1 };
  const { link, peer } = await train({ ...site('a'), ...run, set: { 'personal.epochsMax': 20 } });
  const peers = [peer, (await join(link, site('b'))).peer, (await join(link, site('c'))).peer];
  await Promise.all(
    peers.map((each) => new Promise((end) => each.on(({ kind }) => kind === 'ended' && end()))),
  );
  await Promise.all(peers.map((each) => each.stop()));

  assert.ok((await trainPersonal({ directory: 'a', threads: 1 })).steps > 0);
  const accuracies = async (personal) =>
    (await evaluate({ directory: 'a', data: ['own.csv', 'other.csv'], personal })).map(
      ({ classification }) => classification.accuracy,
    );
  const [[own, other], [ownAfter, otherAfter]] = [await accuracies(false), await accuracies(true)];
  t.diagnostic(`own ${own} → ${ownAfter}, other ${other} → ${otherAfter}`);
  assert.ok(ownAfter > own + 0.03, `${own}, then ${ownAfter}`);
  assert.ok(other > 0.7 && otherAfter > other - 0.05, `${other}, then ${otherAfter}`);
});
