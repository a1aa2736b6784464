import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Cid, exampleRun, trustedVersion } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import { decodeDelta, deltaLimits } from '@murmuration/delta';
import { readModel } from '@murmuration/graph';
import { statisticsLayersOf } from '@murmuration/training';
import { block, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import type { EngineCalls } from '../src/process/messages.ts';
import { executionOf, startEngineHere } from './setting.ts';

const model = classifier({ normalized: true });
const statistics = statisticsLayersOf(model) ?? [];
const sharing = (layers = statistics) =>
  settingOf(model, {
    protocol: trustedVersion,
    data: { kind: 'arrays' },
    batch: 16,
    delta: { ...exampleRun.delta, k: 1_024, statistics: layers },
  });
const setting = sharing();

async function start(t: TestContext, who: number, changes: Parameters<typeof startEngineHere>[2] = {}) {
  const data = [writeSamples(temporaryFolder(t), 200)];
  const engine = await startEngineHere(t, setting, { self: peer(who), data, ...changes });
  await engine.open(genesis);
  return engine;
}

async function contribute(
  engine: EngineCalls,
  base: Cid,
  baseHeight: number,
  steps = 20,
): Promise<EncodedDelta> {
  await engine.train({ steps, round: baseHeight });
  return engine.encode({ base, baseHeight });
}

const sentIn = ({ bytes }: EncodedDelta): number[] => [
  ...decodeDelta(bytes, deltaLimits(setting.run)).statistics,
];

async function exported(t: TestContext, engine: EngineCalls): Promise<Uint8Array> {
  const path = join(temporaryFolder(t), 'model.onnx');
  await engine.exportOnnx(path);
  return new Uint8Array(readFileSync(path));
}

const statisticsIn = (file: Uint8Array): number[] =>
  readModel(file)
    .graph.initializers.filter(({ name }) => name === 'mean' || name === 'variance')
    .flatMap(({ data }) => [...(data as Float32Array)]);

/** Applies a block of these deltas at every engine, and returns its id. */
async function certify(
  engines: readonly EngineCalls[],
  ...parts: Parameters<typeof executionOf>
): Promise<Cid> {
  const { execution, blobs } = executionOf(...parts);
  const id = block(`${execution.height}`);
  for (const engine of engines) await engine.apply(id, execution, blobs, []);
  return id;
}

test('every engine exports the same file with averaged statistics: after a late delta, an undo, a snapshot, a restart', async (t) => {
  const directory = temporaryFolder(t);
  const [a, b, observer] = [
    await start(t, 1, { directory }),
    await start(t, 2),
    await start(t, 3, { data: [] }),
  ];
  const all = [a, b, observer];
  const [early, late] = [await contribute(a, genesis, 0), await contribute(b, genesis, 0)];
  const first = await certify(all, genesis, 1, [{ author: peer(1), delta: early }]);
  const afterFirst = await exported(t, observer);
  assert.deepEqual(statisticsIn(afterFirst), sentIn(early));
  // Pixels are uniform from 0 to 7.
  assert.ok(sentIn(early).every((value, at) => Math.abs(value - (at < 6 ? 3.5 : 5.25)) < 1.5));

  const next = await contribute(a, first, 1);
  const second = await certify(all, first, 2, [
    { author: peer(1), delta: next },
    { author: peer(2), delta: late },
  ]);
  const afterSecond = await exported(t, observer);
  const mean = sentIn(next).map((value, at) => Math.fround((value + (sentIn(late)[at] as number)) / 2));
  assert.deepEqual(statisticsIn(afterSecond), mean);

  const newcomer = await start(t, 4);
  await newcomer.install({ ...(await observer.snapshot()), own: [] });
  await a.close();
  const restarted = await start(t, 1, { directory });
  for (const engine of [b, newcomer, restarted]) assert.deepEqual(await exported(t, engine), afterSecond);
  for (const engine of [b, observer, restarted]) {
    await engine.undo(second);
    assert.deepEqual(await exported(t, engine), afterFirst);
  }
});

test("a newcomer starts from the shared statistics, and later blocks leave a peer's own unchanged", async (t) => {
  const [a, newcomer] = [await start(t, 1), await start(t, 2)];
  const own = await contribute(a, genesis, 0);
  const first = await certify([a, newcomer], genesis, 1, [{ author: peer(1), delta: own }]);
  for (const engine of [a, newcomer]) {
    const means = sentIn(await contribute(engine, first, 1, 1)).slice(0, 6);
    assert.ok(
      means.every((value) => Math.abs(value - 3.5) < 1),
      `${means}`,
    );
  }
});

test('Engine validate refuses a negative variance', async (t) => {
  const engine = await start(t, 1);
  const { bytes, norm } = await contribute(engine, genesis, 0);
  const expected = { author: peer(1), base: genesis, norm };
  assert.equal((await engine.validate(bytes, expected)).valid, true);
  const negative = bytes.with(-1, (bytes.at(-1) as number) | 0x80);
  assert.match(JSON.stringify(await engine.validate(negative, expected)), /negative variance/);
});

test('a private peer sends no statistics, and normalizes by the shared ones', async (t) => {
  const privacy = { guarantee: { epsilon: 8, delta: 1e-4, unit: 'row' }, ledger: temporaryFolder(t) };
  const [open, guarded] = [await start(t, 1), await start(t, 2, { privacy })];
  const noised = await contribute(guarded, genesis, 0, 1);
  assert.deepEqual(sentIn(noised), []);
  const first = await certify([open, guarded], genesis, 1, [{ author: peer(2), delta: noised }]);
  assert.deepEqual(statisticsIn(await exported(t, guarded)), [0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 1, 1]);
  await certify([open, guarded], first, 2, [{ author: peer(1), delta: await contribute(open, first, 1) }]);
  assert.deepEqual(await exported(t, guarded), await exported(t, open));
  const [local, common] = [await guarded.evaluate({ parameters: 'local' }), await guarded.evaluate()];
  assert.ok(Math.abs(local.loss - common.loss) < 0.05, `${local.loss}, ${common.loss}`);
});

test('settings must name the statistics of the graph, and need format 6', async (t) => {
  assert.deepEqual(statistics, [{ mean: 12, variance: 18, channels: 6 }]);
  assert.equal(statisticsLayersOf(classifier()), undefined);
  const swapped = sharing([{ mean: 18, variance: 12, channels: 6 }]);
  await assert.rejects(startEngineHere(t, swapped, { data: [] }), { code: 'bad-graph' });
  assert.throws(() => sharing([{ mean: 12, variance: 17, channels: 6 }]), /disjoint ranges/);
  assert.throws(() => sharing([{ mean: 12, variance: 1e6, channels: 6 }]), /disjoint ranges/);
  assert.throws(() => settingOf(model, { delta: setting.run.delta }), /protocol: expected 6/);
});
