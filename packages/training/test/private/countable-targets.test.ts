import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classesOf, labelSmoothingOf, prepareTraining, readModel, writeModel } from '@murmuration/graph';
import { graphOf } from '@murmuration/models';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { withCountableTargets } from '../../src/private/countable-targets.ts';

test('withCountableTargets keeps the label smoothing of a stored graph', () => {
  for (const labelSmoothing of [0, 0.25]) {
    const request = { loss: { kind: 'cross-entropy', labelSmoothing }, trains: { kind: 'all' }, text: {} };
    const stored = writeModel(prepareTraining(graphOf(readFixture('llama').checkpoint), request).model);
    const { model } = withCountableTargets({ model: readModel(stored) });
    assert.notEqual(classesOf(model).ignore, undefined);
    assert.equal(labelSmoothingOf(model), labelSmoothing);
  }
});
