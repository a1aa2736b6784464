import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PeerId } from '@murmuration/base';
import { blocksAfter, createPeer, type Peer, type PeerEvent, textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { found, watchRun } from '../../src/index.ts';
import { latelyRounds } from '../../src/monitor/participants.ts';

function until(peer: Peer, holds: (event: PeerEvent) => boolean): Promise<void> {
  return new Promise((resolve) => {
    const off = peer.on((event) => {
      if (!holds(event)) return;
      off();
      resolve();
    });
  });
}

for (const isTrusted of [false, true])
  virtualTest(
    `watchRun has the weights that a ${isTrusted ? 'trusted run' : 'run with guests'} has aggregated with`,
    async (t) => {
      const folder = mkdtempSync(join(tmpdir(), 'murmuration-weights-'));
      const peers: Peer[] = [];
      t.after(async () => {
        await Promise.all(peers.map((peer) => peer.stop()));
        rmSync(folder, { recursive: true, force: true });
      });
      const [directory, text] = [join(folder, 'peer0'), join(folder, 'text.txt')];
      writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
      const { run, runId } = await found({
        ...{ directory, name: 'ours', batch: 2, steps: 2, rounds: 100_000, snapshotEvery: 16 },
        model: textModel({ context: 16, width: 8, layers: 1, heads: 2 }),
        ...(isTrusted && { trusted: { earlyStopping: false }, membership: { earnedAfter: 1 } }),
      });
      for (let index = 0; index < 3; index++) {
        const config = { data: [text], listen: ['/ip4/127.0.0.1/tcp/0'], mdns: false, threads: 1 };
        const bootstrap = peers[0]?.addresses() ?? [];
        peers.push(
          await createPeer({
            runId,
            config: { ...config, bootstrap, directory: join(folder, `peer${index}`) },
          }),
        );
      }
      const [founder] = peers as [Peer];
      const watch = await watchRun(directory);
      t.after(() => watch.close());
      let together = 0;
      await until(founder, (event) => {
        if (event.kind !== 'certified') return false;
        const { warnings } = watch.look();
        if (isTrusted) assert.deepEqual(warnings, []);
        if (event.authors.length === 3) together++;
        return together >= 2 * latelyRounds && watch.look().peers.every(({ state }) => state === 'training');
      });

      const store = openStore({ directory, readOnly: true });
      t.after(() => store.close());
      const picture = watch.look();
      const blocks = blocksAfter(store, { run, runId }, picture.round - latelyRounds);
      const applied = new Map<PeerId, number>();
      for (const { inputs, outerStep } of blocks.map(({ execution }) => execution)) {
        const ofAll = inputs.reduce((sum, { weight }) => sum + weight, 0);
        for (const { author, weight, clip } of inputs)
          applied.set(author, (applied.get(author) ?? 0) + (outerStep * clip * weight) / ofAll);
      }
      const ofAll = applied.values().reduce((sum, weight) => sum + weight, 0);
      assert.equal(picture.peers.length, 3);
      for (const { peer, weight } of picture.peers)
        assert.ok(Math.abs(weight - (applied.get(peer) ?? 0) / ofAll) < 1e-12, `${weight}`);
      assert.deepEqual(
        picture.deltas,
        blocks.at(-1)?.contributions.map(({ author, blobBytes }) => ({ author, bytes: blobBytes })),
      );
      assert.deepEqual(
        picture.warnings.flatMap((warning) => (warning.kind === 'low-weight' ? [warning.peer] : [])).sort(),
        isTrusted
          ? []
          : peers
              .slice(1)
              .map(({ id }) => id)
              .sort(),
      );
      assert.equal(picture.estimate?.rounds, run.rounds);
      t.diagnostic(picture.peers.map(({ weight, share }) => `weight ${weight}, tokens ${share}`).join('; '));

      await Promise.all(peers.map((peer) => peer.stop()));
      const later = await watchRun(directory);
      t.after(() => later.close());
      watch.look();
      const weights = [watch, later].map((one) => one.look().peers.map(({ peer, weight }) => [peer, weight]));
      assert.deepEqual(weights[1], weights[0], 'from a snapshot as from the first round');
    },
  );
