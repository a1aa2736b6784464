/** An engine that is abandoned without `close`, many rounds after its last checkpoint. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Cid } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import { parseGuarantee } from '@murmuration/privacy';
import { block, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import { readCheckpoint } from '../src/disk/checkpoint.ts';
import type { EngineInit } from '../src/engine.ts';
import type { EngineCalls } from '../src/process/messages.ts';
import { executionOf, startEngineHere } from './setting.ts';

const setting = settingOf(classifier(), { data: { kind: 'arrays' }, batch: 8, rounds: 100 });
const blockAt = (height: number): Cid => (height === 0 ? genesis : block(`block ${height}`));

type Init = Pick<EngineInit, 'directory' | 'data' | 'dailyWrites' | 'privacy'>;

/** The budget allows no checkpoint but that of `close`. */
function initIn(t: TestContext, isPrivate: boolean): Init {
  const folder = temporaryFolder(t);
  const privacy = { guarantee: parseGuarantee('epsilon=8,delta=1e-4'), ledger: join(folder, 'ledger') };
  const data = [writeSamples(join(folder, 'samples'), 400)];
  return {
    directory: join(folder, 'engine'),
    data,
    dailyWrites: 1,
    privacy: isPrivate ? privacy : undefined,
  };
}

async function open(t: TestContext, init: Init) {
  const engine = await startEngineHere(t, setting, init);
  return { engine, state: await engine.open(genesis) };
}

async function contribute(engine: EngineCalls, baseHeight: number): Promise<EncodedDelta> {
  await engine.train({ steps: 2, round: baseHeight });
  return engine.encode({ base: blockAt(baseHeight), baseHeight });
}

/** The replica names a delta as ours while it has a record of it. */
async function certify(engine: EngineCalls, delta: EncodedDelta, isNamed = true): Promise<void> {
  const height = delta.baseHeight + 1;
  const { execution, blobs } = executionOf(delta.base, height, [{ author: peer(1), delta }]);
  await engine.apply(blockAt(height), execution, blobs, isNamed ? [delta.blob] : []);
  await engine.settle(blockAt(height));
}

async function rounds(engine: EngineCalls, from: number, to: number): Promise<EncodedDelta[]> {
  const deltas: EncodedDelta[] = [];
  for (let height = from; height < to; height++) {
    deltas.push(await contribute(engine, height));
    await certify(engine, deltas.at(-1) as EncodedDelta);
  }
  return deltas;
}

/** A checkpoint at round 2 with a residual, a pending delta and unsent steps. */
async function saveMidRound(t: TestContext, init: Init): Promise<EncodedDelta> {
  const { engine } = await open(t, init);
  await rounds(engine, 0, 2);
  const pending = await contribute(engine, 2);
  await engine.train({ steps: 1, round: 2 });
  await engine.close();
  return pending;
}

function saved({ directory }: Init) {
  const loaded = readCheckpoint(directory, setting.runId);
  assert.ok(loaded);
  const [first, , theta, local, residual] = loaded.lengths.map(() => new Float32Array(loaded.arrays.take()));
  loaded.close();
  assert.ok(first && theta && local && residual);
  return { first, theta, local, residual };
}

const isZero = (values: Float32Array): boolean => values.every((value) => value === 0);

for (const isPrivate of [false, true])
  test(`after a crash 40 rounds past the checkpoint ${isPrivate ? 'with' : 'without'} privacy, nothing is sent or counted twice`, async (t) => {
    const init = initIn(t, isPrivate);
    const pending = await saveMidRound(t, init);
    const before = saved(init);
    assert.ok(!isZero(before.residual) && !isZero(before.first));
    const checkpoint = readFileSync(join(init.directory, 'checkpoint-1'));

    const crashing = await open(t, init);
    assert.equal(crashing.state.newest?.blob, pending.blob);
    await certify(crashing.engine, pending);
    const deltas = [pending, ...(await rounds(crashing.engine, 3, 43))];
    const { tensors } = await crashing.engine.snapshot();
    const inFlight = await contribute(crashing.engine, 43);
    await crashing.engine.train({ steps: 1, round: 43 });
    assert.deepEqual(
      readdirSync(init.directory).filter((name) => name.startsWith('checkpoint')),
      ['checkpoint-1'],
    );
    assert.deepEqual(readFileSync(join(init.directory, 'checkpoint-1')), checkpoint);
    assert.ok(statSync(join(init.directory, 'last-delta-0')).size < 5_000);

    const { engine, state } = await open(t, init);
    assert.deepEqual([state.head.height, state.sent, state.newest, state.step], [2, [], undefined, 89]);
    assert.deepEqual(
      [state.privacy?.spent, state.privacy?.unpaidSteps],
      isPrivate ? [inFlight.spent, 0] : [undefined, undefined],
    );
    await assert.rejects(engine.encode({ base: blockAt(2), baseHeight: 2 }), { code: 'nothing-to-encode' });
    for (const delta of deltas) await certify(engine, delta, delta.baseHeight > 11);
    assert.equal((await engine.snapshot()).tensors, tensors);
    await engine.close();

    // The delta that was in flight at the crash enters a block one more restart later.
    const later = await open(t, init);
    await certify(later.engine, inFlight);
    await later.engine.close();
    const { first, theta, local, residual } = saved(init);
    assert.ok(isZero(residual));
    assert.ok(theta.every((value, at) => Math.abs(value - (local[at] as number)) < 1e-6));
    assert.deepEqual(first, isPrivate ? new Float32Array(first.length) : before.first);

    const next = await contribute((await open(t, init)).engine, 44);
    assert.equal(next.steps, 2);
    if (isPrivate) assert.ok((next.spent as number) > (inFlight.spent as number));
  });

test('a crash before the next delta keeps the unsent work of the checkpoint', async (t) => {
  const init = initIn(t, false);
  const pending = await saveMidRound(t, init);
  await (await open(t, init)).engine.train({ steps: 3, round: 2 });
  const { engine, state } = await open(t, init);
  assert.deepEqual([state.newest?.blob, state.step], [pending.blob, 7]);
  await certify(engine, pending);
  assert.equal((await contribute(engine, 3)).steps, 3);
});

test('a crash does not carry optimizer state that was trained without privacy into private deltas', async (t) => {
  const init = initIn(t, true);
  await saveMidRound(t, { ...init, privacy: undefined });
  const delta = await contribute((await open(t, init)).engine, 2);
  const { engine, state } = await open(t, init);
  assert.deepEqual([state.privacy?.spent, state.privacy?.stepsWithoutNoise], [delta.spent, 6]);
  await certify(engine, delta);
  await engine.close();
  assert.ok(isZero(saved(init).first));
});

test('steps that left without noise are remembered though no checkpoint has them', async (t) => {
  const init = initIn(t, true);
  await rounds((await open(t, { ...init, privacy: undefined })).engine, 0, 5);
  assert.equal(readCheckpoint(init.directory, setting.runId), undefined);
  assert.equal((await open(t, init)).state.privacy?.stepsWithoutNoise, 10);
});

test('close writes no checkpoint when nothing has changed', async (t) => {
  const init = initIn(t, false);
  await saveMidRound(t, init);
  const files = readdirSync(init.directory);
  await (await open(t, init)).engine.close();
  assert.deepEqual(readdirSync(init.directory), files);
});
