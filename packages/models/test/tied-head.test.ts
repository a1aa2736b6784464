/** A head that is the embedding, too, with an adapter of its own: only the head may change. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  exportModel,
  initializeParameters,
  parametersOf,
  prepareTraining,
  trainedWeights,
} from '@murmuration/graph';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { checkpointIn, graphOf } from '../src/index.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';

const embedding = 'model.embed_tokens.weight';

test('an adapted head that is the embedding is merged into a weight of its own', async () => {
  const { checkpoint, tokens } = readFixture('llama-llama3');
  assert.ok(!checkpoint.tensors.has('lm_head.weight'));
  const { model, frozen } = prepareTraining(graphOf(checkpoint), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 2, targets: [embedding, 'q_proj'] },
    text: {},
  });
  const begun = initializeParameters(parametersOf(model), 'seed');
  const parameters = begun.map((value, index) => value + 0.1 * Math.cos(index));
  const logitsOf = async (graph: typeof model): Promise<Float32Array> =>
    (await runGraph(graph, { tokens: tokensTensor(tokens) })).logits as Float32Array;
  const expected = await logitsOf(exportModel(model, { parameters, frozen }));

  const { merged } = trainedWeights(model, { parameters, frozen });
  const found = checkpointIn(model, { weights: merged });
  assert.ok(found);
  assert.deepEqual(found.tensors.get(embedding)?.read(), checkpoint.tensors.get(embedding)?.read());
  const graphs = {
    'merged graph': exportModel(model, { parameters, frozen, merge: true }),
    'merged checkpoint': graphOf({ ...found, tokenizer: undefined }),
  };
  for (const [name, graph] of Object.entries(graphs)) {
    const logits = await logitsOf(graph);
    const furthest = Math.max(...logits.map((value, index) => Math.abs(value - (expected[index] as number))));
    assert.ok(logits.length === expected.length && furthest < 1e-4, `${name}: off by ${furthest}`);
  }
});
