import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gpt, type Model, prepareTraining, type Trainable } from '@murmuration/graph';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { configIn, graphOf } from '../src/index.ts';

test('configIn gives the settings of a checkpoint whose own weights are trained, and of nothing else', () => {
  const { checkpoint } = readFixture('llama-llama3');
  const trainingOf = (trains: Trainable): Model =>
    prepareTraining(graphOf(checkpoint), { loss: { kind: 'cross-entropy' }, trains, text: {} }).model;
  assert.deepEqual(configIn(trainingOf({ kind: 'all' })), checkpoint.config);
  assert.equal(configIn(trainingOf({ kind: 'lora', rank: 2, targets: ['q_proj'] })), undefined);
  assert.equal(configIn(gpt({ vocabulary: 50, context: 16, width: 24, layers: 2, heads: 3 })), undefined);
});
