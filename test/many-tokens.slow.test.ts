/** Data directories in which 0.8.0 signed contributions of 10¹¹ tokens, and which it could not open again. */
import assert from 'node:assert/strict';
import { createPeer, type Peer, type PeerEvent } from '@murmuration/peer';
import { recover, statusOf, verify } from '@murmuration/run';
import { loopback } from '../packages/peer/test/tiny-run.ts';
import { unpack } from './releases/unpack.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';

/** Runs these peers with the built-in engine until a condition holds; by default, until `peer` is in three more rounds. */
async function run(at: (name: string) => string, names: readonly string[], isDone?: (peer: Peer) => boolean) {
  const { runId, round } = await statusOf(at('peer'));
  const peers: Peer[] = [];
  let ownRounds = 0;
  function onEvent(event: PeerEvent): void {
    if (event.kind === 'certified' && event.own && event.round > round) ownRounds++;
  }
  try {
    for (const name of names) {
      const bootstrap = peers[0]?.addresses() ?? [];
      const config = { directory: at(name), data: [at('data')], ...loopback, bootstrap, trainer: null };
      peers.push(await createPeer({ runId, config }, name === 'peer' ? { onEvent } : {}));
    }
    await until('the peers are done', () => (isDone ? peers.every(isDone) : ownRounds >= 3));
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
  }
  return verify({ directory: at('peer'), parameters: true });
}

virtualTest('R10 a ledger with such contributions verifies, and its founder trains again', async (t) => {
  const at = unpack(t, 'cf2d5aa2/tokens-certified');
  const before = await verify({ directory: at('peer'), parameters: true });
  const stateRoot = 'a73aaea0d37ada79fdad379d8e7c960fcb667be2b42d97be27c2921b9b87d446';
  assert.deepEqual([before.fault, before.height, before.stateRoot], [undefined, 6, stateRoot]);
  const { fault, tokens } = await run(at, ['peer']);
  assert.deepEqual([fault, tokens > before.tokens], [undefined, true]);
});

virtualTest('R10 one that waits for a quorum expires, and its author trains again', async (t) => {
  const at = unpack(t, 'cf2d5aa2/tokens-announced');
  // Unpacked directories are copies with new vote keys, so the founders meet, and then recover the run.
  await run(at, ['peer', 'other'], (peer) => peer.status().wait?.uncounted !== undefined);
  const confirm = async () => true;
  const { opening } = await recover({ directory: at('peer'), confirm });
  await recover({ directory: at('other'), opening, confirm });
  const { fault, tokens } = await run(at, ['peer', 'other']);
  assert.deepEqual([fault, tokens < 1e11], [undefined, true]);
});
