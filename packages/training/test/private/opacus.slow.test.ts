/** Whichever program the engine picks for a private step, against scripts/make-fixtures/opacus-reference.py. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { createLayout, exampleRun, nameBlob, tensorView } from '@murmuration/base';
import type { UnitData } from '@murmuration/datasets';
import { classesOf, frozenOf, prepareTraining, storeWeights, writeModel } from '@murmuration/graph';
import { graphOf } from '@murmuration/models';
import { parseGuarantee } from '@murmuration/privacy';
import { openRun, prepareTrainer } from '@murmuration/training';
import { peer, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { unitNormShare } from '../../src/defaults.ts';
import { distance } from './private-step.ts';

const { config, rank, alpha, context, unitNorm, shapes, samples, sums } = JSON.parse(
  gunzipSync(readFileSync(new URL('fixtures/opacus.json.gz', import.meta.url))).toString(),
);

type Draw = (shape: readonly number[]) => Float32Array;

/** As `draw` of the script. */
function createDraw(): Draw {
  let state = 1;
  return (shape) =>
    Float32Array.from({ length: shape.reduce((product, size) => product * size) }, () => {
      state = (state * 48_271) % 2_147_483_647;
      return (state / 2_147_483_647 - 0.5) / 4 + Number(shape.length === 1);
    });
}

function privateRun(directory: string, frozenBits: 8 | 32, draw: Draw) {
  const tensors = Object.entries<number[]>(shapes).map(([name, shape]) => {
    const values = draw(shape);
    return [name, { shape, storage: 'float32', read: () => values }] as const;
  });
  const { model, frozen } = prepareTraining(
    graphOf({ config, tensors: new Map(tensors), tokenizer: undefined }),
    {
      loss: { kind: 'cross-entropy' },
      trains: { kind: 'lora', rank, alpha },
      frozenBits,
      text: {},
    },
  );
  const [graph, blob] = [writeModel(model), storeWeights(frozenOf(model), frozen)];
  const at = (name: string): string => join(directory, name);
  writeFileSync(at('frozen'), blob);
  writeFileSync(
    at('data.jsonl'),
    Array.from({ length: 40 }, (_, unit) => `{"text":"Unit ${unit}"}\n`).join(''),
  );
  const stored = {
    tensors: nameBlob(blob).cid,
    values: createLayout(frozenOf(model)).length,
    bytes: blob.length,
  };
  return {
    ...settingOf(model, {
      model: { graph: nameBlob(graph).cid, bytes: graph.length, frozen: stored },
      data: { ...exampleRun.data, context },
      batch: 4,
      rounds: 2,
      inner: { ...exampleRun.inner, accumulate: 2, clipNorm: unitNorm / unitNormShare },
    }),
    self: peer(1),
    directory,
    weights: { frozen: at('frozen') },
    data: [at('data.jsonl')],
    threads: 1,
    device: { wish: 'cpu', name: 'cpu', reason: 'as requested' },
    privacy: { guarantee: parseGuarantee('epsilon=8'), ledger: at('ledger'), declaredUnits: 40 },
  } as const;
}

/** Of the sum that the noise is added to, relative to Opacus's. */
async function errorOf(t: TestContext, frozenBits: 8 | 32): Promise<number> {
  const draw = createDraw();
  const init = privateRun(temporaryFolder(t), frozenBits, draw);
  const opened = await openRun(init, () => undefined);
  const { layout, model } = opened.runModel;
  assert.equal(classesOf(model)?.ignore, -100);
  const units: UnitData = {
    ...(opened.data.units?.() as UnitData),
    fill(unit, inputs, place) {
      for (const [name, row] of Object.entries<number[]>(samples[unit % samples.length]))
        (inputs[name].data as BigInt64Array).set(row.map(BigInt), place * context);
    },
  };
  let found: Float32Array | undefined;
  const { learner, lots, memoryFor } = await prepareTrainer(
    init,
    { ...opened, data: { ...opened.data, units: () => units } },
    () => undefined,
    {
      drawLot: () => [...samples.keys()],
      uniformOf: () => () => 0.5,
      addNoise(sum) {
        found = sum.slice();
      },
    },
  );
  assert.ok(learner && lots);
  const expected = new Float32Array(layout.length);
  for (const [key, bytes] of Object.entries<string>(sums)) {
    const [weight, side] = key.split(/\.lora_(A|B)/);
    const slot = layout.slots.find(({ name }) => name === `lora.${weight}.weight.${side?.toLowerCase()}`);
    assert.ok(slot, key);
    tensorView(memoryFor(true).local as Float32Array, slot).set(draw(slot.shape));
    tensorView(expected, slot).set(new Float32Array(Uint8Array.from(Buffer.from(bytes, 'base64')).buffer));
  }
  for (let counter = 0; !found; counter++) {
    await lots.fill(learner.inputs);
    await learner.collect(counter);
  }
  return distance(found, expected) / Math.hypot(...expected);
}

// Opacus has the weights before quantization.
for (const [bits, tolerance] of [
  [32, 1e-4],
  [8, 0.08],
] as const)
  test(`prepareTrainer gives Opacus's clipped sum of unequal samples, on ${bits}-bit weights`, async (t) => {
    const error = await errorOf(t, bits);
    t.diagnostic(`relative error ${error}`);
    assert.ok(error < tolerance, `${error}`);
  });
