import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { createAudit } from '@murmuration/protocol';
import { hashBytes, verifySignature } from '@murmuration/store';
import { seed } from '../../../test/seed.ts';
import { inWorld } from '../../../test/virtual-test.ts';
import { openStoredLedger, verifyLedger } from '../src/index.ts';
import { trainIdly } from './idle-trainer.ts';
import { createStage } from './stage.ts';

/** Scores come every 8 rounds, and weigh from the sixth time on. */
const rounds = 64;

test('a peer that learns nothing loses weight by the scores of the others, and an audit computes the same', () =>
  inWorld(
    async () => {
      const scores = { weigh: true };
      const { run, start } = await createStage(undefined, {
        founders: 4,
        rounds,
        steps: 4,
        batch: 8,
        scores,
        seed,
      });
      const first = await start();
      const bootstrap = first.peer.addresses();
      const others = [null, null, ['idle']].map((trainer, index) => start({ trainer, bootstrap }, index + 1));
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
    },
    { programs: { idle: trainIdly } },
  ));
