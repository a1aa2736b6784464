import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layRows } from '../../src/terminal/lay-rows.ts';
import { statusLine, statusRows } from '../../src/words/status-rows.ts';
import { memberStatus as status } from '../terminal/peer-status.ts';

test('statusRows counts members and peers apart, and gives each number its unit', () => {
  assert.deepEqual(layRows(statusRows(status, 75_000), 79), [
    'round     7 of 100 · certified 1 min 15 s ago',
    'members   2 of 3, including this peer · 4 peers connected',
    'training  2.164 bits/byte · 1.20k tokens/s · busy 71 %',
    'traffic   633 kB sent · 0 B received',
  ]);
});

test('statusRows shows a speed only of who trains', () => {
  const [, members = '', traffic] = layRows(statusRows({ ...status, trains: false, role: 'observer' }), 79);
  assert.equal(members, 'members   2 of 3, this peer is an observer · 4 peers connected');
  assert.match(traffic ?? '', /^traffic/);
});

test('statusRows says when too few members are there', () => {
  const [round] = layRows(statusRows({ ...status, membersConnected: 1 }), 79);
  assert.equal(round, 'round     7 of 100 · waiting for more members');
});

test('statusRows tells of a newcomer only what it knows', () => {
  const rows = statusRows({ ...status, phase: 'starting', members: 0, connected: 0 });
  assert.deepEqual(layRows(rows, 79), [
    'starting  no peers connected',
    'traffic   633 kB sent · 0 B received',
  ]);
});

test('statusRows has a founder that is alone catch up with nobody', () => {
  const alone = { ...status, phase: 'syncing', members: 1, membersConnected: 1, connected: 0 } as const;
  assert.equal(layRows(statusRows(alone), 79)[0], 'round     7 of 100 · preparing the model');
  assert.match(statusLine({ ...alone, members: 2 }), /^syncing with other peers/);
});

test('layRows puts what does not fit below the name of its row, and cuts nothing', () => {
  const rows = statusRows({ ...status, connected: 1 });
  assert.deepEqual(layRows(rows, 40).slice(1, 3), [
    'members   2 of 3, including this peer',
    '          1 peer connected',
  ]);
  const wide = layRows(rows, 200).join(' · ').replaceAll(/ +/g, ' ');
  for (let columns = 40; columns < 80; columns++) {
    const lines = layRows(rows, columns);
    assert.ok(
      lines.every((line) => line.length <= columns),
      `${columns}`,
    );
    for (const part of wide.split(' · ')) assert.ok(lines.join(' ').replaceAll(/ +/g, ' ').includes(part));
  }
});

test('statusLine is one line with the same', () => {
  assert.equal(
    statusLine(status),
    '4 peers connected · 2.164 bits/byte · 1.20k tokens/s · busy 71 % · 633 kB sent, 0 B received',
  );
});

test('statusRows and statusLine say that a peer rests, and why, in place of a speed', () => {
  const until = new Date(2026, 5, 10, 20).getTime();
  const resting = { ...status, rests: { reason: 'hours', until } } as const;
  const training = '2.164 bits/byte · paused until 20:00: outside training hours';
  assert.equal(layRows(statusRows(resting), 79)[2], `training  ${training}`);
  assert.ok(statusLine(resting).includes(training));
});

test('statusRows names the program that trains in the place of the peer', () => {
  const trainer = { name: 'PyTorch 2.13, 8 × NVIDIA H200' };
  const lines = layRows(statusRows({ ...status, trainer }), 120);
  assert.match(lines[2] ?? '', /^training .* · busy 71 % · by PyTorch 2\.13, 8 × NVIDIA H200$/);
});

test("statusRows shows a volunteer's turn and merged work, and a host's limited places", () => {
  const merged = { mergedDeltas: 3, mergedTokens: 4_500 };
  const pools = { roundMs: 300_000, hosts: [] };
  const volunteer = {
    state: 'queued',
    host: '12D3KooWabcdefgh' as typeof status.peer,
    position: 2,
    rounds: 13,
    ...merged,
  } as const;
  assert.deepEqual(
    layRows(statusRows({ ...status, role: 'observer', membersConnected: 1, pools, volunteer }), 79),
    [
      'waiting   no training or downloads until your turn',
      'members   3, this peer is a volunteer · 4 peers connected',
      'pool      number 2 in the queue of …abcdefgh · your turn in about 1 h 5 min',
      'merged    4.50k tokens of yours, in 3 deltas',
      'traffic   633 kB sent · 0 B received',
    ],
  );
  const pool = { offered: 64, places: 8, volunteers: 8, queued: 5, ...merged };
  assert.match(
    statusLine({ ...status, pools, pool }),
    /8 of 8 places taken · 5 queued · .* only 8 of 64 places/,
  );
});

test('statusRows and statusLine name absent friends, and give a waiting peer no speed', () => {
  const peers = [{ peer: '12D3KooWaaaaaaaa', nickname: 'A "da"' }, { peer: '12D3KooWbbbbbbbb' }];
  const rowsOf = (change: object) => {
    const own = { ...status, membersConnected: 1, trusted: {}, ...change } as typeof status;
    const rows = new Map(statusRows(own).map(({ name, parts }) => [name, parts.join(' · ')]));
    assert.ok(statusLine(own).startsWith(`${rows.get('round')?.replace('7 of 100 · ', '')} · `));
    return [rows.get('round'), /tokens\/s/.test(rows.get('training') ?? '')];
  };
  const waitsFor = { cause: 'quorum', peers, needed: 1 };
  const waiting = '7 of 100 · waiting for …aaaaaaaa "A \\"da\\"" or …bbbbbbbb to come online';
  assert.deepEqual(rowsOf({ waitsFor }), [waiting, false]);
  assert.deepEqual(rowsOf({ waitsFor: { cause: 'delta', peers: peers.slice(1), needed: 1 } }), [
    '7 of 100 · waiting for …bbbbbbbb to send a delta',
    false,
  ]);
  assert.deepEqual(rowsOf({ waitsFor, withoutQuorum: { steps: 3, stepsMax: 8 } }), [
    '7 of 100 · training alone until a friend is online · 3 of 8 steps',
    true,
  ]);
  assert.deepEqual(rowsOf({ waitsFor, withoutQuorum: { steps: 8, stepsMax: 8 } }), [
    `${waiting} · your work is saved and will be shared then`,
    false,
  ]);
  assert.deepEqual(rowsOf({ trusted: { converged: true }, unfinished: peers.slice(1) }), [
    '7 of 100 · finished, except for the files of …bbbbbbbb',
    false,
  ]);
});
