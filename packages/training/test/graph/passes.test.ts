import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createInput } from '@murmuration/datasets';
import { fc } from '../../../../test/properties.ts';
import { type Pass, passesOf, sequencesIn } from '../../src/graph/passes.ts';
import { fillRows, ignored, type Row, rowsOf } from './open-model.ts';

function passesFor(rows: readonly Row[], context: number, tokensMax: number): readonly Pass[] {
  const shape = [rows.length, context];
  const inputs = fillRows(
    { tokens: createInput('int64', shape), targets: createInput('int64', shape) },
    rows,
  );
  return [...passesOf(sequencesIn(inputs, ignored), ignored, tokensMax)];
}

test('passesOf computes a shared prefix once, no padding, and logits of learned tokens only', () => {
  const prompt: Row = [7, 8, 9].map((token) => [token, ignored]);
  const rows: Row[] = [[...prompt, [2, 5], [5, ignored]], [[4, 6]], prompt, [...prompt, [1, 3]]];
  const [pass, ...more] = passesFor(rows, 2_048, 256);
  const valuesOf = (name: string): number[] => [...(pass?.inputs[name]?.data ?? [])].map(Number);
  assert.deepEqual(more, []);
  assert.deepEqual(valuesOf('tokens'), [4, 7, 8, 9, 1, 2]);
  assert.deepEqual(valuesOf('positions'), [0, 0, 1, 2, 3, 3]);
  assert.deepEqual(valuesOf('predicting'), [0, 4, 5]);
  assert.deepEqual(valuesOf('targets'), [6, 3, 5]);
  assert.deepEqual(valuesOf('visible').slice(-6), [0, 1, 1, 1, 0, 1]);
});

test('passesOf exceeds the limit only for one longer sequence, and keeps every target', async () => {
  const property = fc.property(
    rowsOf({ batch: 12, context: 40 }),
    fc.integer({ min: 1, max: 200 }),
    (rows, limit) => {
      const passes = passesFor(rows, 40, limit);
      for (const { tokens, inputs } of passes)
        assert.ok(
          Math.max(tokens, inputs.targets?.data.length ?? 0) <= limit ||
            inputs.positions?.data.at(-1) === BigInt(tokens - 1),
        );
      assert.equal(
        passes.reduce((sum, { inputs }) => sum + (inputs.targets?.data.length ?? 0), 0),
        rows.flat().filter(([, target]) => target !== ignored).length,
      );
    },
  );
  await fc.assert(property);
});
