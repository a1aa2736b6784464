import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, exampleRun, type RunConfigInput } from '@murmuration/base';
import type { Contribution } from '@murmuration/protocol';
import { genesisState } from '../../src/ledger/genesis-state.ts';
import { nextState } from '../../src/ledger/next-state.ts';
import { weightContext } from '../../src/state.ts';
import { executionOf } from '../../src/weights.ts';
import { createKey, createRun } from '../harness.ts';

/** Only the first is a member. */
const peers = [1, 2, 3].map((index) => createKey(index).peer);
const aggregation = { ...exampleRun.aggregation, weights: 'samples' } as const;
const trusted = { earlyStopping: false };
const runWith = (settings: Partial<RunConfigInput>) =>
  createRun(peers.slice(0, 1), { protocol: 7, aggregation, ...settings });
const run = runWith({ trusted, outer: [{ fromRound: 0, step: 1 }] });
const cid = cidOf(encodeCbor('any'), 'dag-cbor');

/** Each call appends a block of some sites, and returns each delta's factor on a coordinate that only it has (R124). */
function ledgerOf(counts: readonly number[]): (...sites: number[]) => number[] {
  let [state, height] = [genesisState(run), 0];
  return (...sites) => {
    height += 1;
    const contributions = sites.map(
      (site): Contribution => ({
        cid,
        author: peers[site],
        base: cid,
        baseHeight: height - 1,
        sequence: height,
        blob: cid,
        blobBytes: 10,
        norm: 1,
        tokens: 10,
        steps: 1,
        loss: 1,
        testimony: { text: counts[site], scores: null, results: null },
      }),
    );
    const { inputs, kappa, outerStep } = executionOf(weightContext(run, state), cid, height, contributions);
    state = nextState(run, state, height, contributions, []);
    const weights = inputs.map(({ weight }) => weight);
    const divisorMin = kappa * Math.hypot(...weights);
    return weights.map((weight) => Number(((outerStep * weight) / Math.max(weight, divisorMin)).toFixed(9)));
  };
}

test('R147 a delta counts by its samples, whether it is alone, late or from a guest', () => {
  const append = ledgerOf([700, 200, 100]);
  assert.deepEqual(append(0, 1, 2), [0.7, 0.2, 0.1]);
  assert.deepEqual(append(2), [0.1]);
  assert.deepEqual(append(), []);
  assert.deepEqual(append(0, 0, 1, 2), [0.7, 0.7, 0.2, 0.1]);
});

test('R148 a small latecomer moves the model by less than one round, until the large site returns', () => {
  const append = ledgerOf([700, 200, 100]);
  append(0, 1);
  const moved = Array.from({ length: 500 }, () => append(2)[0]).reduce((sum, step) => sum + step);
  assert.ok(moved < 1, `${moved}`);
  assert.deepEqual(append(0, 2), [0.7, 0.1]);
});

test('R148 a site trains on without others of a similar size', () => {
  const append = ledgerOf([400, 400, 200]);
  append(0, 1, 2);
  for (let round = 0; round < 20; round++) assert.deepEqual(append(2), [0.2]);
});

test('R147 a run that expects Byzantine peers cannot weight by samples', () => {
  for (const settings of [
    {},
    { trusted, aggregation: { ...aggregation, rule: 'krum' } },
    { trusted, scores: { weigh: true } },
  ] as const)
    assert.throws(() => runWith(settings), /samples needs a trusted run/);
});
