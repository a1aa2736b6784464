import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerEvent } from '@murmuration/peer';
import { createPeerLog } from '../../src/terminal/peer-log.ts';
import { certified, listening, peerNumber } from '../words/events.ts';
import { memberStatus } from './peer-status.ts';

/** A log whose clock is turned by hand. */
function startLog() {
  let nowMs = Date.UTC(2026, 0, 1);
  let text = '';
  const log = createPeerLog({
    output: {
      write(more: string) {
        text += more;
      },
    },
    now: () => nowMs,
    date: () => new Date(nowMs),
  });
  return {
    log,
    pass(ms: number): void {
      nowMs += ms;
    },
    take(): string[] {
      const lines = text.split('\n').slice(0, -1);
      text = '';
      return lines;
    },
  };
}

const status = (changes = {}): PeerEvent => ({ kind: 'status', status: { ...memberStatus, ...changes } });

test('createPeerLog writes one line a minute, with time and level', () => {
  const { log, pass, take } = startLog();
  log.show(listening(peerNumber(1)));
  log.show(status());
  log.show(certified(1));
  const [first = '', second = ''] = take();
  assert.match(first, /^2026-01-01T00:00:00Z info this peer is 12D3/);
  assert.match(second, /^2026-01-01T00:00:00Z info round 1 certified, 2 of 3 members · 4 peers connected · /);
  for (let seconds = 1; seconds <= 600; seconds++) {
    pass(1_000);
    log.show(certified(seconds + 1));
    log.show(status());
  }
  const minutes = take();
  assert.equal(minutes.length, 10);
  assert.match(minutes[0] ?? '', /^2026-01-01T00:01:00Z info rounds 2–61 certified, 2 of 3 members · /);
  pass(60_000);
  log.show(status({ membersConnected: 1 }));
  assert.match(
    take()[0] ?? '',
    /Z warning no round certified in this minute · too few members are connected/,
  );
});

test('createPeerLog gives a link a line to itself, and tells the last rounds before the end', () => {
  const { log, take } = startLog();
  log.tell('others join by');
  log.give('murmur1abc');
  log.show(certified(1));
  log.show(certified(2));
  log.show({ kind: 'ended', round: 2, stateRoot: 'ab' });
  log.close();
  assert.deepEqual(
    take().map((line) => line.replace(/^.*Z /, '')),
    [
      'info others join by',
      'murmur1abc',
      'info round 1 certified',
      'info round 2 certified',
      'info the run is over: round 2, state root ab',
    ],
  );
});

test('createPeerLog writes less than 5 MB a day, whatever happens, and every error', () => {
  const { log, pass, take } = startLog();
  let bytes = 0;
  let errors = 0;
  let minutes = 0;
  const troubles: PeerEvent[] = [
    { kind: 'engine-restarted', reason: 'x'.repeat(500) },
    { kind: 'steps-skipped', count: 2, step: 9 },
    { kind: 'reachable', reachable: false },
  ];
  for (let second = 0; second < 86_400; second++) {
    pass(1_000);
    for (const trouble of troubles) log.show(trouble);
    log.show(certified(second + 1));
    log.show(status());
    if (second % 43_200 === 0) log.tell('it breaks', 'error');
    for (const line of take()) {
      bytes += Buffer.byteLength(line) + 1;
      if (line.endsWith('error it breaks')) errors++;
      if (/rounds \d+–\d+ certified/.test(line)) minutes++;
    }
  }
  assert.ok(bytes < 5_000_000 && bytes > 1_000_000, `${bytes} bytes`);
  assert.deepEqual([errors, minutes], [2, 1_439]);
});

test('createPeerLog holds no text of the owner', () => {
  const { log, take } = startLog();
  const amount = { files: 1, documents: 1, bytes: 9, tokens: 9 };
  const report = { ...amount, formats: { text: amount }, left: [], guesses: [], beginning: 'a secret' };
  log.show({ kind: 'documents', ...report } as unknown as PeerEvent);
  const [line = ''] = take();
  assert.match(line, /read 1 file/);
  assert.doesNotMatch(line, /secret/);
});

test('createPeerLog writes pending rounds before a line of the command', () => {
  const { log, take } = startLog();
  for (const round of [1, 2, 3]) log.show(certified(round));
  log.tell('stopped after round 3');
  log.give('  murmur start');
  log.close();
  assert.deepEqual(
    take().map((line) => line.replace(/^.*Z /, '')),
    ['info round 1 certified', 'info rounds 2–3 certified', 'info stopped after round 3', '  murmur start'],
  );
});

test('createPeerLog marks a warning once', () => {
  const { log, take } = startLog();
  log.show({ kind: 'samples', count: 9, warnings: ['A class is rare.'] });
  assert.equal(take().at(-1), '2026-01-01T00:00:00Z warning A class is rare.');
});
