/** One round of a pool, for each kind of learner. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { decodeDelta, deltaLimits, innerProducts } from '@murmuration/delta';
import { gpt, parametersOf } from '@murmuration/graph';
import { momentCount } from '@murmuration/training';
import { createSetting, genesis, peer } from '../../../test/run-setting.ts';
import { startEngineHere } from './setting.ts';

const model = { vocabulary: 260, context: 32, width: 16, layers: 1, heads: 1 };
const moments = { values: momentCount(parametersOf(gpt(model)), 'adamw'), every: 4 };
const setting = createSetting({
  model,
  run: {
    protocol: 7,
    rounds: 40,
    round: { ...exampleRun.round, steps: 2 },
    pools: { roundMs: 1_000, anonymousShare: 0.2 },
    delta: { ...exampleRun.delta, blobBytesMax: 65_536, ahead: 0, fragments: 2, moments },
  },
});
const from = { base: genesis, baseHeight: 0 };

export async function checkPool(
  t: TestContext,
  changes: () => Parameters<typeof startEngineHere>[2],
): Promise<void> {
  async function trained(index: number, steps: number) {
    const engine = await startEngineHere(t, setting, { ...changes(), self: peer(index) });
    t.after(() => engine.close().catch(() => undefined));
    await engine.open(genesis);
    await engine.train({ steps, round: 20 });
    return engine;
  }
  const [host, volunteer] = [await trained(1, 2), await trained(2, 3)];
  const offered = await volunteer.encode(from);
  const merged = await host.encode({
    ...from,
    pool: [{ ...offered, author: peer(2), isInvited: true }],
  });
  assert.deepEqual([merged.steps, merged.tokens], [2, (offered.tokens * 2) / 3]);
  const products = innerProducts(
    [offered, merged].map(({ bytes }) => decodeDelta(bytes, deltaLimits(setting.run)).delta),
  );
  const cosine = (products[0]?.[1] ?? 0) / offered.norm / merged.norm;
  assert.ok(cosine > 0.5, `${cosine}`);

  const { loss } = await volunteer.evaluate();
  const distance = async (): Promise<number> =>
    Math.abs((await volunteer.evaluate({ parameters: 'local' })).loss - loss);
  const before = await distance();
  await volunteer.handOver(offered.blob);
  await volunteer.handOver(offered.blob);
  assert.ok((await distance()) < before / 10);
  await volunteer.train({ steps: 1, round: 20 });
  assert.equal((await volunteer.encode(from)).steps, 1);
}
