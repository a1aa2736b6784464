import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestOfCid, exampleRun, publicKeyOf } from '@murmuration/base';
import { decodeDelta, deltaLimits, deltaNorm, encodeDelta } from '@murmuration/delta';
import { createSetting, genesis, peer } from '../../../test/run-setting.ts';
import { startEngineHere } from './setting.ts';

const setting = createSetting({
  run: { protocol: 5, aggregation: { ...exampleRun.aggregation, before: ['copies'] } },
});

test('validate names the delta that another one is a changed copy of, and not that of a peer with the same text', async (t) => {
  const [first, second] = await Promise.all([
    startEngineHere(t, setting),
    startEngineHere(t, setting, { self: peer(2) }),
  ]);
  const [one, two] = await Promise.all(
    [first, second].map(async (engine) => {
      await engine.open(genesis);
      await engine.train({ steps: 10, round: 0 });
      return engine.encode({ base: genesis, baseHeight: 0 });
    }),
  );
  assert.ok(one && two);
  const { base, norm } = one;
  assert.deepEqual(await second.validate(one.bytes, { author: peer(1), base, norm }), { valid: true });

  const { delta, header, settings } = decodeDelta(one.bytes, deltaLimits(setting.run));
  const changed = new Float32Array(delta.length);
  delta.indices.forEach((index, at) => {
    if (at % 10 > 0) changed[index] = 1.2 * (delta.values[at] as number);
  });
  const bytes = encodeDelta(
    changed,
    { ...header, base: digestOfCid(base), author: publicKeyOf(peer(3)) },
    settings,
  );
  const copiedNorm = deltaNorm(decodeDelta(bytes, deltaLimits(setting.run)).delta);
  const judged = await second.validate(bytes, { author: peer(3), base, norm: copiedNorm });
  assert.deepEqual(judged, { valid: true, like: [one.blob] });
});
