import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { KiB, MiB } from '@murmuration/base';
import { stopClockAndTimers } from '../../../../test/clock.ts';
import { fc } from '../../../../test/properties.ts';
import { blobProtocol, pacedBytesMin } from '../../src/defaults.ts';
import { ByteRate } from '../../src/node/byte-rate.ts';
import { randomBytes } from '../blob-memory.ts';
import { bounded, patient, roundTrip, startPeers, until } from '../peers.ts';

test('ByteRate lets as much cross in the long run as it says, whatever crosses unasked', async () => {
  const sizes = fc.array(fc.record({ bytes: fc.integer({ min: 1, max: 300_000 }), waits: fc.boolean() }), {
    minLength: 50,
    maxLength: 200,
  });
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 10_000, max: 10_000_000 }), (transfers, bytesPerSecond) => {
      let now = 0;
      const rate = new ByteRate(() => now);
      rate.limit(bytesPerSecond);
      let all = 0;
      for (const { bytes, waits } of transfers) {
        if (waits) now += rate.waitMs();
        rate.spend(bytes);
        all += bytes;
      }
      now += rate.waitMs();
      const expectedMs = (1_000 * all) / bytesPerSecond;
      assert.ok(now <= expectedMs * 1.001 && now >= expectedMs * 0.999 - 100, `${now} ms, ${expectedMs} ms`);
    }),
  );
});

test('ByteRate.ready resolves when what has crossed is paid for', async (t) => {
  const clock = stopClockAndTimers(t);
  const rate = new ByteRate();
  rate.limit(50_000);
  rate.spend(200_000);
  let isReady = false;
  void rate.ready(new AbortController().signal).then(() => {
    isReady = true;
  });
  for (const ms of [1_000, 1_000, 1_000, 999, 1]) {
    assert.equal(isReady, false);
    clock.advance(ms);
    await setImmediate();
  }
  assert.equal(isReady, true);
});

test('ByteRate without a limit lets everything pass, also who waited for one', async (t) => {
  const clock = stopClockAndTimers(t);
  const rate = new ByteRate();
  rate.limit(10);
  rate.spend(1_000_000);
  const waiting = rate.ready(new AbortController().signal);
  rate.limit(undefined);
  clock.advance(1_000);
  await waiting;
  rate.spend(1_000_000);
  assert.equal(rate.waitMs(), 0);
});

test(
  'Network.limitRates holds blobs back in either direction, and lets gossip pass them',
  bounded,
  async (t) => {
    const [reader, author] = await startPeers(t, 2, { limits: patient });
    assert.ok(author);
    const bytes = randomBytes(200 * KiB, 'paced');
    const cid = author.blobs.put(bytes);
    const gossip = async (): Promise<void> => {
      const before = reader.messages.length;
      await author.network.publish(new Uint8Array(KiB).fill(before));
      await until('gossip comes', () => reader.messages.length > before);
    };

    author.network.limitRates({ upBytesPerSecond: 1 });
    const sent = reader.network.fetchBlob(cid, { bytesMax: MiB });
    await until('the answer is ready', () => author.sent.some(({ protocol }) => protocol === blobProtocol));
    await gossip();
    const received = reader.network.traffic().byProtocol[blobProtocol]?.received ?? 0;
    assert.ok(received < 2 * pacedBytesMin, `${received} bytes came before the later message`);
    author.network.limitRates({ upBytesPerSecond: MiB });
    assert.deepEqual(await sent, bytes);

    author.network.limitRates({});
    reader.network.limitRates({ downBytesPerSecond: 1 });
    await gossip();
    const asked = reader.network.fetchBlob(cid, { bytesMax: MiB });
    await roundTrip(reader, author);
    await gossip();
    assert.equal(author.blobs.asked.length, 1, 'a later request came first');
    reader.network.limitRates({ downBytesPerSecond: MiB });
    assert.deepEqual(await asked, bytes);
  },
);
