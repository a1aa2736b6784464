import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPeerScreen } from '../../src/terminal/peer-screen.ts';
import { certified, listening, peerNumber } from '../words/events.ts';
import { memberStatus } from './peer-status.ts';
import { Screen } from './screen.ts';

test('createPeerScreen keeps one line for all rounds until something else happens', () => {
  const screen = new Screen(80, 24);
  let nowMs = 0;
  const view = createPeerScreen({
    output: screen,
    environment: {},
    now: () => nowMs,
    date: () => new Date(2026, 0, 1, 23, 58, 0, nowMs),
  });
  const play = (from: number, to: number): void => {
    for (let round = from; round <= to; round++) {
      nowMs += 1_000;
      view.show(certified(round));
      view.show({ kind: 'status', status: { ...memberStatus, round, membersConnected: 3 } });
    }
  };
  const self = peerNumber(1);
  view.show(listening(self));
  play(1, 90);
  view.give('murmur1abc');
  view.tell('a word');
  play(91, 120);
  view.tell('another word');
  view.close();
  assert.deepEqual(screen.lines, [
    `23:58  this peer is ${self}`,
    'murmur1abc',
    '23:58  rounds 1–90 certified, 3 of 3 members',
    '23:59  a word',
    '23:59  rounds 91–120 certified, 3 of 3 members',
    'Fri Jan 02 2026',
    '00:00  another word',
    '',
    'round     120 of 100 · certified just now',
    'members   3 of 3, including this peer · 4 peers connected',
    'training  2.164 bits/byte · 1.20k tokens/s · busy 71 %',
    'traffic   633 kB sent · 0 B received',
    '',
  ]);
});
