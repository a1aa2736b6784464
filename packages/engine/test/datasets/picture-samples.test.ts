import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import {
  createGraphBuilder,
  int,
  type Model,
  type ParameterDeclaration,
  parametersKey,
} from '@murmuration/graph';
import sharp from 'sharp';
import { genesis, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { startEngineHere } from '../setting.ts';

/** One layer from pictures of 4 × 4 to two classes. */
function pictureClassifier(): Model {
  const graph = createGraphBuilder('pictures');
  const image = graph.input('image', 'float32', ['n', 1, 4, 4]);
  const label = graph.input('targets', 'int64', ['n']);
  const weight: ParameterDeclaration = {
    name: 'weight',
    shape: [16, 2],
    initial: { kind: 'uniform', limit: 0.1 },
    decays: false,
  };
  const scores = graph.node('MatMul', [
    graph.node('Flatten', [image]),
    graph.input(weight.name, 'float32', weight.shape),
  ]);
  const logarithms = graph.node('LogSoftmax', [scores], { axis: int(1) });
  const chosen = graph.node('GatherElements', [
    logarithms,
    graph.node('Unsqueeze', [label, graph.int64s([1])]),
  ]);
  const mean = graph.node('ReduceMean', [chosen], { keepdims: int(0) });
  graph.output(graph.node('Neg', [mean], {}, 'loss'), 'float32', []);
  return graph.model({
    [parametersKey]: JSON.stringify([weight]),
    'murmuration.classes': JSON.stringify({ count: 2 }),
  });
}

test('Engine learns to tell pictures that are bright above from those that are bright below', async (t) => {
  const folder = temporaryFolder(t);
  const random = createRandom('pictures');
  for (const name of ['above', 'below']) {
    mkdirSync(join(folder, name));
    for (let number = 0; number < 40; number++) {
      const bright = (i: number): boolean => i < 32 === (name === 'above');
      const data = Uint8Array.from({ length: 64 }, (_, i) => random.below(100) + (bright(i) ? 150 : 0));
      const picture = sharp(data, { raw: { width: 8, height: 8, channels: 1 } }).png();
      writeFileSync(join(folder, name, `${number}.png`), await picture.toBuffer());
    }
  }
  const setting = settingOf(pictureClassifier(), { data: { kind: 'arrays' }, batch: 8 });
  const engine = await startEngineHere(t, setting, { data: [folder] });
  await engine.open(genesis);
  const before = await engine.evaluate();
  assert.equal(before.measured, 8);
  await engine.train({ steps: 300, round: 0 });
  const after = await engine.evaluate({ parameters: 'local' });
  assert.ok(before.loss > 0.5 && after.loss < 0.2, `${before.loss} → ${after.loss}`);
});
