import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { parametersOf, prepareTraining } from '@murmuration/graph';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { addPart, configIn, graphOf, hasPart, isPartWeight, mergePart } from '../../src/index.ts';
import { parametersPerNeuron } from '../../src/parts/add-part.ts';
import { runGraph, tokensTensor } from '../graphs/run-graph.ts';
import { withTrainedPart } from './trained-part.ts';

const names = readdirSync(new URL('../graphs/fixtures', import.meta.url)).map((file) =>
  file.replace('.json.gz', ''),
);

const distance = (one: Float32Array, other: Float32Array) =>
  Math.max(...one.map((value, index) => Math.abs(value - other[index])));

for (const name of names.filter((each) => each !== 'gemma4'))
  test(`a part begins as the trunk, trains alone, and merges into a dense model: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const logitsOf = async (model) =>
      (await runGraph(graphOf(model), { tokens: tokensTensor(tokens) })).logits;
    const fresh = addPart(checkpoint, 8);
    assert.ok(distance(await logitsOf(fresh), logits) < 1e-4);

    const trains = { kind: 'pattern', patterns: ['part.*'] } as const;
    const { model, parameters } = prepareTraining(graphOf(fresh), {
      loss: { kind: 'cross-entropy' },
      trains,
      text: {},
    });
    assert.ok(parametersOf(model).every((parameter) => isPartWeight(parameter.name)));
    assert.equal(parameters.length, 8 * parametersPerNeuron(checkpoint));
    assert.equal(configIn(model), undefined, 'transformers cannot train it under these names');

    const trained = withTrainedPart(checkpoint);
    const [path, dense] = [await logitsOf(trained), mergePart(trained)];
    assert.ok(distance(path, logits) > 1e-2);
    assert.equal(hasPart(dense), false);
    assert.ok(distance(await logitsOf(dense), path) < 1e-4);
  });

test('addPart refuses layers of unlike width, which no config could describe afterwards', () => {
  assert.throws(() => addPart(readFixture('gemma4').checkpoint, 8), { code: 'unfit' });
});
