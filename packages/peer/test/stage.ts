import type { TestContext } from 'node:test';
import { createPeer, type Peer, type PeerConfigInput, type PeerEvent } from '../src/index.ts';
import { collectEvents, createTinyRun, loopback, type TinyRun } from './tiny-run.ts';

/** A peer that serves on after the run's end, and a wait for what it says of itself. */
export interface StagedPeer {
  readonly peer: Peer;
  readonly events: readonly PeerEvent[];
  until(isSo: () => boolean): Promise<void>;
  hasEndedAt(round: number): Promise<void>;
}

/** A tiny run for a test, whose peers are stopped after it. A world cleans up by itself. */
export async function createStage(t: TestContext | undefined, options: Parameters<typeof createTinyRun>[0]) {
  const run: TinyRun = await createTinyRun(options);
  const peers: Peer[] = [];
  t?.after(async () => {
    await Promise.all(peers.map((peer) => peer.stop()));
    run.remove();
  });
  async function start(config: Partial<PeerConfigInput> = {}, index = 0): Promise<StagedPeer> {
    const { onEvent, events } = collectEvents();
    const peer = await createPeer(
      {
        runId: run.runId,
        serves: true,
        config: { directory: run.store(index), data: [run.text], ...loopback, ...config },
      },
      { onEvent },
    );
    peers.push(peer);
    let failure: unknown;
    peer.finished.catch((error: unknown) => {
      failure = error;
    });
    const until = async (isSo: () => boolean): Promise<void> => {
      while (!isSo()) {
        if (failure) throw failure;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    };
    const hasEndedAt = (round: number): Promise<void> =>
      until(() => peer.status().phase === 'ended' && peer.status().round === round);
    return { peer, events, until, hasEndedAt };
  }
  return { run, start };
}
