import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { readLedgerEntry } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { createStage } from '../stage.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
const letters = Array.from({ length: 150 }, (_, person) => `Person ${person} has written this letter.`);

/** A run, a file with these texts, and a privacy ledger of its own. */
async function stageWith(
  t: TestContext,
  texts: readonly string[],
  options: Parameters<typeof createStage>[1],
) {
  const stage = await createStage(t, options);
  const file = join(stage.run.directory, 'letters.jsonl');
  writeFileSync(file, texts.map((text) => `${JSON.stringify({ text })}\n`).join(''));
  process.env.MURMUR_PRIVACY_LEDGER = join(stage.run.directory, 'ledger');
  t.after(() => delete process.env.MURMUR_PRIVACY_LEDGER);
  return { ...stage, data: [file] };
}

virtualTest('contributions are equal with and without some large units, but for their deltas', async (t) => {
  async function contributionsOf(texts: readonly string[]) {
    const { run, start, data } = await stageWith(t, texts, {
      rounds: 3,
      scores: { weigh: true },
      privacy: { asked: null },
    });
    const { peer, hasEndedAt } = await start({ data, privacy, privacyUnits: 100 });
    await hasEndedAt(3);
    const status = peer.status().privacy;
    await peer.stop();
    const store = openStore({ directory: run.store(0), readOnly: true });
    const all = store.entries(1, 3).flatMap(({ bytes }) => readLedgerEntry(bytes, run.runId).contributions);
    store.close();
    assert.ok(all.length === 3 && all.every(({ testimony }) => testimony?.text));
    return [
      status,
      all.map(({ baseHeight, tokens, steps, loss, claim, testimony }) => ({
        baseHeight,
        tokens,
        steps,
        loss,
        claim,
        testimony,
      })),
    ];
  }
  // One might be held out.
  const large = ['A', 'B', 'C'].map((name) => `${name} has written a very long letter. `.repeat(2_000));
  assert.deepEqual(await contributionsOf([...letters, ...large]), await contributionsOf(letters));
});

virtualTest('a site spends nothing before the run has a round, however often it restarts', async (t) => {
  const { start, data } = await stageWith(t, letters, { rounds: 1_000 });
  const coordinator = await start({ role: 'observer', data: [] });
  const config = { data, privacy, bootstrap: coordinator.peer.addresses() };
  const first = await start(config, 1);
  await first.until(() => first.peer.status().step >= 2);
  await first.peer.stop();

  const { peer, events, until } = await start(config, 1);
  await until(() => peer.status().phase === 'running');
  assert.equal(peer.status().privacy?.spent, 0);
  await coordinator.peer.stop();
  await start({ role: 'guest', data, privacy: null, bootstrap: peer.addresses() });
  const sent = () => events.find((event) => event.kind === 'contributed');
  await until(() => sent() !== undefined);
  assert.ok((sent()?.round ?? 0) > 1);
  assert.equal(sent()?.steps, 2);
});
