import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf } from '@murmuration/base';
import {
  checkEdition,
  checkOffer,
  editionIdOf,
  encodeEdition,
  isEdition,
  signOffer,
} from '@murmuration/protocol';
import { offerOf, trunkOf } from '../../../../test/offered-parts.ts';
import { fc } from '../../../../test/properties.ts';
import { createKey } from '../harness.ts';

const trunk = trunkOf('model');
const [wolof, breton] = [offerOf(trunk, 'wolof'), offerOf(trunk, 'breton')];
const { components } = wolof.key;
const file = encodeEdition(trunk.run, [wolof.bytes, breton.bytes]);

test('checkOffer finds the certified weights, or a withdrawal', () => {
  const { runId, state } = checkOffer(wolof.bytes, trunk, components);
  assert.deepEqual(
    [runId, state?.tensors, state?.height, state?.members],
    [wolof.runId, wolof.tensors, 1, 1],
  );
  assert.equal(
    checkOffer(offerOf(trunk, 'wolof', { withdraws: true }).bytes, trunk, components).state,
    undefined,
  );
});

test('checkOffer refuses strangers, other models and borrowed proofs', () => {
  const otherGraph = { model: { graph: cidOf(Uint8Array.of(1)), bytes: 1 } };
  const cases = [
    [offerOf(trunk, 'wolof', { signer: createKey(5) }).bytes, /is not a founder of the part wolof/],
    [signOffer(wolof.terms, createKey(5).components.sign), /signature for the part wolof is wrong/],
    [offerOf(trunkOf('other'), 'wolof').bytes, /another trunk/],
    [offerOf(trunk, 'wolof', { changes: otherGraph }).bytes, /another trunk/],
    [signOffer({ ...wolof.terms, proof: breton.terms.proof }, components.sign), /of another run/],
  ] as const;
  for (const [bytes, message] of cases)
    assert.throws(() => checkOffer(bytes, trunk, components), { code: 'bad-offer', message });
});

test('a part cannot have a name that is unsafe to print or to type', () => {
  for (const name of ['trunk', 'Wolof', 'a b', 'a+b', '-x', '\u001b[2J', 'x'.repeat(33)])
    assert.throws(() => offerOf(trunk, name), /name: expected up to 32/);
});

test("an edition's id names its weights, in any order", () => {
  const { id, offers } = checkEdition(file, components);
  assert.deepEqual(
    offers.map(({ run }) => run.name),
    ['wolof', 'breton'],
  );
  assert.equal(
    id,
    editionIdOf(
      trunk.runId,
      [breton, wolof].map(({ runId, tensors }) => [runId, tensors]),
    ),
  );
  const newer = offerOf(trunk, 'breton', { number: 2 });
  assert.notEqual(checkEdition(encodeEdition(trunk.run, [wolof.bytes, newer.bytes]), components).id, id);
  assert.deepEqual([isEdition(file), isEdition(wolof.terms.proof)], [true, false]);
});

test('checkEdition refuses a withdrawn part, and one that is there twice', () => {
  const withdrawn = offerOf(trunk, 'breton', { withdraws: true });
  assert.throws(
    () => checkEdition(encodeEdition(trunk.run, [withdrawn.bytes]), components),
    /breton is withdrawn/,
  );
  assert.throws(
    () => checkEdition(encodeEdition(trunk.run, [wolof.bytes, wolof.bytes]), components),
    /a part twice/,
  );
});

test('one changed bit in an edition is found', async () => {
  await fc.assert(
    fc.property(fc.nat(file.length - 1), fc.nat(7), (place, bit) => {
      const changed = file.with(place, file[place] ^ (1 << bit));
      assert.throws(() => checkEdition(changed, components), { code: 'bad-edition' });
    }),
    { numRuns: 300 },
  );
});
