import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { createAudit } from '@murmuration/protocol';
import { hashBytes, verifySignature } from '@murmuration/store';
import { seed } from '../../../test/seed.ts';
import { openStoredLedger, verifyLedger } from '../src/index.ts';
import { createStage } from './stage.ts';

const rounds = 96;

test('a peer that learns nothing loses weight by the scores of the others, and an audit computes the same', {
  timeout: 600_000,
}, async (t) => {
  const scores = { weigh: true };
  const { run, start } = await createStage(t, { founders: 4, rounds, steps: 4, batch: 8, scores, seed });
  const idle = [process.execPath, join(import.meta.dirname, 'idle-trainer.ts')];
  const first = await start();
  const bootstrap = first.peer.addresses();
  const others = [null, null, idle].map((trainer, index) => start({ trainer, bootstrap }, index + 1));
  const peers = [first, ...(await Promise.all(others))];
  await Promise.all(peers.map((peer) => peer.hasEndedAt(rounds)));
  const liar = peers[3]?.peer.status().peer as PeerId;
  await Promise.all(peers.map(({ peer }) => peer.stop()));

  const source = await openStoredLedger(run.store(0));
  const audit = createAudit(source, { hash: hashBytes, verify: verifySignature });
  const least = new Map<PeerId, number>();
  for await (const { bytes } of source.entries())
    for (const { author, weight } of audit.take(bytes).audited?.block.execution.inputs ?? [])
      least.set(author, Math.min(weight, least.get(author) ?? 1));
  const { fault, replayed } = await verifyLedger(source);
  await source.close();
  assert.deepEqual([fault, replayed], [undefined, [{ from: 1, to: rounds, base: 0 }]]);
  for (const [peer, weight] of least) assert.equal(weight < 1, peer === liar, `${weight}`);
});
