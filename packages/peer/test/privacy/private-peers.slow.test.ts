import assert from 'node:assert/strict';
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { readLedgerEntry } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { until } from '../../../../test/until.ts';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { createPeer, type PeerEvent, savedConfig } from '../../src/index.ts';
import { createStage } from '../stage.ts';
import { createTinyRun, loopback } from '../tiny-run.ts';

/** What is given away here is nothing to the machine's own ledger. */
function keepLedgerIn(t: TestContext, directory: string): string {
  const ledger = join(directory, 'ledger');
  process.env.MURMUR_PRIVACY_LEDGER = ledger;
  t.after(() => delete process.env.MURMUR_PRIVACY_LEDGER);
  return ledger;
}

virtualTest('a promise is kept in mind before anything is learned by it', async (t) => {
  const run = await createTinyRun();
  t.after(() => run.remove());
  keepLedgerIn(t, run.directory);
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
  const directory = run.store(0);
  const kept = Promise.withResolvers<unknown>();
  const onEvent = ({ kind }: PeerEvent): void => {
    if (kind === 'opened') kept.reject(new Error('the engine is open already'));
    if (kind !== 'privacy') return;
    const store = openStore({ directory, readOnly: true });
    kept.resolve(savedConfig(store).privacy);
    store.close();
  };
  const config = { directory, data: [run.text], ...loopback, privacy };
  const peer = await createPeer({ config }, { onEvent });
  t.after(() => peer.stop());
  assert.deepEqual(await kept.promise, privacy);
});

/** A run, a folder with so many documents, and a ledger of its own for what is given away of them. */
async function createPrivateStage(
  t: TestContext,
  { documents, ...options }: Parameters<typeof createStage>[1] & { readonly documents: number },
) {
  const stage = await createStage(t, options);
  const data = join(stage.run.directory, 'texts');
  mkdirSync(data);
  // One in ten is held out by chance, and a peer needs one: of 40 none is in every 70th run.
  for (let index = 0; index < documents; index++)
    writeFileSync(join(data, `${index}.txt`), `person ${index} has written this letter. `.repeat(20));
  return { ...stage, data, ledger: keepLedgerIn(t, stage.run.directory) };
}

virtualTest(
  'a run that asks for privacy is trained by peers that promise it, and its ledger says so',
  async (t) => {
    const privacy = { asked: { epsilon: 8, delta: 1e-4 } };
    const { run, start, data, ledger } = await createPrivateStage(t, { rounds: 3, privacy, documents: 150 });
    const bare = await start({ data: [data], privacy: null });
    await assert.rejects(bare.peer.finished, { code: 'privacy-asked' });
    assert.ok(!bare.events.some(({ kind }) => kind === 'opened' || kind === 'contributed'));
    await bare.peer.stop();

    const guarantee = { epsilon: 6, delta: 1e-5, unit: 'document' };
    const { peer, events, hasEndedAt } = await start({ data: [data], privacy: guarantee });
    await hasEndedAt(3);
    const { privacy: status } = peer.status();
    assert.deepEqual([status?.guarantee, status?.isClaimed], [guarantee, true]);
    assert.ok(status && status.spent > 0 && status.spent <= guarantee.epsilon, `${status?.spent}`);
    assert.equal(statSync(ledger).mode & 0o777, 0o700);
    const told = events.filter(({ kind }) => kind === 'privacy');
    assert.deepEqual(told, [{ kind: 'privacy', guarantee, before: null }]);
    for (const event of events) if (event.kind === 'contributed') assert.equal(event.loss, undefined);
    await peer.stop();

    const store = openStore({ directory: run.store(0), readOnly: true });
    const contributions = store
      .entries(1, 3)
      .flatMap(({ bytes }) => readLedgerEntry(bytes, run.runId).contributions);
    assert.deepEqual([store.metrics('loss').length, store.metrics('tokens').length], [0, 3]);
    store.close();
    assert.equal(contributions.length, 3);
    for (const { claim, loss } of contributions)
      assert.deepEqual([claim, loss], [{ ...guarantee, mechanism: 'gaussian' }, 0]);

    // What was promised is remembered, also after a start that came to nothing without it.
    const without = await start({ data: [data], privacy: null });
    await assert.rejects(without.peer.finished, { code: 'privacy-asked' });
    await without.peer.stop();
    const again = await start({ data: [data] });
    await again.until(() => again.peer.status().privacy !== undefined);
    assert.deepEqual(again.peer.status().privacy?.guarantee, guarantee);
  },
);

virtualTest(
  'a peer whose data have no budget left rests, says so once, and follows the run to its end',
  async (t) => {
    const privacy = { epsilon: 2, delta: 1e-4, unit: 'document' };
    const { start: startEarlier, data } = await createPrivateStage(t, { rounds: 4, documents: 150 });
    const earlier = await startEarlier({ data: [data], privacy });
    await earlier.hasEndedAt(4);
    await earlier.peer.stop();

    // Another run, another folder, the same people.
    const { start, run } = await createStage(t, { founders: 2, rounds: 12 });
    const other = await start({ data: [run.text] });
    const spent = await start({ data: [data], privacy, bootstrap: other.peer.addresses() }, 1);
    await Promise.all([other.hasEndedAt(12), spent.hasEndedAt(12)]);
    const rests = spent.events.filter((event) => event.kind === 'rests');
    assert.deepEqual(rests, [{ kind: 'rests', reason: 'budget-spent' }]);
    const status = spent.peer.status();
    assert.deepEqual([status.privacy?.roundsLeft, status.privacy?.isClaimed], [0, false]);
    assert.ok(status.step <= 2, `${status.step} steps`);
    assert.ok(status.votes);
  },
);

virtualTest('a peer whose budget another has used up shows all that is spent', async (t) => {
  const { start, run, data } = await createPrivateStage(t, { founders: 2, rounds: 4, documents: 150 });
  const config = { data: [data], privacy: { epsilon: 2, delta: 1e-4, unit: 'document' } };
  const waiting = await start(config);
  await until('its first round is paid', () => waiting.peer.status().privacy?.spent > 0);
  const spender = await (await createStage(t, { rounds: 12 })).start(config);
  await until('the budget is spent', () => spender.peer.status().rests);
  await start({ data: [run.text], bootstrap: waiting.peer.addresses() }, 1);
  await until('it is refused', () => waiting.peer.status().rests);
  assert.equal(waiting.peer.status().privacy.spent, spender.peer.status().privacy.spent);
});
