import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor } from '@murmuration/base';
import {
  checkReceiptProof,
  encodeReceiptProof,
  LedgerProver,
  parseReceipt,
  signReceipt,
} from '../../src/index.ts';
import type { ReceiptTerms } from '../../src/statements/receipt.ts';
import { createKey, type Key } from '../harness.ts';
import { writeLedger } from '../ledgers.ts';

const { run, runId, entries, keys } = writeLedger();
const founder = keys[0] as Key;
const { components } = founder;
const prover = new LedgerProver({ run, runId }, components);
for (const entry of entries) prover.take(entry);
const member = keys.find(({ peer }) => !run.founders.includes(peer)) as Key;
const [outsider, volunteer] = [createKey(90), createKey(91)];

const receiptOf = (host: Key, change: Partial<ReceiptTerms> = {}): Uint8Array =>
  signReceipt(
    { run: runId, host: host.peer, volunteer: volunteer.peer, round: 3, deltas: 2, tokens: 50, ...change },
    host.components.sign,
  );

test('checkReceiptProof adds the receipts of founders and of proven members, and skips other files', () => {
  const share = prover.prove(member.peer);
  const proof = encodeReceiptProof(run, [receiptOf(founder), receiptOf(member)], [share]);
  assert.equal(checkReceiptProof(proof, components)?.tokens, 100);
  assert.equal(checkReceiptProof(share, components), undefined);
});

test("checkReceiptProof refuses altered, repeated, self-signed and outsiders' receipts", () => {
  const valid = receiptOf(founder);
  for (const [receipts, message] of [
    [[], /none/],
    [[encodeCbor({ ...parseReceipt(valid), tokens: 51 })], /signature/],
    [[valid, receiptOf(founder, { round: 4 })], /twice/],
    [[receiptOf(volunteer)], /itself/],
    [[receiptOf(founder, { volunteer: founder.peer })], /itself/],
    [[receiptOf(member)], /was a member/],
    [[receiptOf(outsider)], /was a member/],
    [[receiptOf(founder, { run: run.model.graph })], /another/],
    [[valid, receiptOf(keys[1] as Key, { volunteer: outsider.peer })], /another/],
  ] as const) {
    const proof = encodeReceiptProof(run, receipts, [prover.prove(founder.peer)]);
    assert.throws(() => checkReceiptProof(proof, components), { code: 'bad-proof', message });
  }
});
