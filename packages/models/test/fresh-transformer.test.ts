import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLayout, tensorView } from '@murmuration/base';
import { gpt, initializeParameters, parametersOf, readModel, writeModel } from '@murmuration/graph';
import { embedParameters } from '../../../test/embed-parameters.ts';
import { checkpointIn, graphOf } from '../src/index.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';

test('the transformer of a run that began with nothing is GPT-2, with the same logits', async () => {
  const model = gpt({ vocabulary: 50, context: 16, width: 24, layers: 2, heads: 3 });
  const declarations = parametersOf(model);
  const parameters = initializeParameters(declarations, 'seed').map(
    (value, index) => value + (index % 7) / 100,
  );
  const weights = new Map(
    createLayout(declarations).slots.map((slot) => [
      slot.name,
      { shape: slot.shape, read: () => tensorView(parameters, slot) },
    ]),
  );
  const found = checkpointIn(readModel(writeModel(model)), { weights });
  assert.ok(found);
  assert.equal(found.config.model_type, 'gpt2');
  const tokens = {
    tokens: tokensTensor([
      [3, 1, 4, 1, 5],
      [9, 2, 6, 5, 3],
    ]),
  };
  const expected = await runGraph(embedParameters(model, parameters), tokens);
  const given = await runGraph(graphOf({ ...found, tokenizer: undefined }), tokens);
  const expectedLogits = expected.logits as Float32Array;
  given.logits?.forEach((value, index) => {
    const difference = Math.abs(value - (expectedLogits[index] as number));
    assert.ok(difference < 1e-4, `expected a difference below 1e-4 at ${index}, got ${difference}`);
  });
  assert.equal(given.logits?.length, expectedLogits.length);
});
