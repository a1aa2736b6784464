/** Differential privacy with a trainer: engines with and without one get the same draws, and their sums are compared. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { createLayout, createRandom, exampleRun, nameBlob } from '@murmuration/base';
import {
  frozenOf,
  parametersOf,
  prepareTraining,
  storeWeights,
  type Trainable,
  writeModel,
} from '@murmuration/graph';
import { graphOf } from '@murmuration/models';
import { parseGuarantee } from '@murmuration/privacy';
import type { RunMessage } from '@murmuration/trainer';
import type { PrivateRandomness, TrainingTrouble } from '@murmuration/training';
import { bytesOf } from '../../../test/npy-files.ts';
import { genesis, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { readFixture, wideLlama } from '../../../test/tiny-checkpoints.ts';
import { torchForks } from '../../../test/torch-forks.ts';
import { torchPython } from '../../../test/torch-python.ts';
import type { EngineInit } from '../src/engine.ts';
import { type DataKind, dataKinds, visitsOf } from './neighbours.ts';
import { startEngineHere } from './setting.ts';

const bounded = { timeout: 240_000 };
const from = { base: genesis, baseHeight: 0 };

const torch = [...torchForks()(), '-m', 'murmuration_trainer'];
const program = fileURLToPath(new URL('../../trainer/test/classifier-trainer.ts', import.meta.url));
const loops = (...words: string[]) => ({ command: [process.execPath, program, '--clips', ...words] });

/** The first lot has all 32 patients, which takes two orders; the second one none. It keeps the sums before noise. */
function coupled() {
  const sums: Float32Array[] = [];
  const drawn = { lots: 0 };
  const randomness: PrivateRandomness = {
    drawLot({ marks }, rate) {
      drawn.lots++;
      const share = [1, 0][sums.length] ?? rate;
      return [...marks.keys()].filter((unit) => createRandom(`${sums.length} ${unit}`).unit() < share);
    },
    uniformOf: (mark) => createRandom(`${sums.length} ${mark}`).unit,
    addNoise(sum, ranges, deviation) {
      sums.push(sum.slice());
      const random = createRandom(`${sums.length} noise`);
      for (const { start, end } of ranges)
        for (let i = start; i < end; i++) sum[i] = deviation * (random.unit() - 0.5);
    },
  };
  return { sums, drawn, randomness };
}

/** A tiny Llama of Hugging Face with its weights in files. Adapters are not zero, so that all have gradients. */
function llama(trains: Trainable, folder: string) {
  const { checkpoint } = trains.kind === 'lora' ? wideLlama() : readFixture('llama');
  const prepared = prepareTraining(graphOf(checkpoint), {
    loss: { kind: 'cross-entropy' },
    trains,
    frozenBits: 8,
    text: {},
  });
  const { model } = prepared;
  const { length } = createLayout(parametersOf(model));
  const random = createRandom('adapters');
  const first =
    trains.kind === 'lora' ? Float32Array.from({ length }, () => random.unit() - 0.5) : prepared.parameters;
  const [graph, blob] = [writeModel(model), storeWeights(frozenOf(model), prepared.frozen)];
  const weights = { initial: join(folder, 'initial'), frozen: join(folder, 'frozen') };
  writeFileSync(weights.initial, first);
  writeFileSync(weights.frozen, blob);
  const values = createLayout(frozenOf(model)).length;
  const frozen = values > 0 && { frozen: { tensors: nameBlob(blob).cid, values, bytes: blob.length } };
  const run = {
    model: { graph: nameBlob(graph).cid, bytes: graph.length, ...frozen },
    initial: { tensors: nameBlob(bytesOf(first)).cid, parameters: length },
  };
  return { graph, weights, run };
}

async function openPrivate(
  t: TestContext,
  kindName: string,
  trainer?: EngineInit['trainer'],
  {
    normalized = false,
    trains,
    ...compute
  }: { readonly normalized?: boolean; readonly trains?: Trainable } = {},
) {
  const kind = dataKinds[kindName] as DataKind;
  const folder = temporaryFolder(t);
  const at = (...names: string[]): string => join(folder, ...names);
  mkdirSync(at('data'));
  await kind.write(at('data'), visitsOf(32, 'trainer'));
  if (kind.tokenizer) writeFileSync(at('tokenizer'), kind.tokenizer);
  const pretrained = trains && llama(trains, folder);
  const setting = settingOf(kind.model({ dropout: 0, normalized }), {
    ...pretrained?.run,
    data: kind.data,
    batch: 8,
    inner: { ...exampleRun.inner, learningRate: 0.05 },
  });
  const guarantee = parseGuarantee('epsilon=8,unit=patient');
  const privacy = { guarantee, ledger: at('ledger'), declaredUnits: 30 };
  const init = { privacy, trainer, data: [at('data')], directory: at('peer'), tokenizer: at('tokenizer') };
  const { randomness, ...seen } = coupled();
  const troubles: TrainingTrouble[] = [];
  const engine = await startEngineHere(
    t,
    setting,
    { ...init, ...compute, ...(pretrained && { graph: pretrained.graph, weights: pretrained.weights }) },
    (trouble) => void troubles.push(trouble),
    randomness,
  );
  t.after(() => engine.close().catch(() => undefined));
  await engine.open(genesis);
  /** A file that the trainer of plain loops has written. */
  const written = (name: string): string =>
    existsSync(at('peer', 'trainer', name)) ? readFileSync(at('peer', 'trainer', name), 'utf8') : '';
  return { engine, troubles, written, ...seen };
}

const norm = (values: Float32Array): number => Math.sqrt(values.reduce((sum, value) => sum + value ** 2, 0));

