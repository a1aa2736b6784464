/**
 * One LoRA step of a real model with replay, in a process of its own: see real-model.release.test.ts.
 * Its arguments are the model's folder, a folder for its results, and the device.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLayout, createRandom, exampleRun, nameBlob, parseRunConfig, runIdOf } from '@murmuration/base';
import {
  frozenOf,
  initializeParameters,
  parametersOf,
  prepareTraining,
  storeWeights,
  writeModel,
} from '@murmuration/graph';
import { lazyGraphOf, openCheckpoint } from '@murmuration/models';
import { createProfile, openRun, prepareTrainer, readTokenizer } from '@murmuration/training';
import { InferenceSession } from 'onnxruntime-node';
import { bytesOf } from '../../../../../test/npy-files.ts';
import { peer } from '../../../../../test/run-setting.ts';
import { placeVectors } from '../../../src/shards/place-vectors.ts';
import { french } from '../../setting.ts';

const [checkpoint, folder, name] = process.argv.slice(2) as [string, string, 'cpu' | 'webgpu'];

const text =
  'The Aare rises in the glaciers of the Bernese Alps, flows through two lakes and around the old town of Bern, ' +
  'and joins the Rhine near Koblenz, where it carries more water than the Rhine itself.';

function write(file: string, content: Uint8Array | string): string {
  writeFileSync(join(folder, file), content);
  return join(folder, file);
}

const { create } = InferenceSession;

/** Of the sessions that load from now on, except the CPU's reference for the check at the start unless `isAll`. */
function profileSessions(isAll: boolean): ReturnType<typeof createProfile> {
  const profile = createProfile(mkdtempSync(join(folder, 'profile-')));
  InferenceSession.create = ((model: Uint8Array, options: InferenceSession.SessionOptions) =>
    name === 'cpu' || (options.executionProviders?.[0] === 'cpu' && !isAll)
      ? create(model, options)
      : profile.record((more) => create(model, { ...options, ...more }))) as typeof create;
  return profile;
}

const { model, frozen } = prepareTraining(lazyGraphOf(openCheckpoint(checkpoint)), {
  loss: { kind: 'cross-entropy', ignoreIndex: -100 },
  trains: { kind: 'lora', rank: 8 },
  frozenBits: 8,
  text: {},
});
const first = initializeParameters(parametersOf(model), 'seed');
const [graph, blob] = [writeModel(model), storeWeights(frozenOf(model), frozen)];
// Without its chat template, whose system prompt alone would fill the short context.
const { file, vocabulary, end } = readTokenizer(checkpoint) ?? assert.fail('no tokenizer');
const run = parseRunConfig({
  ...exampleRun,
  protocol: 7,
  fineTuning: { replay: 1 },
  batch: 1,
  data: {
    kind: 'text',
    tokenizer: { vocabulary, end, file: nameBlob(file).cid, bytes: file.length },
    context: 32,
  },
  inner: { ...exampleRun.inner, accumulate: 1 },
  model: {
    graph: nameBlob(graph).cid,
    bytes: graph.length,
    frozen: { tensors: nameBlob(blob).cid, values: createLayout(frozenOf(model)).length, bytes: blob.length },
  },
  initial: { tensors: nameBlob(bytesOf(first)).cid, parameters: first.length, seed: 'seed' },
});
const init = {
  run,
  runId: runIdOf(run),
  self: peer(1),
  graph,
  weights: { frozen: write('frozen', blob) },
  tokenizer: write('tokenizer', file),
  directory: folder,
  data: [french],
  threads: 1,
  set: { 'replay.samples': 1 },
  // It keeps the CPU from multiplying in 8-bit integers.
  checkpointActivations: name === 'cpu',
  device: { wish: name, name, reason: 'as requested' },
};
const ofStep = profileSessions(false);
const opened = await openRun(init, () => undefined);
const prepared = await prepareTrainer(
  init,
  { ...opened, ...(await placeVectors(init, true)) },
  () => undefined,
);
const { learner, replay } = prepared;
const { optimizer } = prepared.memoryFor(true);
assert.ok(learner && replay);
// Close to the base model, replay's gradient is nearly zero, and mostly rounding.
const random = createRandom('adapters');
optimizer.parameters.set(first.map((value) => value + (random.unit() - 0.5) / 10));
const tokens = Array.from(opened.tokenizer.encode(text), BigInt);
(learner.inputs.tokens.data as BigInt64Array).set(tokens.slice(0, run.data.context));
(learner.inputs.targets.data as BigInt64Array).set(tokens.slice(1, run.data.context + 1));
await learner.collect(0);
const ofData = optimizer.gradient.slice();
const ofReplay = profileSessions(true);
await replay(learner, prepared.recipe.replay.every >> 1);
write('data', bytesOf(ofData));
write('replay', bytesOf(optimizer.gradient.map((value, at) => value - (ofData[at] as number))));
write('operators', JSON.stringify([ofStep.operators(), ofReplay.operators()]));
process.exit(0);
