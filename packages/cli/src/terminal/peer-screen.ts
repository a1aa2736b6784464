/**
 * A peer in a terminal. Above: what happened, each line with its time. Below: the rounds since the last of these lines,
 * which grow in place, and where the peer is.
 */
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { EventWords } from '../words/event-words.ts';
import { shortName } from '../words/peer-names.ts';
import {
  type DownloadEvent,
  downloadName,
  downloadParts,
  percentOf,
  readingParts,
  runPartInWords,
  savingInWords,
} from '../words/progress-in-words.ts';
import { type StatusRow, statusRows } from '../words/status-rows.ts';
import { layRows } from './lay-rows.ts';
import { createLiveView, type LiveViewInit } from './live-view.ts';
import type { PeerView } from './peer-view.ts';
import { wrapLine } from './wrap-line.ts';

/** Events that only change the lines below. */
const moving: ReadonlySet<PeerEvent['kind']> = new Set([
  'status',
  'reading',
  'downloading',
  'fetching',
  'saving',
]);

const timeWidth = '00:00  '.length;

export interface PeerScreenInit extends LiveViewInit {
  /** What the clock on the wall says. */
  date?(): Date;
}

export function createPeerScreen({ date = () => new Date(), ...init }: PeerScreenInit = {}): PeerView {
  const { output = process.stdout, now = () => performance.now() } = init;
  const view = createLiveView({ ...init, indent: timeWidth });
  const words = new EventWords({ now, nameOf: shortName });
  let status: PeerStatus | undefined;
  let download: readonly StatusRow[] = [];
  let reading: StatusRow | undefined;
  let certifiedMs: number | undefined;
  let roundsSince = '';
  let day = date().toDateString();

  const clock = (): string => date().toTimeString().slice(0, 5);

  function tell(line: string): void {
    const rounds = words.takeRounds();
    if (rounds) view.tell(`${roundsSince}  ${rounds}`);
    draw();
    const today = date().toDateString();
    if (today !== day) view.tell(today);
    day = today;
    view.tell(`${clock()}  ${line}`);
  }

  function draw(): void {
    const columns = (output.columns ?? 80) - 1;
    const { rounds } = words;
    const passedMs = certifiedMs === undefined ? undefined : now() - certifiedMs;
    const rows = [
      ...(status ? statusRows(status, passedMs) : []),
      ...(reading ? [reading] : []),
      ...download,
    ];
    view.show([
      ...(rounds ? wrapLine(`${roundsSince}  ${rounds}`, columns, timeWidth) : []),
      ...(rows.length > 0 ? ['', ...layRows(rows, columns)] : []),
    ]);
  }

  function note(event: PeerEvent): void {
    if (event.kind === 'certified') certifiedMs = now();
    if (event.kind === 'status') status = event.status;
    if (event.kind === 'downloading' || event.kind === 'fetching') download = downloadRows(event);
    if (event.kind === 'amendment-pending') download = [];
    if (event.kind === 'waiting') download = [{ name: 'fetching', parts: [runPartInWords(event.for)] }];
    if (['installed', 'reading', 'documents', 'opened'].includes(event.kind)) download = [];
    if (event.kind === 'saving') download = [{ name: 'saving', parts: [savingInWords(event)] }];
    if (event.kind === 'reading')
      reading =
        event.doneBytes < event.totalBytes
          ? { name: 'reading', parts: readingParts(event) }
          : { name: 'reading', parts: ['done', 'preparing the model'] };
    if (event.kind === 'documents') reading = undefined;
  }

  return {
    show(event) {
      note(event);
      const hadRounds = words.rounds !== undefined;
      const news = event.kind === 'waiting' && event.for !== 'run settings' ? [] : words.of(event);
      if (!hadRounds && words.rounds) roundsSince = clock();
      for (const { text } of news) tell(text);
      if (moving.has(event.kind)) draw();
    },
    tell,
    give: (word) => view.tell(word),
    clear() {
      view.show([]);
      view.tell('');
    },
    close() {
      download = download.filter(({ name }) => name !== 'saving');
      draw();
      view.close();
    },
  };
}

const barWidth = 30;

function downloadRows(event: DownloadEvent): readonly StatusRow[] {
  const filled = Math.floor((barWidth * event.bytes) / Math.max(1, event.size));
  const bar = `[${'#'.repeat(filled).padEnd(barWidth, '-')}] ${percentOf(event)}`;
  return [
    { name: 'fetching', parts: [`${downloadName(event)} ${bar}`] },
    { name: '', parts: downloadParts(event) },
  ];
}
