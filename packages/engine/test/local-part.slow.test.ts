/** Parameters that no delta carries exist only in the checkpoint, so nothing may reset them unnoticed. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createLayout, exampleRun } from '@murmuration/base';
import { parametersOf } from '@murmuration/graph';
import { parseGuarantee } from '@murmuration/privacy';
import { block, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import { readCheckpoint } from '../src/disk/checkpoint.ts';
import { checkpointSteps } from '../src/index.ts';
import { executionOf, startEngineHere } from './setting.ts';

const localFrom = createLayout(parametersOf(classifier())).slots.at(-1).offset;
const setting = settingOf(classifier(), {
  data: { kind: 'arrays' },
  batch: 8,
  rounds: 100,
  protocol: 6,
  delta: { ...exampleRun.delta, blobBytesMax: 65_536, localFrom },
});

/** Stopped after one round and three more steps. Only `close` writes a checkpoint. */
async function stoppedPeer(t: TestContext, isPrivate: boolean) {
  const folder = temporaryFolder(t);
  const guarantee = parseGuarantee('epsilon=8,delta=1e-4');
  const privacy = { guarantee, ledger: join(folder, 'ledger'), declaredUnits: 400 };
  const directory = join(folder, 'engine');
  const data = [writeSamples(join(folder, 'samples'), 400)];
  const warnings: string[] = [];
  async function open(changes = {}) {
    const init = { directory, data, dailyWrites: 1, privacy: isPrivate ? privacy : undefined, ...changes };
    const engine = await startEngineHere(t, setting, init, ({ kind }) => warnings.push(kind));
    return { engine, state: await engine.open(genesis) };
  }
  /** Opens the engine, and makes it save what it holds. */
  async function restart(changes = {}) {
    const { engine, state } = await open(changes);
    await engine.settle(block('1'));
    await engine.close();
    const { state: saved, lengths, arrays, close } = readCheckpoint(directory, setting.runId);
    const [untrained, part] = lengths
      .map(() => new Float32Array(arrays.take()).slice(localFrom))
      .slice(saved.optimizer.states.length);
    close();
    return { untrained, part, stepsLeft: state.privacy?.stepsLeft };
  }
  async function crashAfterDelta(changes = {}) {
    const { engine } = await open(changes);
    await engine.train({ steps: 1, round: 1 });
    await engine.encode({ base: block('1'), baseHeight: 1 });
  }

  const { engine } = await open();
  await engine.train({ steps: 2, round: 0 });
  const delta = await engine.encode({ base: genesis, baseHeight: 0 });
  const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
  await engine.apply(block('1'), execution, blobs, [delta.blob]);
  await engine.train({ steps: 3, round: 1 });
  await engine.close();
  const before = await restart();
  assert.notDeepEqual(before.part, before.untrained);
  return { directory, privacy, warnings, before, open, restart, crashAfterDelta };
}

test('a local part survives a crash', async (t) => {
  const { before, restart, crashAfterDelta } = await stoppedPeer(t, false);
  await crashAfterDelta();
  assert.deepEqual(await restart(), before);
});

test('a private local part survives a crash, and its steps are charged once', async (t) => {
  const { before, restart, crashAfterDelta } = await stoppedPeer(t, true);
  await crashAfterDelta();
  assert.deepEqual(await restart(), { ...before, stepsLeft: before.stepsLeft - 4 });
});

test('an engine without data keeps the local part of a checkpoint that has no optimizer state', async (t) => {
  const { before, restart, crashAfterDelta } = await stoppedPeer(t, true);
  await crashAfterDelta();
  await restart();
  assert.deepEqual((await restart({ data: [], privacy: undefined })).part, before.part);
});

test('changed data keep a private local part, and its unsent steps are charged once, crash or not', async (t) => {
  const { before, warnings, open, restart } = await stoppedPeer(t, true);
  await open({ dataRevision: 'touched' });
  assert.deepEqual(await restart({ dataRevision: 'touched' }), {
    ...before,
    stepsLeft: before.stepsLeft - 3,
  });
  assert.deepEqual(warnings, []);
});

test('steps that a later delta has not paid for stay on the account of the local part', async (t) => {
  const { before, directory, restart, crashAfterDelta } = await stoppedPeer(t, true);
  await crashAfterDelta({ privacy: undefined });
  await restart({ data: [], privacy: undefined });
  assert.equal(checkpointSteps(directory, setting.runId), 3);
  assert.deepEqual(await restart(), { ...before, stepsLeft: before.stepsLeft - 3 });
});

for (const [name, wasPrivate, changes] of [
  ['it was trained without noise', false, {}],
  ['its unsent steps had another sampling rate', true, { declaredUnits: 500 }],
  ['the budget cannot pay for it', true, { guarantee: parseGuarantee('epsilon=0.01,delta=1e-4') }],
] as const)
  test(`a private peer resets its local part, with a warning, if ${name}`, async (t) => {
    const { before, privacy, warnings, restart } = await stoppedPeer(t, wasPrivate);
    assert.deepEqual((await restart({ privacy: { ...privacy, ...changes } })).part, before.untrained);
    assert.deepEqual(warnings, ['local-part-reset']);
  });
