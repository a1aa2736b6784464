import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestOfCid, nameBlob, type PeerId, publicKeyOf, runDigest } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import { decodeDelta, deltaLimits, deltaNorm, encodeDelta } from '@murmuration/delta';
import { block, createSetting, genesis, peer } from '../../../../test/run-setting.ts';
import { executionOf, startEngineHere } from '../setting.ts';

const setting = createSetting();
const { parameters } = setting.run.initial;
const base = { base: genesis, baseHeight: 0 };

/** A delta of these values by another author, with everything else as in `like`. */
function said(author: PeerId, like: EncodedDelta, vector: Float32Array): EncodedDelta {
  const origin = { base: digestOfCid(like.base), author: publicKeyOf(author) };
  const { k, bits } = setting.run.delta;
  const bytes = encodeDelta(vector, { runDigest: runDigest(setting.runId), ...origin }, { k, bits });
  const { delta } = decodeDelta(bytes, deltaLimits(setting.run));
  return { ...like, bytes, blob: nameBlob(bytes).cid, norm: deltaNorm(delta) };
}

function valuesOf({ bytes }: EncodedDelta): Float32Array {
  const { indices, values } = decodeDelta(bytes, deltaLimits(setting.run)).delta;
  const vector = new Float32Array(parameters);
  for (const [at, index] of indices.entries()) vector[index] = values[at] as number;
  return vector;
}

test('Engine scoreDeltas tells work from its opposite, from copies and from next to nothing, and changes no step', async (t) => {
  const [one, two] = [
    await startEngineHere(t, setting),
    await startEngineHere(t, setting, { self: peer(2) }),
  ];
  for (const engine of [one, two]) {
    await engine.open(genesis);
    await engine.train({ steps: 20, round: 0 });
  }
  const [own, work] = [await one.encode(base), await two.encode(base)];
  const first = executionOf(genesis, 1, [
    { author: peer(1), delta: own },
    { author: peer(2), delta: work },
  ]);
  await one.apply(block('1'), first.execution, first.blobs, [own.blob]);
  const values = valuesOf(work);
  const copy = said(peer(3), { ...work, base: block('1') }, values);
  const opposite = said(
    peer(4),
    work,
    values.map((value) => -value),
  );
  const nothing = said(
    peer(5),
    work,
    values.map((value) => value / 1_000),
  );
  const deltas = [
    { ...work, author: peer(2), height: 1 },
    { ...copy, author: peer(3), height: 2 },
    { ...opposite, author: peer(4), height: 2 },
    { ...nothing, author: peer(5), height: 2 },
  ];
  const blobs = new Map(deltas.map(({ blob, bytes }) => [blob, bytes]));
  const before = [await one.evaluate(), await one.evaluate({ parameters: 'local' })];
  const effects = await one.scoreDeltas(deltas, blobs);
  assert.ok(effects);
  assert.ok((effects[0] ?? 0) > 3, `${effects}`);
  assert.deepEqual(effects, [effects[0], 0, -(effects[0] ?? 0), 0]);
  assert.deepEqual([await one.evaluate(), await one.evaluate({ parameters: 'local' })], before);
});

test('Engine scoreDeltas says nothing where there is no text', async (t) => {
  const engine = await startEngineHere(t, setting, { data: [] });
  await engine.open(genesis);
  assert.equal(await engine.scoreDeltas([], new Map()), undefined);
});
