import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { parametersOf, prepareTraining } from '@murmuration/graph';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { mlpNames } from '../src/check-header.ts';
import { graphOf } from '../src/graph-of.ts';

test('mlpNames each choose one matrix for LoRA, in every architecture', () => {
  for (const file of readdirSync(new URL('graphs/fixtures', import.meta.url))) {
    const { checkpoint } = readFixture(file.replace('.json.gz', ''));
    const targets = mlpNames(checkpoint).flat();
    const { model } = prepareTraining(graphOf(checkpoint), {
      loss: { kind: 'cross-entropy' },
      trains: { kind: 'lora', rank: 1, targets },
      text: {},
    });
    assert.equal(parametersOf(model).length, 2 * targets.length, file);
  }
});
