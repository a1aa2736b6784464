import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { openBudget } from '@murmuration/budget';
import { pldEpsilonOf } from '@murmuration/privacy';

const script = fileURLToPath(new URL('./charge-and-die.ts', import.meta.url));

/** One folder for all lives: a peer that is killed again and again. */
test('a process that is killed at any of its effects has charged all that left', () => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-budget-'));
  try {
    let ended = false;
    let deaths = 0;
    for (let diesAt = 1; !ended; diesAt++) {
      const { status, signal, stderr } = spawnSync(
        process.execPath,
        ['--conditions=murmuration-source', script, folder, `${diesAt}`],
        { encoding: 'utf8', timeout: 60_000 },
      );
      assert.ok(signal === 'SIGKILL' || status === 0, stderr);
      ended = status === 0;
      if (!ended) deaths++;
      const left = existsSync(join(folder, 'left')) ? readFileSync(join(folder, 'left'), 'utf8') : '';
      const steps = 10 * (left.split('\n').length - 1);
      const budget = openBudget({
        ledger: join(folder, 'ledger'),
        own: join(folder, 'peer'),
        guarantee: { epsilon: 4, delta: 1e-6, unit: 'document' },
        marks: BigUint64Array.of(1n, 2n, 3n),
        rate: 0.01,
        steps: 500,
      });
      const used = pldEpsilonOf([{ rate: 0.01, noise: budget.noise, steps }], 1e-6);
      assert.ok(budget.spent >= used - 1e-9, `${budget.spent} for ${steps} steps after effect ${diesAt}`);
      const most = pldEpsilonOf([{ rate: 0.01, noise: budget.noise, steps: steps + 10 * deaths }], 1e-6);
      assert.ok(budget.spent <= most + 1e-9, 'each death costs one charge at most');
    }
    assert.ok(deaths > 10, `${deaths}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
