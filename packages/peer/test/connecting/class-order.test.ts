import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor, type PeerId, peerIdOf } from '@murmuration/base';
import { ClassOrderCheck } from '../../src/connecting/class-order.ts';
import type { PeerEvent } from '../../src/index.ts';

const [first, second, guest, other] = [1, 2, 3, 4].map((byte) => peerIdOf(new Uint8Array(32).fill(byte))) as [
  PeerId,
  PeerId,
  PeerId,
  PeerId,
];

function site(self: PeerId, digit: string, { isSorted = true, sends = true, hasContributed = false } = {}) {
  const outcomes: string[] = [];
  const check = new ClassOrderCheck(
    { self, sends: () => sends },
    {
      network: () => undefined,
      founders: () => [first, second],
      hasContributed: () => hasContributed,
      onEvent: ({ kind }) => outcomes.push(kind),
      onFailure: ({ code }) => outcomes.push(`stops: ${code}`),
    },
  );
  function open(): void {
    check.handle({ kind: 'samples', count: 2, classOrder: { hash: digit.repeat(64), isSorted } });
    check.handle({ kind: 'opened' } as PeerEvent);
  }
  return { self, notices: check.notices, outcomes, open };
}

type Site = ReturnType<typeof site>;

/** What each of two peers does after they have exchanged notices twice. */
function meet(left: Site, right: Site): readonly (readonly string[])[] {
  for (const one of [left, right]) {
    one.open();
    one.outcomes.length = 0;
  }
  for (let times = 0; times < 2; times++) {
    assert.ok(left.notices.take(right.self, right.notices.list()));
    assert.ok(right.notices.take(left.self, left.notices.list()));
  }
  return [left.outcomes, right.outcomes.slice(0, 1)];
}

test('a peer whose sorted names differ from those of an earlier founder stops, and the founder warns once', () => {
  for (const later of [second, guest])
    assert.deepEqual(meet(site(first, 'a'), site(later, 'b')), [['other-classes'], ['stops: other-classes']]);
  assert.deepEqual(meet(site(first, 'a'), site(guest, 'a')), [[], []]);
});

test('neither a guest nor a difference to classes.txt stops a peer', () => {
  const warnings = [['other-classes'], ['other-classes']];
  assert.deepEqual(meet(site(guest, 'a'), site(other, 'b')), warnings);
  assert.deepEqual(meet(site(first, 'a'), site(guest, 'b', { isSorted: false })), warnings);
});

test('a peer that has contributed to the run only warns', () => {
  for (const later of [second, guest])
    assert.deepEqual(meet(site(first, 'a'), site(later, 'b', { hasContributed: true })), [
      ['other-classes'],
      ['other-classes'],
    ]);
});

test('a peer with differential privacy compares, and sends nothing', () => {
  const protectedSite = site(guest, 'b', { sends: false });
  assert.deepEqual(meet(site(first, 'a'), protectedSite), [[], ['stops: other-classes']]);
  assert.deepEqual(protectedSite.notices.list(), []);
});

test("a founder's hash counts when it arrives before the data are read, among other notices", () => {
  const [founder, late] = [site(first, 'a'), site(guest, 'b')];
  founder.open();
  const [notice = new Uint8Array()] = founder.notices.list();
  const others = [new Uint8Array(notice.length).fill(255), encodeCbor(null)];
  assert.ok(late.notices.take(first, [...others, notice]));
  assert.equal(late.outcomes.length, 0);
  late.open();
  assert.deepEqual(late.outcomes, ['unnamed-classes', 'stops: other-classes']);
});
