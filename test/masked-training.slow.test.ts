/** Real engines and masks. The test carries the statements, and the ledger stays at genesis. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { parseGuarantee } from '@murmuration/privacy';
import { StepSums, stepExtras } from '@murmuration/secure';
import { openStore, verifySignature } from '@murmuration/store';
import { startEngineHere } from '../packages/engine/test/setting.ts';
import { systemClock } from '../packages/peer/src/clock.ts';
import { MaskedTraining } from '../packages/peer/src/sums/masked-training.ts';
import { genesis, settingOf } from './run-setting.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { classifier, writeSamples } from './tiny-classifier.ts';
import { until } from './until.ts';

const steps = 3;

async function startSites(t, { guarantee = undefined, withholds = (_bytes) => false } = {}) {
  const folders = [0, 1, 2].map(() => temporaryFolder(t));
  const stores = folders.map((folder) => openStore({ directory: join(folder, 'store') }));
  const sites = stores.map(({ identity }) => identity.peer).sort();
  const setting = settingOf(classifier({ normalized: !guarantee }), {
    protocol: 7,
    sites,
    rounds: 2,
    data: { kind: 'arrays' },
    trusted: { earlyStopping: !guarantee },
    inner: { ...exampleRun.inner, clipNorm: 100 },
    round: { ...exampleRun.round, steps },
    aggregation: { ...exampleRun.aggregation, weights: 'samples' },
  });
  const peers = [];
  for (const [index, store] of stores.entries()) {
    const engine = await startEngineHere(t, setting, {
      data: [writeSamples(join(folders[index], 'data'), 100 * 3 ** index)],
      privacy: guarantee && index === 0 ? { guarantee, ledger: join(folders[index], 'ledger') } : undefined,
    });
    const state = await engine.open(genesis);
    const sums = new StepSums(
      { run: new Uint8Array(32), sites, verify: verifySignature },
      state.parameters + stepExtras,
      store.identity,
    );
    const [gradients, applied] = [[], []];
    const { beginSummedSteps, siteGradient, encode } = engine;
    const training = new MaskedTraining(setting.run, state, {
      clock: systemClock,
      sums,
      store,
      signal: t.signal,
      engine: {
        beginSummedSteps,
        siteGradient,
        encode,
        stepBySum: (sum) => applied.push(sum) && engine.stepBySum(sum),
      },
      view: () => ({ phase: 'running', head: { block: genesis, height: 0 }, end: { rounds: 2 } }),
      rests: () => false,
      isImproving: () => index === 0,
      approveAnswer: async () => undefined,
      onGradient: (gradient) => gradients.push(gradient),
      onEvent: assert.fail,
    });
    peers.push({
      peer: store.identity.peer,
      state,
      sums,
      training,
      gradients,
      applied,
      failure: training.run().catch((error) => error),
    });
    t.after(() => store.close());
  }
  const carried = new WeakSet();
  const carrying = setInterval(() => {
    for (const from of peers)
      for (const bytes of from.sums.statementsOf(from.peer).filter((each) => !carried.has(each))) {
        if (from === peers[2] && withholds(bytes)) continue;
        carried.add(bytes);
        for (const to of peers) if (to !== from) to.sums.take(from.peer, bytes);
      }
  }, 1);
  t.after(() => clearInterval(carrying));
  return peers;
}

test('sites of different sizes step by their pooled gradient, and announce the same delta and figures', async (t) => {
  const peers = await startSites(t);
  const announced = await Promise.all(
    peers.map(async ({ training }) => {
      await training.train({ steps });
      return { ...(await training.encode({ base: genesis, baseHeight: 0 })), ...training.testimony };
    }),
  );
  for (const each of announced) assert.deepEqual(each, { ...announced[0], steps, improving: true });
  const { gradient, samples } = peers[0].applied.at(-1);
  const pooled = (at: number) =>
    peers.reduce(
      (sum, { state, gradients }) => sum + (state.samples.count / samples) * gradients.at(-1).gradient[at],
      0,
    );
  assert.equal(
    samples,
    peers.reduce((sum, { state }) => sum + state.samples.count, 0),
  );
  assert.ok(gradient.some(Boolean) && gradient.every((value, at) => Math.abs(value - pooled(at)) < 1e-6));
});

test('a last sender that withholds its gradients runs the privacy budget down, and gets no more', async (t) => {
  const guarantee = parseGuarantee('epsilon=2,unit=row');
  const [honest, , withholder] = await startSites(t, { guarantee, withholds: (bytes) => bytes.length > 700 });
  const { stepsLeft } = honest.state.privacy;
  for (let attempt = 1; attempt <= stepsLeft; attempt++) {
    await until('the withholder has read a sum', () => withholder.applied.length === attempt);
    withholder.sums.renew();
  }
  assert.equal((await honest.failure).code, 'budget-spent');
  assert.deepEqual([honest.gradients.length, honest.applied.length], [stepsLeft, 0]);
  const { loss, budget } = honest.gradients.at(-1);
  assert.ok(loss === 0 && budget.spent > 1.9 && budget.spent <= 2, `${budget.spent}`);
});
