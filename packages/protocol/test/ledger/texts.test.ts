import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, exampleRun, type PeerId } from '@murmuration/base';
import type { Contribution } from '../../src/block.ts';
import { genesisState } from '../../src/ledger/genesis-state.ts';
import { nextState } from '../../src/ledger/next-state.ts';
import { decodeState, encodeState } from '../../src/ledger/state-bytes.ts';
import { createKey, createRun } from '../harness.ts';

const [a, b, guest] = [1, 2, 9].map((index) => createKey(index).peer) as [PeerId, PeerId, PeerId];
const run = createRun([a, b], { protocol: 5, aggregation: { ...exampleRun.aggregation, weights: 'text' } });
const genesis = cidOf(encodeCbor('genesis'), 'dag-cbor');

const saying = (author: PeerId, sequence: number, text: number): Contribution => ({
  ...{ author, sequence, base: genesis, baseHeight: sequence, norm: 1, tokens: 10, steps: 5, loss: 1 },
  cid: cidOf(encodeCbor([author, sequence]), 'dag-cbor'),
  blob: cidOf(encodeCbor([sequence, author]), 'dag-cbor'),
  blobBytes: 10,
  testimony: { text, scores: null, results: null },
});

test('nextState keeps what each member said last of its text, in a part that comes back from its bytes', () => {
  const first = nextState(run, genesisState(run), 1, [saying(b, 1, 64), saying(guest, 1, 8)], []);
  assert.deepEqual(first.texts, [{ peer: b, text: 64 }]);
  const second = nextState(run, first, 2, [saying(b, 3, 16), saying(b, 2, 32), saying(a, 1, 4)], []);
  assert.deepEqual(second.texts, [
    { peer: a, text: 4 },
    { peer: b, text: 16 },
  ]);
  assert.deepEqual(decodeState(encodeState(second)), second);
});

test('nextState keeps no texts in a run that does not weigh by them', () => {
  const plain = createRun([a, b]);
  assert.equal(nextState(plain, genesisState(plain), 1, [saying(a, 1, 64)], []).texts, undefined);
});
