/** The benchmark `leaks` on peers of some thousand parameters: what its attacks find of one that hides nothing. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRun, textModel } from '@murmuration/peer';
import { auc } from '../../scripts/bench/leaks/auc.ts';
import { replay } from '../../scripts/bench/leaks/observed.ts';
import { reconstruct } from '../../scripts/bench/leaks/reconstruct.ts';
import { divide, writeRecords } from '../../scripts/bench/leaks/records.ts';
import { watch } from '../../scripts/bench/leaks/watch.ts';
import { peerOf } from '../../scripts/lab/ledger.ts';

test('auc counts pairs, and a tie as a half', () => {
  assert.equal(auc([3, 4], [1, 2]), 1);
  assert.equal(auc([1, 2], [3, 4]), 0);
  assert.equal(auc([1, 1], [1, 1]), 0.5);
  assert.equal(auc([1, 3], [2, 2, 3]), 2.5 / 6);
});

test('divide gives a record to one peer or to none', () => {
  const records = Array.from({ length: 2_000 }, (_, index) => `record ${index}`);
  const { members, others, heldOut } = divide(records, { runId: 'run', seed: 'a', peers: 2, count: 50 });
  assert.deepEqual(
    [...members, others].map(({ length }) => length),
    [50, 50, 50],
  );
  const all = [...members.flat(), ...others, ...heldOut];
  assert.equal(new Set(all).size, all.length);
  assert.ok(heldOut.length > 5 && heldOut.length < 50, `${heldOut.length}`);
});

test('reconstruct reads the text of one step from what its peer sends', { timeout: 120_000 }, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-leaks-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const text = 'quick fox';
  const context = text.length + 1;
  const created = createRun({
    name: 'leaks',
    nonce: '0'.repeat(32),
    founders: [peerOf(0)],
    rounds: 10,
    steps: 1,
    batch: 1,
    model: textModel({ context, width: 32, layers: 1, heads: 2 }),
  });
  const spare = Array.from({ length: 1_000 }, (_, index) => `held out ${index}`);
  const { heldOut } = divide(spare, { runId: created.runId, seed: 'a', peers: 0, count: 0 });
  const data = [[writeRecords(join(directory, 'text'), [text, ...heldOut.slice(0, 1)])]];
  const { observed, observer, first } = await watch({ created, directory, data, rounds: 1, engine: {} });
  const [round] = replay(observed, first.slice());
  const said = round?.sent[0]?.moments ?? new Float32Array();
  const read = await reconstruct(said, first, observer, { context, triesMax: 500 });
  assert.equal(observer.tokenizer.decode(read), text);
});
