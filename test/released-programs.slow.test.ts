/** Programs as they were written against release 915db79: each must run unchanged. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { exportModel, prepareTraining } from '@murmuration/autodiff';
import { nameBlob, type PeerId, vectorBytes } from '@murmuration/base';
import { byteTokenizer, createSampler, evaluationWindows } from '@murmuration/data';
import { generateFromFile } from '@murmuration/engine';
import {
  createGraphBuilder,
  float32Tensor,
  initializeParameters,
  parametersOf,
  writeModel,
} from '@murmuration/onnx';
import { createRun } from '@murmuration/peer';
import {
  calm,
  findIdle,
  type Mutant,
  mutantCases,
  patchesOf,
  runTask,
  type Scenario,
  shrink,
  simulate,
  summarize,
  tasksOf,
} from '@murmuration/simulator';

test('generateFromFile continues a prompt with an exported file', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-released-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const successors = Float32Array.from({ length: 260 * 260 }, (_, at) =>
    Number(at % 260 === Math.floor(at / 260) + 1),
  );
  const file = createGraphBuilder('alphabet');
  file.input('tokens', 'int64', ['batch', 'sequence']);
  file.initializer(float32Tensor('successors', successors, [260, 260]));
  file.node('Gather', ['successors', 'tokens'], {}, 'logits');
  file.output('logits', 'float32', ['batch', 'sequence', 260]);
  const path = join(directory, 'model.onnx');
  writeFileSync(path, writeModel({ ...file.model(), metadata: { 'murmuration.context': '4' } }));
  const options = { bytes: 6, temperature: 0, seed: '' };
  assert.equal(await generateFromFile(path, 'ab', options), 'cdefgh');
  await assert.rejects(generateFromFile(join(directory, 'none.onnx'), 'ab', options), { code: 'disk' });
});

const weight = Float32Array.from({ length: 128 * 128 }, (_, at) => Math.sin(at));

function withAdapters(): ReturnType<typeof prepareTraining> {
  const file = createGraphBuilder('classifier');
  file.input('x', 'float32', ['batch', 128]);
  file.initializer(float32Tensor('weight', weight, [128, 128]));
  file.node('MatMul', ['x', 'weight'], {}, 'scores');
  file.output('scores', 'float32', ['batch', 128]);
  return prepareTraining(file.model(), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', targets: ['weight'], rank: 2, alpha: 2 },
  });
}

test('createRun takes frozen weights as a Float32Array, and as prepareTraining returns them', () => {
  const prepared = withAdapters();
  const found = (frozen: Float32Array | typeof prepared.frozen): ReturnType<typeof createRun> =>
    createRun({
      name: 'adapters',
      nonce: '0'.repeat(32),
      founders: ['12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA' as PeerId],
      model: { graph: prepared.model, frozen, data: { kind: 'arrays' } },
    });
  const { run, runId, blobs } = found(weight);
  const tensors = nameBlob(vectorBytes(weight)).cid;
  assert.deepEqual(run.model.frozen, { tensors, values: weight.length });
  assert.deepEqual(blobs.get(tensors), vectorBytes(weight));
  assert.equal(found(prepared.frozen).runId, runId);
  assert.equal(found(new Float32Array()).run.model.frozen, undefined);
});

test('exportModel takes frozen weights as a Float32Array', () => {
  const { model } = withAdapters();
  const parameters = initializeParameters(parametersOf(model), 'seed');
  const { graph } = exportModel(model, { parameters, frozen: weight });
  assert.deepEqual(graph.initializers.find(({ name }) => name === 'weight')?.data, weight);
  assert.throws(() => exportModel(model, { parameters, frozen: weight.subarray(1) }), {
    code: 'bad-request',
  });
});

test('createSampler and evaluationWindows take a stream as { tokens, bytes, segments }', () => {
  const stream = { tokens: Uint16Array.from({ length: 33 }, (_, at) => 40 + at), bytes: 33, segments: 1 };
  const [tokens, targets] = [new Int32Array(8), new Int32Array(8)];
  createSampler(stream, { context: 4, batch: 2, seed: 'seed' }).fill(tokens, targets);
  assert.ok(tokens.every((token, at) => token >= 40 && targets[at] === token + 1));
  const windows = [...evaluationWindows(stream, { context: 4, batch: 2 })];
  assert.deepEqual(
    windows.flatMap((window) => Array.from(window.targets, Number)),
    [...stream.tokens.subarray(1)],
  );
});

test('byteTokenizer has its padding token', () => {
  assert.equal(byteTokenizer.padding, 258);
  assert.equal(byteTokenizer.decode([97, byteTokenizer.padding]), 'a');
});

test('simulate takes a scenario without spares, and a mutant', () => {
  const { spares: _, ...known } = calm;
  const scenario: Scenario = { ...known, rounds: 3 };
  assert.deepEqual(simulate(scenario).problems, []);
  assert.deepEqual(shrink(scenario), { scenario, problems: [], simulations: 1 });
  const mutant: Mutant = {
    name: 'no signature is valid',
    breaks: 'G5',
    components: (components) => ({ ...components, verify: () => false }),
  };
  assert.match(simulate(scenario, { mutant }).problems[0] ?? '', /^G5/);
});

test('the simulator runs a suite of its own tasks', () => {
  const quick = new Set([
    'calm',
    ...mutantCases.flatMap(({ mutant, plan }) => (plan === 'calm' ? mutant.name : [])),
  ]);
  const tasks = tasksOf({ suite: 'sample', seeds: { from: 0, to: 0 } }).filter(({ name }) => quick.has(name));
  assert.deepEqual(tasks.flatMap(patchesOf), []);
  const results = tasks.map(runTask);
  const { seeds, violations, mutants, mutantsCaught } = summarize(results);
  assert.deepEqual([seeds, violations, mutants, mutantsCaught], [1, 0, 3, 3]);
  assert.deepEqual(findIdle(results), []);
});
