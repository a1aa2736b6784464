import assert from 'node:assert/strict';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Budget, declare, openBudget } from '@murmuration/budget';
import { parseGuarantee, pldEpsilonOf } from '@murmuration/privacy';
import type { BudgetInit } from '../src/budget.ts';

const marksFrom = (first: number, count: number): BigUint64Array =>
  BigUint64Array.from({ length: count }, (_, index) => BigInt(first + index));

const guarantee = parseGuarantee('epsilon=4');

function inFolder(
  work: (at: (name: string) => string, open: (change?: Partial<BudgetInit>) => Budget) => void,
) {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-budget-'));
  const at = (name: string): string => join(folder, name);
  try {
    work(at, (change) =>
      openBudget({
        ledger: at('ledger'),
        own: at('peer'),
        guarantee,
        marks: marksFrom(0, 1_000),
        rate: 0.01,
        steps: 500,
        ...change,
      }),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test('a charge that reached only one of its files is counted by the next one', () =>
  inFolder((at, open) => {
    const budget = open();
    const [before, own] = [budget.stepsLeft, budget.files?.[0] as string];
    symlinkSync(at('missing/spent'), own);
    assert.throws(() => budget.charge(5), { code: 'disk' });
    unlinkSync(own);
    budget.charge(5);
    assert.ok(budget.stepsLeft <= before - 5);
    assert.equal(budget.stepsLeft, open().stepsLeft);
  }));

/** Charges until nothing is left; gives the steps. */
function useUp(budget: Budget, each = 10): number {
  let steps = 0;
  for (; budget.stepsLeft >= each; steps += each) budget.charge(each);
  assert.throws(() => budget.charge(budget.stepsLeft + 1), { code: 'budget-spent' });
  return steps;
}

test('a budget lasts for the planned steps and not much longer', () =>
  inFolder((_, open) => {
    const budget = open();
    assert.equal(budget.spent, 0);
    const steps = useUp(budget);
    assert.ok(steps >= 500 && steps <= 520, `${steps}`);
    assert.ok(budget.spent <= 4 && budget.spent > 3.8);
    assert.ok(
      Math.abs(budget.spent - pldEpsilonOf([{ rate: 0.01, noise: budget.noise, steps }], 1e-6)) < 1e-9,
    );
  }));

test('it is kept over restarts, and the noise with it', () =>
  inFolder((_, open) => {
    const first = open();
    first.charge(300);
    const second = open({ steps: 200 });
    assert.equal(second.noise, first.noise);
    assert.equal(second.spent, first.spent);
    assert.ok(useUp(second) <= 220);
    assert.ok(open().stepsLeft < 10);
  }));

test('another peer, another run and a part of the same records draw on one budget', () =>
  inFolder((at, open) => {
    open().charge(300);
    const { spent } = open();
    for (const marks of [marksFrom(0, 1_000), marksFrom(999, 5), marksFrom(500, 2_000)])
      assert.equal(open({ own: at('other'), marks }).spent, spent);
    assert.equal(open({ own: at('third'), marks: marksFrom(5_000, 100) }).spent, 0);
    // What was new beside the known records hangs together with them from then on.
    open({ own: at('other'), marks: marksFrom(500, 2_000) }).charge(10);
    assert.ok(open({ own: at('fourth'), marks: marksFrom(2_000, 10) }).spent > spent);
  }));

test('data that join two collections count what was spent of both', () =>
  inFolder((at, open) => {
    open({ own: at('a'), marks: marksFrom(0, 10) }).charge(100);
    open({ own: at('b'), marks: marksFrom(10, 10) }).charge(100);
    const alone = open({ own: at('a'), marks: marksFrom(0, 10) }).spent;
    const both = open({ own: at('c'), marks: marksFrom(0, 20) });
    assert.ok(both.spent > alone);
    both.charge(10);
    assert.equal(open({ own: at('a'), marks: marksFrom(0, 10) }).spent, both.spent);
  }));

test('two that are open at the same time see what the other one spends, and neither overspends', () =>
  inFolder((at, open) => {
    const both = [open(), open({ own: at('other') })] as const;
    let refused = 0;
    for (let round = 0; refused < 2; round++)
      try {
        both[round % 2 === 0 ? 0 : 1].charge(7);
      } catch (error) {
        assert.equal((error as { code: string }).code, 'budget-spent');
        refused++;
      }
    const { spent } = open();
    assert.ok(spent > 3.7 && spent <= 4.1, `${spent}`);
    for (const budget of both) assert.throws(() => budget.charge(7), { code: 'budget-spent' });
    assert.equal(open().spent, spent);
  }));

test('a few records that unrelated data have, too, join no budgets, and only the first data train on them', () =>
  inFolder((at, open) => {
    open().charge(300);
    const marks = BigUint64Array.of(7n, 8n, ...marksFrom(10_000, 1_000));
    const other = open({ own: at('other'), marks });
    assert.deepEqual([other.spent, other.leftOut], [0, BigUint64Array.of(7n, 8n)]);
    other.charge(10);
    assert.deepEqual(open().leftOut, new BigUint64Array());
    assert.deepEqual(open({ own: at('other'), marks }).leftOut, other.leftOut);
  }));

test('it goes along with the folder of a peer, and an old copy of that gives nothing back', () =>
  inFolder((at, open) => {
    open().charge(100);
    cpSync(at('peer'), at('backup'), { recursive: true });
    open().charge(200);
    const { spent } = open();
    assert.equal(open({ ledger: at('machine 2') }).spent, spent);
    assert.equal(open({ own: at('backup') }).spent, spent);
    assert.equal(open({ own: at('backup'), ledger: at('machine 3') }).spent, spent);
  }));

test('half a line that a dying machine wrote spoils nothing', () =>
  inFolder((at, open) => {
    open().charge(100);
    const { spent } = open();
    const [id = ''] = readdirSync(at('ledger'));
    appendFileSync(join(at('ledger'), id, 'spent'), '{"name":"x-1","unit":"docu');
    const budget = open();
    assert.equal(budget.spent, spent);
    budget.charge(100);
    assert.ok(open().spent > spent);
  }));

test('data are known by their records, whatever counts as a unit', () =>
  inFolder((at, open) => {
    const byPatient = { guarantee: { ...guarantee, unit: 'patient' }, marks: marksFrom(10_000, 10) };
    const known = open();
    const together = open({ ...byPatient, contents: marksFrom(999, 5), own: at('at the same time') });
    known.charge(1);
    const refused = { code: 'other-unit', message: /Use --privacy epsilon=4,.*unit=document/ };
    assert.throws(() => together.charge(1), refused);
    known.charge(1);
    for (const contents of [marksFrom(0, 1_000), marksFrom(999, 500)])
      assert.throws(() => open({ ...byPatient, contents }), refused);

    // What was refused has joined no other records to these.
    const others = { ...byPatient, marks: marksFrom(20_000, 10), contents: marksFrom(1_100, 300) };
    const budget = open({ ...others, own: at('others') });
    budget.charge(100);
    const later = { ...others, contents: marksFrom(3_000, 10), own: at('later') };
    assert.equal(open(later).spent, budget.spent, 'a patient keeps what was spent of him');
  }));

test('other units and data too few for the promise are refused with what to do', () =>
  inFolder((_, open) => {
    assert.throws(() => open({ rate: 1, steps: 1e9, guarantee: { ...guarantee, epsilon: 0.01 } }), {
      code: 'bad-settings',
    });
    open().charge(1);
    assert.throws(
      () => open({ guarantee: { ...guarantee, unit: 'patient' } }),
      /Use --privacy .*unit=document/,
    );
  }));

const counted = { plan: (count: number) => ({ rate: 10 / count, steps: 500 }) } as Partial<BudgetInit>;

test('a plan gets a noisy count, which is charged with the first steps and kept when the data change', () =>
  inFolder((_, open) => {
    const errors = Array.from({ length: 12 }, () => (open(counted).count as number) - 1_000);
    assert.ok(new Set(errors).size > 2 && errors.every((error) => Math.abs(error) < 70), `${errors}`);
    const first = open(counted);
    assert.equal(first.spent, 0);
    assert.ok(first.stepsLeft >= 500);
    first.charge(1);
    assert.ok(first.spent > 1.01 * pldEpsilonOf([{ rate: first.rate, noise: first.noise, steps: 1 }], 1e-6));
    const grown = open({ ...counted, marks: marksFrom(0, 1_001) });
    assert.deepEqual(
      [grown.count, grown.rate, grown.noise, grown.spent],
      [first.count, first.rate, first.noise, first.spent],
    );
    assert.ok(useUp(grown) >= 490 && grown.spent <= 4);
  }));

test('steps from before there were counts keep their noise and stay spent', () =>
  inFolder((_, open) => {
    const old = open();
    old.charge(300);
    const budget = open(counted);
    assert.deepEqual([budget.noise, budget.spent], [old.noise, old.spent]);
    assert.ok(useUp(budget) < 260 && budget.spent <= 4);
  }));

test('data in which no record matches share the budget of the same peer or an overlapping path', () =>
  inFolder((at, open) => {
    const exported = (number: number, own: string, path: string): Budget =>
      open({ own: at(own), marks: marksFrom(10_000 * number, 1_000), paths: [at(path)] });
    const first = exported(0, 'peer', 'records');
    first.charge(300);
    assert.equal(exported(1, 'peer', 'moved').spent, first.spent);
    assert.equal(exported(2, 'second', 'records/2026').spent, first.spent);
    assert.equal(exported(3, 'third', 'records/*.csv').spent, first.spent);
    assert.equal(exported(4, 'unrelated', 'records-of-others').spent, 0);
    // A copy of the second export, with another peer and path.
    const copy = exported(1, 'fourth', 'copy');
    assert.equal(copy.spent, first.spent);
    useUp(copy);
    assert.throws(() => first.charge(10), { code: 'budget-spent' });
  }));

test('a new cohort gets one budget of its own, and records that match keep theirs', () =>
  inFolder((at, open) => {
    const exported = (number: number, newCohort = false): Budget => {
      if (newCohort) declare(at('peer'), { newCohort });
      return open({ marks: marksFrom(10_000 * number, 1_000), paths: [at('records')] });
    };
    const first = exported(0);
    first.charge(300);
    assert.equal(exported(0, true).spent, first.spent);
    assert.equal(exported(1).spent, first.spent);
    const cohort = exported(1, true);
    assert.equal(cohort.spent, 0);
    cohort.charge(100);
    assert.deepEqual([exported(1).spent, exported(1, true).spent], [cohort.spent, cohort.spent]);
    assert.equal(exported(0).spent, first.spent);
    // The declaration is used up: the next export may be of either cohort.
    const next = exported(2);
    assert.ok(next.spent > first.spent);
    next.charge(50);
    const { spent } = exported(1);
    assert.ok(spent > cohort.spent && spent < first.spent);
    assert.equal(exported(1, true).spent, spent);
    const moved = open({ ledger: at('elsewhere'), marks: marksFrom(10_000, 1_000) });
    assert.equal(moved.spent, spent);
  }));

test('a new export on a path that 0.5.0 protected shares what 0.5.0 spent', () =>
  inFolder((at, open) => {
    const old = open();
    old.charge(300);
    mkdirSync(at('records'));
    const line = { path: at('records'), privacy: 'epsilon=4,delta=1e-6,unit=document' };
    writeFileSync(at('ledger/protected.jsonl'), `\n${JSON.stringify(line)}\n`);
    const exported = (number: number, path: string): Budget =>
      open({ own: at(`peer-${number}`), marks: marksFrom(10_000 * number, 1_000), paths: [at(path)] });
    assert.deepEqual([exported(1, 'others').spent, exported(2, 'records').spent], [0, old.spent]);
  }));

test('a declared ε is charged once, and never lowers what was spent', () =>
  inFolder((at, open) => {
    const declared = (spent: number): Budget => {
      declare(at('peer'), { spent });
      return open();
    };
    assert.equal(declared(0).spent, 0);
    const { spent } = declared(3.5);
    assert.ok(spent > 3.505 && spent < 3.52, `${spent}`);
    assert.deepEqual(
      [declared(3.5).spent, declared(1).spent, open({ own: at('other') }).spent],
      [spent, spent, spent],
    );
    assert.equal(declared(4).stepsLeft, 0);
  }));

for (const [trained, declared] of [
  [1, 4],
  [0, 4],
  [0, 2.5],
  [1, 6],
])
  test(`after ${trained} of 1 planned step, a declared ε of ${declared} is what is reported`, () =>
    inFolder((at, open) => {
      const once = { rate: 1, steps: 1 };
      if (trained) open(once).charge(1);
      declare(at('peer'), { spent: declared });
      const { spent, stepsLeft, noise } = open(once);
      assert.ok(
        declared === 4 ? spent <= 4 && spent > 3.995 : spent > declared && spent < declared + 0.01,
        `${spent}`,
      );
      assert.equal(stepsLeft, 0);
      assert.equal(open(once).spent, spent);
      if (declared >= 4) assert.equal(open(once).noise, noise);
    }));

test('a damaged charge is refused with its line, and the other copy restores it once it is deleted', () =>
  inFolder((at, open) => {
    for (const steps of [100, 200, 50]) open().charge(steps);
    const { spent } = open();
    const path = join(at('ledger'), readdirSync(at('ledger'))[0] as string, 'spent');
    const whole = readFileSync(path, 'utf8');
    const line = whole.split('\n')[3] as string;
    for (const damaged of [
      line.slice(0, 30),
      line.slice(1),
      line.replace('"steps"', '"stepz"'),
      line.replace(':200', ':-200'),
      '\0'.repeat(line.length),
      'null',
    ]) {
      writeFileSync(path, whole.replace(line, damaged));
      assert.throws(
        () => open({ own: at('other') }),
        { code: 'disk', message: /spent:4: .* damaged/ },
        damaged,
      );
    }
    writeFileSync(path, whole.trimEnd());
    assert.equal(open({ own: at('other') }).spent, spent);
    writeFileSync(path, whole.replace(line, ''));
    assert.equal(open().spent, spent);
  }));
