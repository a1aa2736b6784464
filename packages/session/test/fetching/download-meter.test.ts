import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { DownloadMeter } from '../../src/fetching/download-meter.ts';

const [a, b] = ['a', 'b'] as [PeerId, PeerId];

test('DownloadMeter reports the recent rate and sources, without the bytes of an earlier attempt', () => {
  const meter = new DownloadMeter();
  const size = 10_000;
  const at = (seconds: number, fromA: number, fromB: number) => {
    const bytesFrom = new Map([
      [a, fromA],
      [b, fromB],
    ]);
    return meter.report({ size, bytesHere: 5_000 + fromA + fromB, bytesFrom }, 1_000 * seconds);
  };
  assert.deepEqual(at(0, 0, 0), { bytes: 5_000, size, sources: 2 });
  assert.equal(at(0.5, 50, 50), undefined);
  assert.deepEqual(at(1, 100, 100), { bytes: 5_200, size, sources: 2, bytesPerSecond: 200, secondsLeft: 24 });
  for (let seconds = 2; seconds < 20; seconds++) at(seconds, 100 * seconds, 100);
  assert.deepEqual(at(20, 2_000, 100), {
    bytes: 7_100,
    size,
    sources: 1,
    bytesPerSecond: 100,
    secondsLeft: 29,
  });
  assert.equal(at(20.1, 4_900, 100)?.secondsLeft, 0);
});
