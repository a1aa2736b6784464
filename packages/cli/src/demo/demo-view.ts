/** What the demo shows while it runs: one row per peer, kept at the bottom; events in words above. */

import { formatBytes, formatCount, formatDuration } from '@murmuration/system/command';
import { createLiveView } from '../terminal/live-view.ts';
import { fittingTable } from '../terminal/table.ts';
import { languageName } from './defaults.ts';
import type { DemoWatcher } from './demo.ts';
import type { PeerProcess } from './peer-process.ts';

export interface DemoView extends DemoWatcher {
  /** One line of progress after the run, in place of the rows. */
  onProgress(text: string): void;
  /** Removes the table or the progress line. */
  clear(): void;
  close(): void;
}

const silent: DemoView = {
  onEvent: () => undefined,
  onPeers: () => undefined,
  onProgress: () => undefined,
  clear: () => undefined,
  close: () => undefined,
};

export function createDemoView({ quiet }: { readonly quiet: boolean }): DemoView {
  if (quiet) return silent;
  const view = createLiveView();
  const startedMs = performance.now();
  const elapsed = (): string => formatDuration(performance.now() - startedMs);
  return {
    onEvent: (text) => view.tell(`${elapsed().padStart(11)}  ${text}`),
    onPeers: (peers, rounds) => view.show(rowsOf(peers, rounds, elapsed())),
    onProgress: (text) => view.show([`${elapsed().padStart(11)}  ${text}`]),
    clear: () => view.show([]),
    close: () => view.close(),
  };
}

/** What matters less is further to the right, where narrow terminals leave it out. */
const header = ['peer', 'state', 'round', 'bits/byte', 'tokens/s', 'members', 'sent', 'received', 'root'];

function rowsOf(peers: readonly PeerProcess[], rounds: number, elapsed: string): string[] {
  const { columns = Number.POSITIVE_INFINITY } = process.stdout;
  const rows = peers.map((peer) => {
    const { status } = peer;
    const name = languageName(peer.language);
    if (!status || (!peer.running && !peer.endRoot)) return [name, peer.running ? 'starting' : 'killed'];
    return [
      name,
      status.phase === 'running' ? status.role : status.phase,
      `${status.round}/${rounds}`,
      status.loss === undefined ? '–' : (status.loss / Math.LN2).toFixed(3),
      formatCount(status.tokensPerSecond),
      `${status.membersConnected}/${status.members}`,
      formatBytes(peer.traffic.sent),
      formatBytes(peer.traffic.received),
      status.stateRoot.slice(0, 4),
    ];
  });
  return ['', ...fittingTable(header, rows, columns).split('\n'), `after ${elapsed}; Ctrl-C stops all peers`];
}