function assertSameSums(found: readonly Float32Array[], expected: readonly Float32Array[]): number {
  assert.equal(found.length, expected.length);
  assert.ok(norm(expected[0] as Float32Array) > 0);
  const errors = expected.map((sum, step) => {
    const error = norm(sum.map((value, i) => value - (found[step]?.[i] as number)));
    return error === 0 ? 0 : error / norm(sum);
  });
  assert.ok(Math.max(...errors) < 1e-4, `${errors}`);
  return Math.max(...errors);
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await setTimeout(10);
}

const compared = [
  ['text', 'text', {}, []],
  ['arrays, with batch normalization', 'arrays', { normalized: true }, []],
  ['images', 'images', {}, []],
  ['a checkpoint with LoRA', 'conversations', { trains: { kind: 'lora', rank: 2 } }, []],
  ['a checkpoint by transformers', 'conversations', { trains: { kind: 'all' } }, ['--model=transformers']],
] as const;

for (const [name, kind, model, options] of compared)
  test(`PyTorch's sums of clipped gradients of ${name} are the engine's, and cost the same`, {
    ...bounded,
    skip: torchPython.skip,
  }, async (t) => {
    // That turns int8 products off, which PyTorch lacks. The comparison with Opacus bounds their error.
    const own = await openPrivate(t, kind, undefined, {
      ...model,
      checkpointActivations: model.trains?.kind === 'lora',
    });
    const other = await openPrivate(t, kind, { command: [...torch, ...options] }, model);
    await own.engine.train({ steps: 5, round: 0 });
    await other.engine.train({ steps: 5, round: 0 });
    t.diagnostic(`largest relative error: ${assertSameSums(other.sums, own.sums)}`);
    assert.deepEqual(await other.engine.encode(from), await own.engine.encode(from));
    assert.equal(other.drawn.lots, 5);
  });

test('a trainer that announces nothing gets quantized weights as float32', bounded, async (t) => {
  const trains = { kind: 'lora', rank: 2 } as const;
  const { written } = await openPrivate(t, 'conversations', loops(), { trains });
  const { file = '', length = 0, tensors = [] } = (JSON.parse(written('run')) as RunMessage).frozen ?? {};
  const values = new Float32Array(new Uint8Array(readFileSync(file)).buffer);
  assert.ok(length > 0 && values.length === length);
  const { checkpoint } = wideLlama();
  for (const { name, offset, ...others } of tensors) {
    const exact = checkpoint.tensors.get(name)?.read() as Float32Array;
    assert.ok(norm(exact.map((value, i) => value - (values[offset + i] as number))) < 0.01 * norm(exact));
    assert.deepEqual(Object.keys(others), ['shape']);
  }
});

test('a trainer may not skip padding, since its timing would depend on the data', bounded, async (t) => {
  const { written } = await openPrivate(t, 'conversations', loops(), { trains: { kind: 'all' } });
  assert.equal((JSON.parse(written('run')) as RunMessage).padding, undefined);
});

test('a trainer gets no file of the text, and no samples or sums stay in its files', bounded, async (t) => {
  const text = await openPrivate(t, 'text', loops());
  const told = JSON.parse(text.written('run')) as RunMessage;
  assert.deepEqual([told.text, told.private], [undefined, { ignored: -100 }]);
  const { engine, written, sums } = await openPrivate(t, 'arrays', loops());
  await engine.train({ steps: 1, round: 0 });
  const { trained } = JSON.parse(written('run')) as RunMessage;
  assert.ok(norm(sums[0] as Float32Array) > 0 && readFileSync(trained).every((byte) => byte === 0));
  assert.equal(existsSync(join(dirname(trained), 'samples')), false);
});

test(
  'the engine serves calls while a trainer hangs in a lot, and drops the lot when it dies',
  bounded,
  async (t) => {
    const own = await openPrivate(t, 'arrays');
    await own.engine.train({ steps: 4, round: 0 });
    const { engine, written, sums, drawn } = await openPrivate(t, 'arrays', loops('--hangs-at', '2'));
    const training = engine.train({ steps: 4, round: 0 });
    await until(() => written('clipped').length === 2);
    assert.ok((await engine.evaluate()).loss > 0);
    process.kill(Number(written('pid')), 'SIGKILL');
    assert.equal((await training).step, 4);
    assert.equal(drawn.lots, 5);
    assertSameSums(sums, own.sums);
    assert.deepEqual(await engine.encode(from), await own.engine.encode(from));
  },
);

test('a pause does not wait for a trainer, and no step is made of a part of a lot', bounded, async (t) => {
  const own = await openPrivate(t, 'arrays');
  await own.engine.train({ steps: 1, round: 0 });
  const { engine, written, sums } = await openPrivate(t, 'arrays', loops('--hangs-at', '2'));
  const training = engine.train({ steps: 4, round: 0 });
  await until(() => written('clipped').length === 2);
  await engine.pause();
  assert.equal((await training).step, 0);
  process.kill(Number(written('pid')), 'SIGKILL');
  await engine.train({ steps: 1, round: 0 });
  assertSameSums(sums, own.sums);
});

test('a trainer that forgets to clip is stopped before its sum gets noise', bounded, async (t) => {
  const { engine, troubles, sums } = await openPrivate(t, 'arrays', loops('--forgets-to-clip'));
  const training = engine.train({ steps: 1, round: 0 });
  await until(() => troubles.length > 0 || sums.length > 0);
  await engine.pause();
  assert.equal((await training).step, 0);
  assert.match(JSON.stringify(troubles), /trainer-stopped.*exceeds the clipping bound/);
});
