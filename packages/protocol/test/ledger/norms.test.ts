import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, exampleRun } from '@murmuration/base';
import { genesisState } from '../../src/ledger/genesis-state.ts';
import { nextState } from '../../src/ledger/next-state.ts';
import { clipBound } from '../../src/weights.ts';
import { createKey, createRun } from '../harness.ts';

const members = [1, 2].map((index) => createKey(index).peer);

/** The bound on a huge delta, after blocks in which one member has sent these norms alone. */
function boundAfter(norms, clipHistory) {
  const aggregation = { ...exampleRun.aggregation, clipHistory };
  const run = createRun(members, clipHistory ? { protocol: 10, aggregation } : {});
  const last = norms.reduce((state, norm, height) => {
    const cid = cidOf(encodeCbor(height), 'dag-cbor');
    const contribution = { author: members[0], cid, blob: cid, baseHeight: height, norm, tokens: 1 };
    return nextState(run, state, height + 1, [contribution], []);
  }, genesisState(run));
  return clipBound(1e16, last.norms);
}

const usual = Array(16).fill(1);

test('R120 a member that contributes alone raises the bound fourfold in nine blocks, and without limit in earlier runs', () => {
  const diverged = [...usual, ...Array(17).fill(1e16)];
  assert.equal(boundAfter(diverged, true), 16);
  assert.equal(boundAfter(diverged, undefined), 4e16);
});

test('R120 the bound follows norms that rise for good', () => {
  assert.equal(boundAfter([...usual, ...Array(40).fill(100)], true), 400);
});
