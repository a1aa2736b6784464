import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerStatus } from '@murmuration/peer';
import { settledMs, unsettledMs } from '../../src/words/connection-news.ts';
import { EventWords } from '../../src/words/event-words.ts';
import { memberStatus } from '../terminal/peer-status.ts';
import { certified, listening, peerNumber } from './events.ts';

const status = (changes = {}) => ({ kind: 'status', status: { ...memberStatus, ...changes } }) as const;

test('EventWords sums up rounds until they are told', () => {
  const words = new EventWords();
  assert.equal(words.rounds, undefined);
  words.of(status({ membersConnected: 3 }));
  for (let round = 100; round <= 180; round++) assert.deepEqual(words.of(certified(round)), []);
  assert.equal(words.rounds, 'rounds 100–180 certified, 3 of 3 members');
  assert.equal(words.takeRounds(), 'rounds 100–180 certified, 3 of 3 members');
  assert.equal(words.takeRounds(), undefined);
  words.of(certified(181, false));
  assert.equal(words.rounds, 'round 181 certified, 3 of 3 members; no contribution from this peer');
  words.of(certified(182));
  assert.match(words.rounds ?? '', /^rounds 181–182 .*; this peer contributed to 1 of them$/);
  words.of(status({ membersConnected: 1, trains: false }));
  assert.equal(words.rounds, 'rounds 181–182 certified, 3 of 3 members', 'those that were there; no work');
});

test('EventWords says with the rounds what held them up', () => {
  const words = new EventWords();
  for (let view = 1; view <= 43; view++) words.of({ kind: 'skipped', view });
  words.of({ kind: 'expired' });
  assert.equal(
    words.rounds,
    'no round certified; 43 times a member missed its turn to propose; ' +
      "once this peer's contribution was late and carried over to the next round",
  );
});

test('EventWords tells who came and went once it has settled', () => {
  let nowMs = 0;
  const words = new EventWords({ now: () => nowMs, nameOf: (peer) => peer.slice(-4) });
  const [one, two, three] = [1, 2, 3].map(peerNumber) as [ReturnType<typeof peerNumber>, never, never];
  const after = (ms: number): string | undefined => {
    nowMs += ms;
    return words.of(status())[0]?.text;
  };
  words.of({ kind: 'connected', peer: one });
  assert.equal(after(settledMs - 1), undefined);
  assert.equal(after(1), `connected to ${one.slice(-4)}`);
  words.of({ kind: 'disconnected', peer: one });
  words.of({ kind: 'connected', peer: one });
  assert.equal(after(settledMs), undefined, 'it was never gone');
  words.of({ kind: 'connected', peer: two });
  words.of({ kind: 'connected', peer: three });
  assert.equal(after(settledMs), 'connected to 2 peers: 3 peers in total');
  for (const peer of [one, two, three]) words.of({ kind: 'disconnected', peer });
  assert.equal(after(settledMs), 'lost 3 peers: no peers connected');
  let told = 0;
  for (let passed = 0; passed < 10 * unsettledMs; passed += 1_000) {
    words.of({ kind: 'connected', peer: peerNumber(passed / 1_000) });
    if (after(1_000)) told++;
  }
  assert.ok(told >= 8 && told <= 10, `${told} lines in 5 minutes`);
});

test('EventWords calls the peer that tells "this peer", once it has said its id', () => {
  const [self, other] = [peerNumber(1), peerNumber(2)];
  const words = new EventWords();
  assert.deepEqual(words.of(listening(self)), [{ level: 'info', text: `this peer is ${self}` }]);
  assert.deepEqual(words.of({ kind: 'admitted', peer: self, epoch: 2 }), [
    { level: 'info', text: 'this peer is a member as of membership epoch 2' },
  ]);
  assert.deepEqual(words.of({ kind: 'convicted', peer: other, epoch: 3 } as never)[0]?.level, 'warning');
});

test('EventWords does not blame a member for a view that this peer missed', () => {
  const words = new EventWords();
  const status = { peer: 'own', members: 1, membersConnected: 1 } as PeerStatus;
  words.of({ kind: 'status', status });
  words.of({ kind: 'skipped', view: 1, proposer: status.peer });
  assert.match(words.rounds ?? '', /once this peer was too busy/);
  assert.doesNotMatch(words.rounds ?? '', /missed its turn/);
});

test('EventWords quotes a nickname beside the id, until it is removed', () => {
  let nowMs = 0;
  const words = new EventWords({ now: () => nowMs, nameOf: (peer) => peer.slice(-4) });
  const peer = peerNumber(1);
  const excluded = { kind: 'excluded', peer, excluded: false, by: [] } as const;
  words.of({ kind: 'connected', peer });
  assert.deepEqual(words.of({ kind: 'nickname', peer, nickname: 'a" $&' }), []);
  nowMs += settledMs;
  assert.equal(words.of(status())[0]?.text, `connected to ${peer.slice(-4)} "a\\" $&"`);
  assert.equal(words.of(excluded)[0]?.text, `the founders have readmitted ${peer} "a\\" $&"`);
  words.of({ kind: 'nickname', peer, nickname: null });
  assert.equal(words.of(excluded)[0]?.text, `the founders have readmitted ${peer}`);
});

test('EventWords blames inactivity for a lost seat only if it knows that the run is not trusted', () => {
  const words = new EventWords();
  const retired = { kind: 'retired', peer: peerNumber(1), epoch: 1, reason: 'silent' } as const;
  assert.doesNotMatch(words.of(retired)[0].text, /inactive/);
  words.of(status({ phase: 'starting' }));
  assert.doesNotMatch(words.of(retired)[0].text, /inactive/);
  words.of(status());
  assert.match(words.of(retired)[0].text, /inactive/);
});

test('EventWords does not warn of a pause when the privacy budget ends with the run', () => {
  const words = new EventWords();
  const told = () =>
    words
      .of({ kind: 'rests', reason: 'budget-spent' })
      .map((news) => `${news.level} ${news.text}`)
      .join();
  assert.match(told(), /^warning training is paused/);
  assert.match(words.of({ kind: 'ended', round: 100, stateRoot: 'ab' })[0]?.text ?? '', /^the run is over/);
  assert.match(told(), /^info the privacy budget is spent/);
  words.of({ kind: 'end-moved', round: 100, rounds: 200 });
  assert.match(told(), /^warning training is paused/);
});
