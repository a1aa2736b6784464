import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, exampleRun } from '@murmuration/base';
import { parseReceipt } from '@murmuration/protocol';
import { Accounts } from '../../src/pool/accounts.ts';
import { readPoolReply } from '../../src/pool/messages.ts';
import { Register } from '../../src/pool/register.ts';

for (const [deltas, total] of [
  [100, 1e13],
  [100_000, Number.MAX_SAFE_INTEGER],
])
  test(`R707 receipts and sums stay readable after ${deltas} deltas of 10¹¹ tokens`, () => {
    const [author] = exampleRun.founders;
    const init = { run: exampleRun, runId: cidOf(Uint8Array.of(1)), self: author };
    const saved = [];
    const ports = {
      load: () => saved.at(-1),
      save: (bytes) => saved.push(bytes),
      sign: () => new Uint8Array(64),
    };
    const register = new Register(undefined);
    const accounts = new Accounts(init, ports, register);
    const merged = Array(deltas).fill({ author, tokens: 1e11 });
    register.noteMerged(merged, 1, () => false);
    accounts.credit(merged, 1);
    const { totals } = new Accounts(init, ports, register);
    const summary = { kind: 'summary', places: 1, volunteers: 1, queued: 0, members: [], ...totals };
    assert.equal(readPoolReply(encodeCbor(summary))?.mergedTokens, total);
    assert.equal(parseReceipt(accounts.receiptFor(author).receipt).tokens, total);
    assert.equal(register.list()[0].merged.tokens, total);
  });
