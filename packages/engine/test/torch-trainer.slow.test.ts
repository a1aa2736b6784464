import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { deltaLimits, indexDelta } from '@murmuration/delta';
import { gpt, parametersOf } from '@murmuration/graph';
import type { TrainingTrouble } from '@murmuration/training';
import { momentCount } from '@murmuration/training';
import { block, createSetting, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { torchForks } from '../../../test/torch-forks.ts';
import { torchPython } from '../../../test/torch-python.ts';
import type { EngineInit } from '../src/index.ts';
import { type DataKind, dataKinds, visitsOf } from './neighbours.ts';
import { checkPool } from './pool.ts';
import { executionOf, french, startEngineHere } from './setting.ts';

const trainer = { command: [...torchForks()(), '-m', 'murmuration_trainer'] };
const options = { skip: torchPython.skip, timeout: 240_000 };

test(
  'PyTorch learns a text as the engine does, and their deltas, second moments and scores agree',
  options,
  async (t) => {
    const model = { vocabulary: 260, context: 32, width: 32, layers: 2, heads: 2 };
    const values = momentCount(parametersOf(gpt(model)), 'adamw');
    const setting = createSetting({
      model,
      run: { delta: { ...exampleRun.delta, blobBytesMax: 65_536, moments: { values, every: 4 } } },
    });
    const troubles: TrainingTrouble[] = [];
    const tell = (trouble: TrainingTrouble): void => void troubles.push(trouble);
    const own = await startEngineHere(t, setting);
    const directory = join(temporaryFolder(t), 'peer');
    const torch = await startEngineHere(
      t,
      setting,
      { self: peer(2), data: [french], directory, trainer },
      tell,
    );
    t.after(() => torch.close().catch(() => undefined));
    const engines = [own, torch] as const;
    let parent = genesis;
    for (let height = 1; height <= 3; height++) {
      const from = { base: parent, baseHeight: height - 1 };
      const deltas = [];
      const losses = [];
      for (const engine of engines) {
        if (height === 1) await engine.open(genesis);
        losses.push((await engine.train({ steps: 30, round: height })).loss);
        deltas.push(await engine.encode(from));
      }
      const [one, two] = deltas;
      const [expected = 0, got = 0] = losses;
      assert.ok(one && two && one.tokens === two.tokens);
      assert.ok(Math.abs(got - expected) < 0.06 * expected, `round ${height}: ${losses}`);
      assert.ok(
        Math.abs(two.norm - one.norm) < 0.15 * one.norm,
        `round ${height}: ${one.norm} and ${two.norm}`,
      );
      const { execution, blobs } = executionOf(parent, height, [
        { author: peer(1), delta: one },
        { author: peer(2), delta: two },
      ]);
      const name = block(`${height}`);
      const states = await Promise.all(engines.map((engine) => engine.execute(execution, blobs)));
      assert.equal(states[0], states[1]);
      await own.apply(name, execution, blobs, [one.blob]);
      await torch.apply(name, execution, blobs, [two.blob]);
      const scored = [one, two].map((delta, index) => ({ ...delta, author: peer(index + 1), height }));
      const [left = [], right = []] = [
        await own.scoreDeltas(scored, blobs),
        await torch.scoreDeltas(scored, blobs),
      ];
      for (const [index, score] of left.entries())
        assert.ok(Math.abs((right[index] ?? 0) - score) < 0.35 * Math.abs(score) + 1, `${left} and ${right}`);
      parent = name;
    }
    assert.deepEqual(troubles, []);
  },
);

test(
  "PyTorch weights a small site's second moments and weight decay as the engine does",
  options,
  async (t) => {
    const kind = dataKinds.arrays as DataKind;
    const folder = temporaryFolder(t);
    await kind.write(folder, visitsOf(32, 'trainer'));
    const model = kind.model({ dropout: 0, normalized: false });
    const moments = { values: momentCount(parametersOf(model), 'adamw'), every: 1 };
    const setting = settingOf(model, { data: kind.data, batch: 8, delta: { ...exampleRun.delta, moments } });
    const run = { ...setting.run, inner: { ...setting.run.inner, weightDecay: 1, decaySamples: 40_000 } };

    /** The norm and the summed second moments of each delta. */
    async function figuresWith(changes: Partial<EngineInit>): Promise<number[]> {
      const engine = await startEngineHere(t, { ...setting, run }, { data: [folder], ...changes });
      t.after(() => engine.close().catch(() => undefined));
      await engine.open(genesis);
      const figures = [];
      for (let round = 0, base = genesis; round < 3; round++) {
        await engine.train({ steps: 12, round, samples: 2_000 });
        const delta = await engine.encode({ base, baseHeight: round });
        figures.push(
          delta.norm,
          indexDelta(delta.bytes, deltaLimits(run)).moments.reduce((a, b) => a + b),
        );
        const { execution, blobs } = executionOf(base, round + 1, [{ author: peer(1), delta }]);
        base = block(`${round + 1}`);
        await engine.apply(base, execution, blobs, [delta.blob]);
      }
      return figures;
    }

    const expected = await figuresWith({});
    const found = await figuresWith({ trainer });
    assert.ok(
      expected.every((value, at) => Math.abs((found[at] as number) / value - 1) < 0.01),
      `${found}, not ${expected}`,
    );
  },
);

test('a host and a volunteer train with PyTorch', options, (t) => checkPool(t, () => ({ trainer })));
