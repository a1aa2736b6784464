import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addPart, isPartWeight, mergePart } from '@murmuration/models';
import { tinyModel } from '../../../../test/tiny-model.ts';
import { createRememberingModel } from '../../src/index.ts';
import { logNormalizer } from '../../src/writer/token-scorer.ts';

test('lossOf and adapt compute with another part what its dense model computes', async () => {
  const untrained = addPart(tinyModel(16), 8);
  const tensors = [...untrained.tensors].map(([name, tensor]) => {
    const read = () =>
      tensor.read().map((value, at) => (isPartWeight(name) ? value + Math.sin(at) / 4 : value));
    return [name, { ...tensor, read }] as const;
  });
  const trained = { ...untrained, tensors: new Map(tensors) };
  const how = { threads: 1, bits: 32 } as const;
  const [model, dense] = [
    await createRememberingModel(untrained, how),
    await createRememberingModel(mergePart(trained), how),
  ];
  const tokens = [70, 101, 45, 200, 99];
  async function lossByTokens(of) {
    const reading = of.begin();
    let sum = 0;
    for (const [at, next] of tokens.slice(1).entries()) {
      const [logits] = await reading.read([[tokens[at]]]);
      sum += logNormalizer(logits) - logits[next];
    }
    return sum / (tokens.length - 1);
  }
  const expected = await lossByTokens(dense);
  assert.ok(Math.abs((await model.lossOf(tokens, trained)) - expected) < 1e-4);
  assert.ok(Math.abs((await lossByTokens(model)) - expected) > 1e-2, 'lossOf leaves the model as it was');
  model.adapt(trained);
  assert.ok(Math.abs((await lossByTokens(model)) - expected) < 1e-4);
  await Promise.all([model.close(), dense.close()]);
});
