import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLayout, createRandom } from '@murmuration/base';
import { type Inputs, type InputValues, sizeInputs } from '@murmuration/datasets';
import { frozenOf, parametersOf, prepareTraining, storeWeights } from '@murmuration/graph';
import { classifierGraphOf, classifierOf, openCheckpoint } from '@murmuration/models';
import { encoderFolder, tinyEncoders } from '../../../../test/tiny-encoders.ts';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';
import { createForwardProgram, createTrainingProgram } from '../../src/graph/program.ts';
import { createTrimmedTraining } from '../../src/graph/trimmed-program.ts';
import { differenceOf } from './open-model.ts';

/** More tokens than one pass takes. */
const [batch, context] = [24, 60];

function fill(inputs: Inputs): void {
  const random = createRandom('rows');
  const {
    input_ids: ids,
    attention_mask: mask,
    targets,
  } = inputs as Record<'input_ids' | 'attention_mask' | 'targets', InputValues>;
  for (let row = 0; row < batch; row++) {
    targets.data[row] = BigInt(random.below(3));
    for (let at = 1 + random.below(context - 5); at >= 0; at--) {
      ids.data[row * context + at] = BigInt(random.below(15));
      mask.data[row * context + at] = 1n;
    }
  }
}

for (const [name, method] of [
  ['bert', 'all'],
  ['distilbert', 'lora'],
  ['roberta', 'lora'],
] as const)
  test(`createTrimmedTraining gives the loss and gradient of padded rows: ${name}, ${method}`, async (t) => {
    const tiny = tinyEncoders[name];
    const classifier = classifierOf(openCheckpoint(encoderFolder(t, tiny)), tiny.labels, 'seed');
    const { model, frozen } = prepareTraining(classifierGraphOf(classifier), {
      loss: { kind: 'cross-entropy' },
      trains: method === 'all' ? { kind: 'all' } : { kind: 'lora', rank: 2, full: classifier.head },
    });
    const declarations = parametersOf(model);
    const layout = createLayout(declarations);
    assert.deepEqual(
      classifier.head.filter((weight) => !declarations.some((each) => each.name === weight)),
      [],
    );
    const shapes = { input_ids: [context], attention_mask: [context], targets: [] };
    const inputs = model.graph.inputs.filter((input) => input.name in shapes);
    const random = createRandom('parameters');
    const parameters = Float32Array.from({ length: layout.length }, () => random.unit() - 0.5);
    const init = {
      runModel: {
        model,
        declarations,
        layout,
        frozen: createLayout(frozenOf(model)),
        averages: [],
        moments: [],
        inputs,
      },
      frozen: openFrozenWeights(model, storeWeights(frozenOf(model), frozen)),
      parameters,
      sizes: sizeInputs(inputs, batch, shapes),
      threads: 1,
      noiseSeed: '',
      checkpointActivations: false,
    };
    const [expected, gradient] = [parameters.slice(), parameters.slice()];
    const padded = await createTrainingProgram({ ...init, gradient: expected, provider: 'cpu' });
    const trimmed = await createTrimmedTraining({ ...init, gradient });
    const forward = await createForwardProgram({ ...init, output: 'loss' });
    for (const program of [padded, trimmed]) fill(program.inputs);
    const loss = await padded.run(0);
    const [measured = Number.NaN] = await forward.run(parameters, padded.inputs);
    for (const got of [await trimmed.run(0), measured])
      assert.ok(Math.abs(got - loss) <= 1e-5 * loss, `expected the loss ${loss}, got ${got}`);
    assert.ok(differenceOf(gradient, expected) < 1e-4);
  });
