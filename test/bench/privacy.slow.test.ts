/** The audit of the benchmark `privacy`, with few canaries. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { epsilonLowerBound, pValue } from '../../scripts/bench/privacy/audit-bound.ts';
import { auditPromises, checkAudit } from '../../scripts/bench/privacy/audit-promises.ts';

test('epsilonLowerBound gives the figures of arXiv 2305.08846', () => {
  const guesses = { canaries: 100, guesses: 100, correct: 75 };
  for (const [found, printed] of [
    [pValue(guesses, Math.log(3), 0), 0.553],
    [epsilonLowerBound(guesses, 0, 0.05), 0.702],
    [epsilonLowerBound(guesses, 1e-4, 0.05), 0.699],
    [epsilonLowerBound({ ...guesses, canaries: 1_000 }, 1e-4, 0.05), 0.673],
    [epsilonLowerBound({ canaries: 100_000, guesses: 1_510, correct: 1_439 }, 1e-5, 0.05), 2.675],
  ] as const)
    assert.ok(Math.abs(found - printed) < 1e-3, `${found} instead of ${printed}`);
  assert.equal(epsilonLowerBound({ ...guesses, correct: 50 }, 0, 0.05), 0);
});

test('checkAudit fails for a broken promise, and for a control that shows too little', () => {
  const good = { epsilon: 8, auditedEpsilon: 3, auditedEpsilonWithoutNoise: 8.3 };
  checkAudit(good);
  assert.throws(() => checkAudit({ ...good, auditedEpsilon: 8.1 }), /promise of ε = 8 is broken/);
  assert.throws(() => checkAudit({ ...good, auditedEpsilonWithoutNoise: 7.9 }), /too weak/);
});

test('the deltas of an engine show less than its promise, and more without noise', {
  timeout: 120_000,
}, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-audit-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const [figures] = await auditPromises(directory, [4], 4_096);
  assert.ok(figures && figures.auditedEpsilon < 4 && figures.auditedEpsilonWithoutNoise > 6);
});
