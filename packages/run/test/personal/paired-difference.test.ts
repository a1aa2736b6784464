import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { gainOver, verdictOf } from '../../src/personal/paired-difference.ts';

const rows = (losses: number[]) => losses.map((nats) => ({ nats, size: 1 }));

test("gainOver gives the interval of a paired t-test, on Student's sleep data", () => {
  const { gain, margin } = gainOver(
    rows([1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4]),
    rows([0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2]),
  );
  assert.deepEqual([(gain - margin).toFixed(2), (gain + margin).toFixed(2)], ['0.70', '2.46']);
});

test('verdictOf takes chance for a gain in at most one comparison of twenty, and finds a real one', () => {
  const random = createRandom('verdicts');
  const noise = () => random.below(2_001) / 1_000 - 1;
  function paidShare(count: number, gain: number) {
    const verdicts = Array.from({ length: 2_000 }, () => {
      const sizes = Array.from({ length: count }, () => 10 + random.below(200));
      const lossesOf = (mean: number) => sizes.map((size) => ({ size, nats: size * (mean + noise()) }));
      return verdictOf(gainOver(lossesOf(3 + gain), lossesOf(3)));
    });
    return verdicts.filter((verdict) => verdict === 'paid').length / verdicts.length;
  }
  for (const count of [3, 5, 40]) assert.ok(paidShare(count, 0) < 0.05, `${count} samples`);
  assert.ok(paidShare(40, 0.6) > 0.95);
});

test('verdictOf is unclear where samples disagree, and finds no gain in equal models', () => {
  assert.equal(verdictOf(gainOver(rows([9, 1, 5]), rows([1, 2, 5]))), 'unclear');
  assert.equal(verdictOf(gainOver(rows([1, 2]), rows([1, 2]))), 'not-paid');
  assert.equal(verdictOf(gainOver(rows([1, 2, 3]), rows([2, 3.1, 3.9]))), 'not-paid');
});
