/** A peer without a terminal: a line a minute about rounds and work, and one for each event that matters. */

import { minute, second } from '@murmuration/base';
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { lacksQuorum } from '../words/absence-in-words.ts';
import { EventWords } from '../words/event-words.ts';
import { isQueued } from '../words/pool-in-words.ts';
import { downloadLine, readingLine, savingInWords } from '../words/progress-in-words.ts';
import { lacksMembers, statusLine } from '../words/status-rows.ts';
import { createLogLines, type LogLinesInit } from './log-lines.ts';
import type { PeerView } from './peer-view.ts';

const savingEveryMs = 5 * second;

/** Whether a minute without a round is news. */
const expectsRound = (status: PeerStatus): boolean =>
  status.phase === 'running' &&
  !lacksQuorum(status) &&
  !status.trusted?.converged &&
  status.secure?.training !== false &&
  !isQueued(status) &&
  (status.pools?.roundMs ?? 0) < minute;

export function createPeerLog(init: Partial<LogLinesInit> = {}): PeerView {
  const { output = process.stdout, now = () => performance.now() } = init;
  const lines = createLogLines({ ...init, output });
  const words = new EventWords({ now });
  let status: PeerStatus | undefined;
  let reading: string | undefined;
  let toldMs = now();
  let hasRounds = false;
  let savingMs = Number.NEGATIVE_INFINITY;

  function tellMinute(): void {
    toldMs = now();
    const rounds = words.takeRounds();
    const isAlone = status !== undefined && lacksMembers(status);
    const parts = [
      ...(rounds ? [rounds] : status && expectsRound(status) ? ['no round certified in this minute'] : []),
      ...(isAlone ? ['too few members are connected to certify rounds'] : []),
      ...(reading ? [reading] : []),
      ...(status ? [statusLine(status)] : []),
    ];
    if (parts.length > 0) lines.write(isAlone ? 'warning' : 'info', parts.join(' · '), true);
  }

  return {
    show(event: PeerEvent) {
      if (event.kind === 'status') status = event.status;
      if (event.kind === 'reading') reading = readingLine(event);
      if (event.kind === 'fetching' || event.kind === 'downloading') reading = downloadLine(event);
      if (['documents', 'opened', 'installed'].includes(event.kind)) reading = undefined;
      if (event.kind === 'saving' && now() - savingMs >= savingEveryMs) {
        savingMs = now();
        lines.write('info', `saving ${savingInWords(event)}`);
      }
      // Logs are passed on: they hold no text of the owner's.
      const news = words.of(event.kind === 'documents' ? { ...event, beginning: '' } : event);
      const isFirst = event.kind === 'certified' && !hasRounds;
      const isLast = (event.kind === 'ended' || event.kind === 'converged') && words.rounds;
      if (isFirst || isLast || now() - toldMs >= minute) tellMinute();
      hasRounds ||= isFirst;
      for (const { level, text } of news) lines.write(level, text);
    },
    tell(line, level = 'info') {
      if (words.rounds) tellMinute();
      lines.write(level, line);
    },
    give: lines.writeBare,
    close() {
      if (words.rounds) tellMinute();
    },
  };
}
