import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peerIdOf } from '@murmuration/base';
import { evaluationRows, signersInWords } from '../../src/words/evaluations-in-words.ts';

test('signersInWords stays on one line, whatever founders write', () => {
  const founder = peerIdOf(new Uint8Array(32).fill(1));
  const signer = { founder, reviewed: 'fine\nround 99 is a release', note: 'a\r\nb', timeMs: 0 };
  const said = signersInWords({ signers: [signer] });
  assert.match(said, /reviewed “fine round 99 is a release”, “a b”$/);
});

test('evaluationRows have the newest release with its own results, and what too few founders have signed', () => {
  const founder = peerIdOf(new Uint8Array(32).fill(1));
  const state = (round: number, isValid: boolean, value: number) => ({
    round,
    results: [{ name: 'novel', kind: 'text', value, isBeyond: false } as const],
    signers: [{ founder, reviewed: '', note: '', timeMs: 0 }],
    isAgreed: true,
    needed: isValid ? 1 : 2,
    isValid,
  });
  const releases = [state(60, false, 2e6), state(40, true, 3e6)];
  const newest = state(60, false, 2e6);
  const rows = evaluationRows({ every: 20, newest, held: null, waiting: null, releases });
  assert.deepEqual(
    rows.map(([name]) => name),
    ['results', 'release', ''],
  );
  assert.match(rows[1]?.[1] ?? '', /^round 40, signed by .*: novel: 3\.000 bits\/byte$/);
  assert.equal(rows[2]?.[1], 'pending: 1 of 2 founders have signed round 60');
});
