import assert from 'node:assert/strict';
import { readLedgerEntry } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../test/virtual-test.ts';
import { openStoredLedger, verifyLedger } from '../src/index.ts';
import { createStage, type StagedPeer } from './stage.ts';

const became =
  (wanted: 'opened' | 'abandoned' | 'adopted') =>
  ({ events }: StagedPeer): boolean =>
    events.some((event) => event.kind === 'recovery' && event.state === wanted);

/**
 * Whether its recovery is over. Where messages are late it has gone on beyond the block that the others adopted: then
 * the peer gives the rest up, and says so, though the recovery is in the ledger.
 */
const isOver = (watched: StagedPeer): boolean => became('adopted')(watched) || became('abandoned')(watched);

virtualTest(
  'createPeer goes on provisionally in both halves of a run without a quorum, and they come to one ledger (G7)',
  async (t) => {
    const { run, ...stage } = await createStage(t, { founders: 4, rounds: 5_000, steps: 8, stallMs: 4_000 });
    const start = (index: number, known?: StagedPeer) =>
      stage.start({ bootstrap: known?.peer.addresses() ?? [] }, index);
    const a = await start(0);
    const { until } = a;
    const b = await start(1, a);
    const c = await start(2);
    const d = await start(3, c);
    const all = [a, b, c, d];
    await until(() => all.every(became('opened')));
    await until(() => all.every(({ peer }) => peer.status().head >= 3));
    assert.deepEqual(
      all.map(({ peer }) => peer.status().round),
      [0, 0, 0, 0],
      'what survivors certify is provisional',
    );

    await Promise.all([c.peer.stop(), d.peer.stop()]);
    const [third, fourth] = [await start(2, a), await start(3, a)];
    const together = [a, b, third, fourth];
    await until(() => together.every(({ peer }) => peer.status().round >= 6));
    await until(() => [a, b].every(isOver));
    await until(() => together.every(({ peer }) => peer.status().phase === 'running'));
    await Promise.all(together.map(({ peer }) => peer.stop()));

    const source = await openStoredLedger(run.store(0));
    const verdict = await verifyLedger(source);
    await source.close();
    assert.equal(verdict.fault, undefined);
    const [opening, ...others] = verdict.openings;
    assert.deepEqual([opening?.height, opening?.authority, others.length], [0, 'survivors', 0]);
    const halves = [together.slice(0, 2), together.slice(2)].map((half) =>
      half.map(({ peer }) => peer.id).sort(),
    );
    const kept = halves.findIndex((half) => half.join() === opening?.signers.toSorted().join());
    assert.ok(kept >= 0, `signed by ${opening?.signers.join()}`);
    const given = together.filter(({ peer }) => !opening?.signers.includes(peer.id));
    assert.ok(given.every(became('abandoned')), 'the other half gave up its own recovery');
    const stores = [0, 1, 2, 3].map((index) => openStore({ directory: run.store(index), readOnly: true }));
    const heights = stores.map((store) => store.lastHeight() ?? 0);
    const chains = stores.map((store) =>
      store.entries(1, Math.min(...heights)).map(({ bytes }) => readLedgerEntry(bytes, run.runId).id),
    );
    for (const store of stores) store.close();
    assert.ok(Math.min(...heights) >= 6);
    for (const chain of chains) assert.deepEqual(chain, chains[0]);
  },
);
