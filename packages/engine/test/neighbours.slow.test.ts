/**
 * The proof of DP-SGD, run: two engines train on data that differ in one unit, with the same draws for all others. Their
 * sums before noise may differ by one clipping norm. Both then get the same noised sum, and all that leaves must be equal.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom, exampleRun } from '@murmuration/base';
import { parseGuarantee } from '@murmuration/privacy';
import type { PrivateRandomness } from '@murmuration/training';
import { fc } from '../../../test/properties.ts';
import { block, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { type DataKind, dataKinds, type Visit, visitsOf } from './neighbours.ts';
import { executionOf, startEngineHere } from './setting.ts';

const patients = 80;
const rounds = 3;

const cases = fc.record({
  seed: fc.nat().map(String),
  dropout: fc.constantFrom(0.3, 0.3, 0),
  normalized: fc.boolean(),
  accumulate: fc.constantFrom(1, 3),
  /** Whole, with activations computed again, in halves, one unit at a time. */
  waysPassed: fc.constantFrom(0, 1, 2, 4),
});
type Case = typeof cases extends fc.Arbitrary<infer Value> ? Value : never;

/** Draws by seed, step and unit alone. It keeps the sums before noise, in clipping norms, and replaces them. */
function coupled(seed: string, noiseOf: () => number) {
  const sums: Float32Array[] = [];
  const randomness: PrivateRandomness = {
    drawLot: ({ marks }, rate) =>
      [...marks.keys()].filter((unit) => createRandom(`${seed} ${sums.length} ${marks[unit]}`).unit() < rate),
    uniformOf: (mark) => createRandom(`${seed} ${sums.length} ${mark} sample`).unit,
    addNoise(sum, ranges, deviation) {
      sums.push(sum.map((value) => (value * noiseOf()) / deviation));
      const random = createRandom(`${seed} ${sums.length} noise`);
      for (const { start, end } of ranges)
        for (let i = start; i < end; i++) sum[i] = deviation * (random.unit() - 0.5);
    },
  };
  return { sums, randomness };
}

async function trainOn(
  t: TestContext,
  kind: DataKind,
  { seed, accumulate, waysPassed, ...layers }: Case,
  visits: Visit[],
) {
  const folder = temporaryFolder(t);
  const at = (name: string): string => join(folder, name);
  mkdirSync(at('data'));
  await kind.write(at('data'), visits);
  if (kind.tokenizer) writeFileSync(at('tokenizer'), kind.tokenizer);
  const setting = settingOf(kind.model(layers), {
    data: kind.data,
    batch: 8,
    rounds,
    inner: { ...exampleRun.inner, accumulate },
    round: { ...exampleRun.round, steps: 3, overlapSteps: 0 },
  });
  const privacy = {
    guarantee: parseGuarantee('epsilon=8,unit=patient'),
    ledger: at('ledger'),
    declaredUnits: 40,
  };
  const init = { privacy, waysPassed, data: [at('data')], directory: at('peer'), tokenizer: at('tokenizer') };
  const { sums, randomness } = coupled(seed, () => state.privacy?.noise ?? 0);
  const engine = await startEngineHere(t, setting, init, undefined, randomness);
  const state = await engine.open(genesis);
  const { units, ...promised } = state.privacy ?? assert.fail();
  const left: unknown[] = [promised];
  let head = genesis;
  for (let height = 0; height < rounds; height++) {
    await engine.train({ steps: 3, round: height });
    const delta = await engine.encode({ base: head, baseHeight: height });
    const { execution, blobs } = executionOf(head, height + 1, [{ author: peer(1), delta }]);
    head = block(`block ${height + 1}`);
    await engine.apply(head, execution, blobs, [delta.blob]);
    left.push(delta, await engine.scoreDeltas([], new Map()));
  }
  await engine.exportOnnx(at('export.onnx'));
  return { sums, left: [...left, readFileSync(at('export.onnx'))] };
}

const distance = (left: Float32Array, right: Float32Array): number =>
  Math.sqrt(left.reduce((sum, value, index) => sum + (value - (right[index] as number)) ** 2, 0));

for (const [name, kind] of Object.entries(dataKinds))
  test(`one more unit of ${name} moves a sum by one clipping norm at most, and changes nothing else that leaves`, async (t) => {
    let moved = 0;
    await fc.assert(
      fc.property(cases, fc.nat(patients - 1), async (given, absent) => {
        const visits = visitsOf(patients, given.seed);
        const all = await trainOn(t, kind, given, visits);
        const fewer = await trainOn(
          t,
          kind,
          given,
          visits.filter(({ patient }) => patient !== absent),
        );
        const distances = all.sums.map((sum, step) => distance(sum, fewer.sums[step] as Float32Array));
        moved = Math.max(moved, ...distances);
        assert.ok(moved < 1.001, `${distances}`);
        assert.deepEqual(fewer.left, all.left);
      }),
      { numRuns: 6, endOnFailure: true },
    );
    assert.ok(moved > 0.5, `the unit was never drawn: ${moved}`);
  });
