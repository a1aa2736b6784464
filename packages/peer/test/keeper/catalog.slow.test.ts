import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { offerOf, trunkOf } from '../../../../test/offered-parts.ts';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { Catalog, editionOf, findPart, isModelLink, modelSecretOf } from '../../src/index.ts';
import { readInventory } from '../../src/keeper/inventory.ts';

const trunk = trunkOf('model');

async function catalogOf(t: TestContext, directory = temporaryFolder(t)) {
  const catalog = await Catalog.create(directory, trunk);
  t.after(() => catalog.close());
  const add = ({ bytes, weights }: ReturnType<typeof offerOf>) =>
    catalog.add([[catalog.check(bytes), bytes]], weights);
  return { catalog, add, directory };
}

test('the newest offer counts in any order, and the weights of the others are deleted', async (t) => {
  const [first, second] = [1, 2].map((number) => offerOf(trunk, 'wolof', { number }));
  for (const order of [
    [first, second],
    [second, first],
  ]) {
    const { catalog, add } = await catalogOf(t);
    for (const offer of order) await add(offer);
    assert.equal(findPart(catalog, 'wolof').state.tensors, second.tensors);
    assert.ok(catalog.weightsPath(second));
    assert.equal(catalog.weightsPath(first), undefined);
  }
});

test('a withdrawal deletes one part, and an old offer cannot bring it back', async (t) => {
  const { catalog, add } = await catalogOf(t);
  const [wolof, breton] = [offerOf(trunk, 'wolof'), offerOf(trunk, 'breton')];
  await add(breton);
  const without = editionOf(catalog);
  await add(wolof);
  const file = catalog.weightsPath(wolof);
  await add(offerOf(trunk, 'wolof', { number: 2, withdraws: true }));
  await add(wolof);
  await catalog.addWeights(wolof.tensors, wolof.weights);
  assert.deepEqual(editionOf(catalog), without);
  assert.equal(existsSync(file), false);
  assert.ok(catalog.weightsPath(breton));
  assert.throws(
    () => findPart(catalog, 'wolof'),
    /The part wolof was withdrawn\. Choose from: breton, trunk\./,
  );
});

test('a second part of one name does not take the place of the first', async (t) => {
  const { catalog, add } = await catalogOf(t);
  const both = [offerOf(trunk, 'wolof'), offerOf(trunk, 'wolof', { changes: { nonce: 'f'.repeat(32) } })];
  for (const offer of both) await add(offer);
  assert.throws(() => findPart(catalog, 'wolof'), /Several parts are or were called wolof/);
  for (const { runId } of both) assert.equal(findPart(catalog, `wolof+${runId.slice(-8)}`).runId, runId);
  await add(offerOf(trunk, 'wolof', { number: 2, withdraws: true }));
  assert.throws(() => findPart(catalog, 'wolof'), /Choose from: wolof\+\w{8}, trunk/);
});

test('catalogs of one directory see the changes of each other, and refuse another trunk', async (t) => {
  const one = await catalogOf(t);
  const other = await catalogOf(t, one.directory);
  await Promise.all([one.add(offerOf(trunk, 'a')), other.add(offerOf(trunk, 'b'))]);
  for (const { catalog } of [one, other])
    assert.deepEqual(
      editionOf(catalog).parts.map(({ name }) => name),
      ['a', 'b'],
    );
  await assert.rejects(
    Catalog.create(one.directory, trunkOf('other')),
    /has the parts of another model, model/,
  );
});

test("isModelLink tells a model's link from that of a run", () => {
  const { runId } = trunk;
  const links = [{ runId, secret: modelSecretOf(runId) }, { runId, secret: new Uint8Array(32) }, { runId }];
  assert.deepEqual(links.map(isModelLink), [true, false, false]);
});

test('readInventory takes arbitrary bytes for no inventory', async () => {
  await fc.assert(fc.property(fc.uint8Array(), (bytes) => readInventory(bytes) === undefined));
});
