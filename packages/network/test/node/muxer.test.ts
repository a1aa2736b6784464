import assert from 'node:assert/strict';
import { test } from 'node:test';
import { multiaddrConnectionPair } from '@libp2p/utils';
import { KiB } from '@murmuration/base';
import { createMuxer } from '../../src/node/muxer.ts';
import { TrafficMeter } from '../../src/node/traffic.ts';
import { until } from '../peers.ts';

test('createMuxer carries small messages beyond its first window, with few window updates', async (t) => {
  const [outbound, inbound] = multiaddrConnectionPair({ delay: 0, capacity: 1_000 });
  const factory = createMuxer(new TrafficMeter());
  const [sender, receiver] = [factory.createStreamMuxer(outbound), factory.createStreamMuxer(inbound)];
  t.after(() => {
    for (const muxer of [sender, receiver]) muxer.abort(new Error('the test is over'));
  });
  const replies = t.mock.method(inbound, 'send');
  let received = 0;
  receiver.addEventListener('stream', ({ detail }) =>
    detail.addEventListener('message', ({ data }) => {
      received += data.byteLength;
    }),
  );
  const stream = await sender.createStream();
  for (let sent = 0; sent < 72; sent++) stream.send(new Uint8Array(4 * KiB));
  await until('all has arrived', () => received === 72 * 4 * KiB);
  assert.ok(replies.mock.callCount() < 30, `${replies.mock.callCount()} frames came back`);
});

for (const ending of ['stays open', 'closes', 'aborts'])
  test(`createMuxer writes the frames of one turn together and in order, if it ${ending}`, async (t) => {
    const [outbound] = multiaddrConnectionPair({ delay: 0, capacity: 1_000 });
    const writes = t.mock.method(outbound, 'send');
    const muxer = createMuxer(new TrafficMeter()).createStreamMuxer(outbound);
    const abort = (): void => muxer.abort(new Error('the test is over'));
    t.after(abort);
    const stream = await muxer.createStream();
    for (const text of ['one', 'two']) stream.send(Buffer.from(text));
    const long = ending === 'stays open' ? 'x'.repeat(20 * KiB) : 'x';
    stream.send(Buffer.from(long));
    if (ending === 'closes') await muxer.close();
    if (ending === 'aborts') abort();
    assert.match(Buffer.from(writes.mock.calls[0].arguments[0].subarray()).toString(), /one.*two.*x/s);
  });
