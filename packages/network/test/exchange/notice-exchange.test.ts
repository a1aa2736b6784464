import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Cid, cidOf, encodeCbor } from '@murmuration/base';
import { createNetwork, type Network, type NetworkInit } from '@murmuration/network';
import { noticeBytesMax, noticeProtocol, noticesMax } from '../../src/defaults.ts';
import { createNoticeProtocol, joinNotices } from '../../src/exchange/notice-exchange.ts';
import { loopback, networkError, runId, seedOf, startPeer, until } from '../peers.ts';

const notice = (byte: number): Uint8Array => Uint8Array.of(byte);
const names = (notices: Iterable<Uint8Array>): number[] => [...notices].map(([byte = 0]) => byte).sort();

/** Keeps what others tell it; 0 is no notice of the run. */
function notebook(...own: readonly number[]) {
  const kept = new Map(own.map((byte) => [byte, notice(byte)]));
  return {
    kept,
    list: () => [...kept.values()],
    take(_: string, notices: readonly Uint8Array[]) {
      for (const told of notices) kept.set(told[0] ?? 0, told);
      return notices.every(([byte]) => byte !== 0);
    },
  };
}

async function start(
  t: TestContext,
  number: number,
  notices: ReturnType<typeof notebook>,
  init: Partial<NetworkInit> = {},
): Promise<Network> {
  const network = await createNetwork(
    { runId, seed: seedOf(number), listen: [loopback], bootstrap: [], mdns: false, ...init },
    {
      blobs: { openBlob: async () => undefined },
      ledger: { entries: () => [] },
      onMessage: () => 'accept',
      notices,
    },
  );
  t.after(() => network.stop());
  return network;
}

test('exchangeNotices tells both sides what the other one keeps', async (t) => {
  const [ours, theirs] = [notebook(1, 2), notebook(2, 3)];
  const host = await start(t, 1, ours);
  const guest = await start(t, 2, theirs, { bootstrap: host.addresses() });
  await until('they are connected', () => guest.connected().includes(host.peer));
  await guest.exchangeNotices(host.peer);
  for (const { kept } of [ours, theirs]) assert.deepEqual(names(kept.values()), [1, 2, 3]);
});

test('exchangeNotices says of a peer that knows of none, or tells rubbish', async (t) => {
  const host = await start(t, 1, notebook(1));
  const bootstrap = host.addresses();
  const old = await startPeer(t, 2, { bootstrap });
  const liar = await start(t, 3, notebook(0), { bootstrap });
  await until('they are connected', () => host.connected().length === 2);
  await assert.rejects(host.exchangeNotices(old.network.peer), networkError('unavailable'));
  await assert.rejects(host.exchangeNotices(liar.peer), networkError('bad-message'));
});

test('createNoticeProtocol speaks the bytes of its first release', async () => {
  assert.equal(noticeProtocol, '/murmuration/notice/1');
  const protocol = createNoticeProtocol(runId, notebook(7), async () => undefined);
  const ask = async (run: Cid, notices: unknown): Promise<string> =>
    Buffer.from((await protocol.respond('x', encodeCbor({ run, notices }))) as Uint8Array).toString('hex');
  assert.equal(await ask(runId, [notice(8)]), 'a1676e6f7469636573814107');
  assert.equal(await ask(cidOf(notice(1)), []), 'a16772656675736564696f746865722d72756e');
  for (const notices of [1, ['text'], Array.from({ length: noticesMax + 1 }, () => notice(1)), [notice(0)]])
    await assert.rejects(ask(runId, notices), networkError('bad-message'));
});

test('joinNotices leaves out the last kind where a message would be too long for its receiver', () => {
  for (const length of [1, 1_000]) {
    const many = {
      list: () => Array.from({ length: 2_000 }, () => new Uint8Array(length)),
      take: () => true,
    };
    const notices = joinNotices(notebook(7), many).list();
    assert.deepEqual(notices[0], notice(7));
    assert.ok(notices.length > 500 && notices.length <= noticesMax);
    assert.ok(encodeCbor({ run: runId, notices }).length <= noticeBytesMax);
  }
});
