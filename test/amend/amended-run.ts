import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Outgoing } from '@murmuration/network';
import { createPeer, type Peer, type PeerEvent, type PeerInit } from '@murmuration/peer';
import { type AmendOptions, amend, type RunLink } from '@murmuration/run';
import { openStore, type Store } from '@murmuration/store';
import { createTinyRun, loopback } from '../../packages/peer/test/tiny-run.ts';
import { until } from '../until.ts';

export const confirm = async () => true;

export async function inStore<Result>(directory: string, read: (store: Store) => Result) {
  const store = openStore({ directory, readOnly: true });
  try {
    return await read(store);
  } finally {
    store.close();
  }
}

/** Real peers of a tiny run, which are stopped after the test. */
export async function amendableRun(t: TestContext, options: Parameters<typeof createTinyRun>[0] = {}) {
  const run = await createTinyRun({ rounds: 10_000, snapshotEvery: 64, ...options });
  const peers: Peer[] = [];
  t.after(async () => {
    await Promise.all(peers.map((peer) => peer.stop()));
    run.remove();
  });
  async function start(
    index: number,
    { peers: known = [], ...link }: Partial<RunLink> = {},
    config: Partial<PeerInit['config']> = {},
  ) {
    const directory = run.store(index);
    const events: PeerEvent[] = [];
    const sent: Outgoing[] = [];
    const peer = await createPeer(
      {
        runId: run.runId,
        ...link,
        config: { ...loopback, directory, data: [run.text], bootstrap: [...known], ...config },
      },
      {
        onEvent: (event) => event.kind === 'status' || events.push(event),
        onSend: (message) => sent.push(message),
      },
    );
    peers.push(peer);
    let failure: unknown;
    peer.finished.catch((error) => {
      failure = error;
    });
    const waitFor = (what: string, isSo: () => boolean) =>
      until(`peer ${index} ${what}`, () => {
        assert.ifError(failure);
        return isSo();
      });
    const sinceMove = (round: number) => {
      const at = events.findIndex((event) => event.kind === 'amended' && event.round === round);
      return at < 0 ? [] : events.slice(at);
    };
    const hasContributed = (since: readonly PeerEvent[]) =>
      since.some((event) => event.kind === 'certified' && event.authors.includes(peer.id));
    return {
      peer,
      events,
      sent,
      directory,
      sinceMove,
      link: { peers: peer.addresses() },
      reaches: (round: number) => waitFor(`reaches round ${round}`, () => peer.status().round >= round),
      needs: (what: string) => waitFor(`needs ${what}`, () => peer.status().amendment?.needs === what),
      contributes: () => waitFor('contributes', () => hasContributed(events)),
      follows: ({ round }: { round: number }) =>
        waitFor(`contributes after round ${round}`, () => hasContributed(sinceMove(round))),
      amend: (wish: Partial<AmendOptions>) => amend({ directory, confirm, ...wish }),
    };
  }
  return { run, start };
}
