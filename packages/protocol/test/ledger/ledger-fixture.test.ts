import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { standingFactor } from '@murmuration/protocol';
import { standingFloor } from '../../src/defaults.ts';
import { decodeState } from '../../src/ledger/state-bytes.ts';
import { type LedgerFixture, sampleWeightedLedger, scoredLedger, trustedLedger } from '../ledger-fixture.ts';

const read = (format: number): LedgerFixture =>
  JSON.parse(readFileSync(new URL(`../fixtures/ledger-${format}.json`, import.meta.url), 'utf8'));

function assertEqual(computed: LedgerFixture, pinned: LedgerFixture): void {
  for (const [index, block] of pinned.blocks.entries()) assert.equal(computed.blocks[index], block);
  assert.deepEqual(computed, pinned);
}

test('R125 to R128: scoredLedger has the state roots, weights and state bytes of release 2af499b', () => {
  assertEqual(scoredLedger(), read(5));
});

test('R140, R141: trustedLedger has the state roots, weights and state bytes of format 6', () => {
  assertEqual(trustedLedger(), read(6));
});

test('R147, R148: sampleWeightedLedger has the state roots, weights and state bytes of format 7', () => {
  assertEqual(sampleWeightedLedger(), read(7));
  assert.equal(decodeState(new Uint8Array(Buffer.from(read(7).state, 'hex'))).samples?.length, 8);
});

test('decodeState reads the state of release 2af499b, in which three authors are on the slopes of R128', () => {
  const state = decodeState(new Uint8Array(Buffer.from(read(5).state, 'hex')));
  const factors = state.members.map(({ peer }) => standingFactor(state, peer));
  assert.equal(factors.filter((factor) => factor > standingFloor && factor < 1).length, 3, `${factors}`);
});
