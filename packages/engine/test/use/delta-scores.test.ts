import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, digestOfCid, nameBlob, type PeerId, publicKeyOf, runDigest } from '@murmuration/base';
import { decodeDelta, deltaLimits, deltaNorm, encodeDelta } from '@murmuration/delta';
import { effectOf } from '@murmuration/evaluator';
import type { EncodedDelta } from '@murmuration/parameters';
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

test('effectOf is 1 for signs by chance, whatever their size, and far more for those of the gradient', () => {
  const random = createRandom('effect');
  const length = 400;
  const gradient = Float32Array.from({ length }, () => random.unit() - 0.5);
  const indices = Uint32Array.from({ length }, (_, index) => index);
  const squares = Array.from({ length: 400 }, () => {
    const values = Float32Array.from({ length }, () => (random.unit() < 0.5 ? -7 : 7));
    return effectOf({ length, indices, values }, gradient) ** 2;
  });
  const mean = squares.reduce((sum, square) => sum + square, 0) / squares.length;
  assert.ok(Math.abs(mean - 1) < 0.2, `${mean}`);
  assert.ok(effectOf({ length, indices, values: gradient.map(Math.sign) }, gradient) > 15);
  assert.equal(effectOf({ length, indices, values: new Float32Array(length) }, gradient), 0);
});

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
