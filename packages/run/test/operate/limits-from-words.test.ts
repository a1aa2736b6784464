import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amountOfBytes, hoursOfDay, limitsChangeOf } from '../../src/operate/limits-from-words.ts';

test('amountOfBytes takes sizes and rates as people write them', () => {
  const size = amountOfBytes(1e3, '2GB');
  assert.deepEqual(['2GB', '500 mb', '1.5GiB', '20g', 'none'].map(size), [
    2e9,
    5e8,
    1.5 * 2 ** 30,
    2e10,
    false,
  ]);
  for (const text of ['', '2', 'GB', '-1GB', '2GB/s', '8Gbit', 'much'])
    assert.throws(() => size(text), /Expected an amount such as 2GB, or none/, text);
  const rate = amountOfBytes(10e3, '1MB/s');
  assert.deepEqual(['1MB/s', '8Mbit/s', '300kB', 'none'].map(rate), [1e6, 1e6, 3e5, false]);
  assert.throws(() => rate('1kB/s'), /Expected at least 0.01 MB\/s/);
});

test('hoursOfDay takes hours of one day or over midnight, and none that are all day', () => {
  assert.deepEqual(['20-7', '12:30-18', '0-23:45', 'none'].map(hoursOfDay), [
    { from: 20, to: 7 },
    { from: 12.5, to: 18 },
    { from: 0, to: 23.75 },
    false,
  ]);
  for (const text of ['', '7', '7-7', '0-24', '25-3', '12:75-13', '8pm-7am'])
    assert.throws(() => hoursOfDay(text), /Expected hours such as 20-7/, text);
});

test('limitsChangeOf takes back what is none, and leaves what is not said', () => {
  const change = limitsChangeOf({ hours: false, up: 1e6, onBattery: false });
  assert.deepEqual(
    [change.hours, change.upBytesPerSecond, change.onBattery, change.memoryBytesMax],
    [null, 1e6, null, undefined],
  );
});
