import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openTokenizer } from '@murmuration/tokenizer';
import { encoderFolder, tinyEncoders } from '../../../../test/tiny-encoders.ts';
import {
  type Checkpoint,
  classifierGraphOf,
  classifierOf,
  graphOf,
  openCheckpoint,
} from '../../src/index.ts';
import { furthest, logitsOf } from './logits-of.ts';

for (const [name, tiny] of Object.entries(tinyEncoders))
  test(`classifierOf gives the token ids and logits of transformers: ${name}`, async (t) => {
    const classifier = classifierOf(openCheckpoint(encoderFolder(t, tiny)), tiny.labels, 'seed');
    assert.ok(classifier.tokenizer);
    const { begin, end, encode } = openTokenizer(classifier.tokenizer);
    assert.deepEqual(
      tiny.texts.map((text) => [begin, ...encode(text), end]),
      tiny.ids,
    );
    assert.ok(furthest(await logitsOf(classifierGraphOf(classifier), tiny.ids), tiny.logits) < 1e-5);
  });

const { bert } = tinyEncoders;

test("classifierOf keeps a classifier's output layer by class name, in the run's order", async (t) => {
  const classifier = classifierOf(
    openCheckpoint(encoderFolder(t, bert)),
    ['BAD', 'risk_factor', 'good'],
    'seed',
  );
  const rotated = bert.logits.map((_, at) => bert.logits[at - (at % 3) + ((at + 1) % 3)] as number);
  assert.ok(furthest(await logitsOf(classifierGraphOf(classifier), bert.ids), rotated) < 1e-5);
});

test('classifierOf draws a new output layer for other classes, also of the same number', (t) => {
  const checkpoint = openCheckpoint(encoderFolder(t, bert));
  const { tensors, keepsOutput, config } = classifierOf(checkpoint, ['x', 'y', 'other'], 'seed');
  assert.equal(keepsOutput, false);
  assert.deepEqual(config.id2label, { 0: 'x', 1: 'y', 2: 'other' });
  assert.deepEqual(tensors.get('classifier.bias')?.read(), new Float32Array(3));
  assert.equal(tensors.get('bert.pooler.dense.weight'), checkpoint.tensors.get('bert.pooler.dense.weight'));
});

test('classifierOf keeps the rows of shared classes when others are added or dropped', async (t) => {
  const checkpoint = openCheckpoint(encoderFolder(t, bert));
  const classifier = classifierOf(checkpoint, ['new', 'bad', 'other', 'good'], 'seed');
  assert.equal(classifier.keepsOutput, true);
  assert.deepEqual(classifier.changedClasses, { added: ['new', 'other'], dropped: ['risk_factor'] });
  const logits = [...(await logitsOf(classifierGraphOf(classifier), bert.ids))];
  const kept = bert.ids.flatMap((_, row) => [logits[4 * row + 3], logits[4 * row + 1]]);
  const earlier = bert.logits.filter((_, at) => at % 3 < 2);
  assert.ok(furthest(kept, earlier) < 1e-5);
  const unnamed = { ...checkpoint.config, id2label: { 0: 'LABEL_0', 1: 'LABEL_1', 2: 'LABEL_2' } };
  const keeps = (classes) => classifierOf({ ...checkpoint, config: unnamed }, classes, 'seed').keepsOutput;
  assert.deepEqual([keeps(['0', '1', '2']), keeps(['0', '1'])], [true, false]);
});

test('classifierOf reads gamma and beta, names without a prefix, and drops pretraining heads', async (t) => {
  const checkpoint = openCheckpoint(encoderFolder(t, bert));
  const oldName = (name: string): string =>
    name.replace('bert.', '').replace('Norm.weight', 'Norm.gamma').replace('Norm.bias', 'Norm.beta');
  const unread = { shape: [4], storage: 'float32', read: () => assert.fail('read an unused weight') };
  const tensors = new Map([
    ...[...checkpoint.tensors].map(([name, tensor]) => [oldName(name), tensor] as const),
    ['cls.predictions.bias', unread],
    ['embeddings.position_ids', unread],
  ]);
  const classifier = classifierOf({ ...checkpoint, tensors }, bert.labels, 'seed');
  assert.deepEqual([...classifier.tensors.keys()].sort(), [...checkpoint.tensors.keys()].sort());
  assert.ok(furthest(await logitsOf(classifierGraphOf(classifier), bert.ids), bert.logits) < 1e-5);
});

test('an encoder that cannot be computed exactly is refused, and so is one without a label', (t) => {
  const checkpoint = openCheckpoint(encoderFolder(t, bert));
  const build = (changes: Checkpoint['config']) => () =>
    classifierGraphOf(
      classifierOf({ ...checkpoint, config: { ...checkpoint.config, ...changes } }, ['a', 'b'], ''),
    );
  assert.throws(build({ position_embedding_type: 'relative_key' }), /relative_key is not supported/);
  assert.throws(build({ num_hidden_layers: 1 }), /bert\.encoder\.layer\.1\..* does not use/);
  assert.throws(build({ model_type: 'llama' }), /"llama" cannot be fine-tuned as a text classifier/);
  assert.throws(() => graphOf(checkpoint), /is a text encoder.*--label/);
});
