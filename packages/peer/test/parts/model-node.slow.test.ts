import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { nameBlob } from '@murmuration/base';
import { editionOf, findPart } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { offerOf, trunkOf } from '../../../../test/offered-parts.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { until } from '../../../../test/until.ts';
import { startKeeper } from './model-nodes.ts';

/** Its weights are several chunks. */
const trunk = trunkOf('model', 200_000);

async function keeperOf(
  t: TestContext,
  keepsAll: boolean,
  known?: Awaited<ReturnType<typeof startKeeper>>,
  more = {},
) {
  let stop = async () => {};
  t.after(() => stop());
  const directory = temporaryFolder(t);
  const keeper = await startKeeper(directory, trunk, () => keepsAll, known?.node, more);
  stop = keeper.stop;
  return { ...keeper, directory };
}

test('offers reach all nodes, weights only the keepers, and a withdrawal deletes them', async (t) => {
  const founder = await keeperOf(t, false);
  const [keeper, other] = [await keeperOf(t, true, founder), await keeperOf(t, false, founder)];
  const wolof = offerOf(trunk, 'wolof');
  await founder.offer(wolof);
  await until('all know both holders', () => {
    const [part] = other.catalog.parts();
    return part !== undefined && other.node.keeper.holdersOf(part).length === 2;
  });
  assert.deepEqual(readFileSync(keeper.catalog.weightsPath(wolof)), Buffer.from(wolof.weights));
  assert.equal(other.catalog.weightsPath(wolof), undefined);
  const book = openStore({ directory: founder.directory, readOnly: true });
  const line = book.sent().find(({ name }) => name === wolof.tensors);
  book.close();
  assert.deepEqual([line?.kind, line?.bytes >= wolof.weights.length], ['state', true]);

  await founder.offer(offerOf(trunk, 'wolof', { number: 2, withdraws: true }));
  await until('it is gone', () =>
    [keeper, other].every(({ catalog }) => editionOf(catalog).parts.length === 0),
  );
  await until('the weights are deleted', () => keeper.catalog.weightsPath(wolof) === undefined);
});

test('a keeper serves no changed byte, and deletes the file', async (t) => {
  const founder = await keeperOf(t, false);
  const other = await keeperOf(t, false, founder);
  const wolof = offerOf(trunk, 'wolof');
  await founder.offer(wolof);
  const file = founder.catalog.weightsPath(wolof);
  writeFileSync(file, wolof.weights.with(500_000, wolof.weights[500_000] ^ 1));
  await until('the offer is there', () =>
    other.catalog.parts().some((part) => other.node.keeper.holdersOf(part).length > 0),
  );
  await assert.rejects(other.node.keeper.fetchWeights(findPart(other.catalog, 'wolof')), {
    code: 'part-unavailable',
  });
  assert.equal(founder.catalog.weightsPath(wolof), undefined);
});

test("a keeper does not serve the deltas and states of its directory's own run", async (t) => {
  const founder = await keeperOf(t, false);
  const other = await keeperOf(t, false, founder);
  const delta = Uint8Array.of(1, 2, 3);
  const store = openStore({ directory: founder.directory });
  await store.putBlob(nameBlob(delta).cid, delta);
  store.close();
  const { network } = other.node;
  await until('they are connected', () => network.connected().length > 0);
  assert.ok(await network.fetchBlob(trunk.runId, { bytesMax: 100_000 }));
  await assert.rejects(network.fetchBlob(nameBlob(delta).cid, { bytesMax: 100 }), { code: 'unavailable' });
});

test('a keeper with room for one part follows its offers, and takes another after its withdrawal', async (t) => {
  const founder = await keeperOf(t, false);
  let isFull = false;
  const keeper = await keeperOf(t, true, founder, {
    roomBytes: () =>
      1_200_000 - 800_000 * keeper.catalog.parts().filter(({ state }) => state && has(state)).length,
    onFull: () => {
      isFull = true;
    },
  });
  const has = (state) => keeper.catalog.weightsPath(state) !== undefined;
  const [wolof, akan, newer] = [
    offerOf(trunk, 'wolof'),
    offerOf(trunk, 'akan'),
    offerOf(trunk, 'wolof', { number: 2 }),
  ];
  await founder.offer(wolof);
  await until('it has the first', () => has(wolof));
  await founder.offer(akan);
  await until('it has decided', () => isFull || has(akan));
  await founder.offer(newer);
  await until('it has used the room', () => has(newer) || has(akan));
  assert.equal(has(akan), false);
  await founder.offer(offerOf(trunk, 'wolof', { number: 3, withdraws: true }));
  await until('it has the second', () => has(akan));
});
