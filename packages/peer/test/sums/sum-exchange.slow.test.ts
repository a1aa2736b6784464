import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { encodeCbor, nameBlob, runDigest } from '@murmuration/base';
import { createNetwork } from '@murmuration/network';
import { SecureSums, valuesMax } from '@murmuration/secure';
import { openStore, verifySignature } from '@murmuration/store';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { until } from '../../../../test/until.ts';
import { systemClock } from '../../src/clock.ts';
import { SumExchange } from '../../src/sums/sum-exchange.ts';

test('SumExchange carries the longest vectors through a hub, beside a neighbor that offers garbage', async (t) => {
  const folder = temporaryFolder(t);
  const runId = nameBlob(new Uint8Array(1)).cid;
  const [center, stranger, ...identities] = ['hub', 'faulty', 'a', 'b', 'c'].map((name) => {
    const store = openStore({ directory: join(folder, name) });
    store.close();
    return store.identity;
  });
  const sites = identities.map(({ peer }) => peer).sort();
  const errors: unknown[] = [];
  async function start(self: typeof center, bootstrap: readonly string[]) {
    const sums = new SecureSums(
      { run: runDigest(runId), sites, verify: verifySignature },
      sites.includes(self.peer) ? self : undefined,
    );
    const network = await createNetwork(
      { runId, seed: self.seed, listen: ['/ip4/127.0.0.1/tcp/0'], bootstrap, mdns: false },
      {
        blobs: { openBlob: async (cid) => exchange.blobs.open(cid) },
        notices: { list: () => exchange.list(), take: (from, notices) => exchange.take(from, notices) },
        ledger: { entries: () => [], state: () => undefined },
        onMessage: () => 'ignore',
        admits: (peer) => self === center || peer === center.peer,
      },
    );
    t.after(() => network.stop());
    const exchange = new SumExchange(self.peer, {
      clock: systemClock,
      sums,
      network,
      signal: t.signal,
      onTaken: () => exchange.publish(),
      onError: (error) => errors.push(error),
    });
    return { sums, network, exchange };
  }
  const hub = await start(center, []);
  const peers = await Promise.all(identities.map((self) => start(self, hub.network.addresses())));
  const faulty = await start(stranger, hub.network.addresses());
  const blob = faulty.exchange.blobs.hold('garbage', new Uint8Array(9), 'relay');
  const statements = [{ site: sites[0], serial: 99, key: new Uint8Array(32), blob }];
  faulty.exchange.list = () => [new Uint8Array([255]), encodeCbor({ transcripts: [blob], statements })];
  await until('the hub has pulled the garbage', () => {
    hub.exchange.look();
    return faulty.exchange.blobs.wholeOf(blob) !== undefined;
  });

  for (const { sums, exchange } of peers) {
    sums.answer(0, new Uint8Array(1), new BigInt64Array(valuesMax).fill(7n));
    exchange.publish();
  }
  await until('all have the sum', () => {
    hub.exchange.look();
    return [hub, ...peers].every(({ sums }) => sums.sums.length === 1) && !hub.exchange.isAhead;
  });
  for (const { sums } of [hub, ...peers]) assert.ok(sums.sums[0]?.values.every((value) => value === 21n));
  assert.deepEqual(errors, []);
});
