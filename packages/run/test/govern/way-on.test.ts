import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, type PeerId, parseRunConfig, peerIdOf, sha256 } from '@murmuration/base';
import { wayOnWithout } from '../../src/govern/way-on.ts';

const peers = [1, 2, 3, 4, 5].map((index) => peerIdOf(sha256(Uint8Array.of(index)))) as PeerId[];
const [a, b, c, d, spare] = peers as [PeerId, PeerId, PeerId, PeerId, PeerId];
const runOf = (founders: PeerId[], spares?: PeerId[], quorum: 'crash' | 'byzantine' = 'crash') =>
  parseRunConfig({
    ...exampleRun,
    quorum,
    data: { kind: 'text', tokenizer: 'bytes', context: 96 },
    founders,
    ...(spares && { protocol: 3, spares }),
  });

const start = ['start'];
const anew = {
  kind: 'anew',
  commands: [
    ['export', 'our-model'],
    ['init', '--store', 'new-run', '--model', 'our-model', '--context', '96'],
  ],
};

test('wayOnWithout lets one of two founders go on by a spare key, and found a new run without one', () => {
  const loss = { self: a, members: [a, b], missing: [b] };
  assert.deepEqual(wayOnWithout(runOf([a, b], [spare]), loss), {
    kind: 'reopen',
    commands: [['recover', '--spare', 'SPARE-KEY-FILE'], start],
  });
  assert.deepEqual(wayOnWithout(runOf([a, b]), loss), anew);
  const [recover] = wayOnWithout(runOf([a, b], [spare, c], 'byzantine'), loss).commands;
  assert.deepEqual(recover, ['recover', '--spare', 'SPARE-KEY-FILE', '--spare', 'SPARE-KEY-FILE']);
});

test('wayOnWithout asks nobody to reopen a run who could not, or beside whom others may go on', () => {
  const two = runOf([a, b], [spare]);
  assert.deepEqual(wayOnWithout(two, { self: c, members: [a, c], missing: [a] }), anew, 'no founder');
  assert.deepEqual(wayOnWithout(two, { self: a, members: [a, b, c], missing: [b, c] }), anew, 'two of three');
});

test('wayOnWithout names those who go on where more than two thirds of the founders are left', () => {
  const members = [a, b, c, d, spare, peerIdOf(sha256(Uint8Array.of(9)))];
  const missing = members.slice(3);
  assert.deepEqual(wayOnWithout(runOf([a, b, c]), { self: a, members, missing }), {
    kind: 'reopen',
    commands: [['recover', ...[a, b, c].flatMap((peer) => ['--keep', peer])], start],
  });
});
