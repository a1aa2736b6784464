/** Logs why the run cannot progress, and what helps: once, and again when the cause changes. */
import { minute, second } from '@murmuration/base';
import type { Peer } from '@murmuration/peer';
import { type Stall, stallIn } from '@murmuration/run';
import { commandLine } from '@murmuration/system/command';
import { lacksQuorum } from '../words/absence-in-words.ts';
import { stallInWords } from '../words/stall-in-words.ts';
import type { PeerView } from './peer-view.ts';

/** As often as a peer saves its status. */
const lookEveryMs = 5 * second;
/** Most peers that are gone for less are back soon, and a resumed run needs time for its first round. */
const absenceMs = minute;

const delayOf = ({ kind }: Stall): number =>
  kind === 'members-missing' || kind === 'alone' || kind === 'stalled' ? absenceMs : 0;

export function logStalls(peer: Peer, store: string, view: PeerView): void {
  let lookedMs = Number.NEGATIVE_INFINITY;
  let peersMissing: number | undefined;
  let current: { readonly text: string; readonly sinceMs: number; isLogged: boolean } | undefined;

  async function look(): Promise<void> {
    lookedMs = performance.now();
    const stall = await stallIn(store);
    // A pending amendment and a missing round are logged as events.
    const details =
      stall && stall.kind !== 'amendment' && !('missingRound' in stall) ? stallInWords(stall, store) : [];
    const isOrdinary = lacksQuorum(peer.status()) && details.length > 0 && !(stall && 'isExcluded' in stall);
    const lines = isOrdinary
      ? [
          'rounds continue when enough peers are online. If they should be, or are gone for good, see:',
          `  ${commandLine(['status', '--store', store])}`,
        ]
      : details;
    const text = lines.join('\n');
    if (current?.text !== text) current = { text, sinceMs: lookedMs, isLogged: false };
    if (!stall || current.isLogged || lookedMs - current.sinceMs < delayOf(stall)) return;
    current.isLogged = true;
    const isExpected =
      isOrdinary ||
      stall.kind === 'too-few-peers' ||
      (stall.kind === 'sites-missing' && stall.weight !== 'bad');
    for (const line of lines) view.tell(line, isExpected ? 'info' : 'warning');
  }

  peer.on(async (event) => {
    if (event.kind === 'certified') [lookedMs, current] = [performance.now(), undefined];
    if (event.kind !== 'status' || event.status.phase === 'starting') return;
    const hasChanged = peersMissing !== event.status.trusted?.peersMissing;
    peersMissing = event.status.trusted?.peersMissing;
    if (hasChanged || performance.now() - lookedMs >= lookEveryMs) await look();
  });
}
