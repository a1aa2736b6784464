import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { JobFolder } from '../src/job-folder.ts';
import { jobOf } from './job-files.ts';

const tensors = [
  { name: 'scale', shape: [], offset: 0 },
  { name: 'weight', shape: [2, 3], offset: 1 },
];

function setUp(t) {
  const folder = join(temporaryFolder(t), 'jobs');
  const clock = { ms: 0 };
  const open = (peer = 'ours') => new JobFolder({ folder, peer, run: { tensors }, now: () => clock.ms });
  const [peer, local] = [open(), new Float32Array(7)];
  function admitted(name, ranks = 1) {
    const job = jobOf(folder, name, ranks);
    for (const _ of ['seen', 'alive']) {
      job.beat();
      peer.look();
    }
    return job;
  }
  return { folder, clock, open, peer, local, admitted };
}

test("JobFolder adds a change once all ranks' files are there, and only once", (t) => {
  const { peer, local, admitted, open } = setUp(t);
  const job = admitted('a', 2);
  job.send(
    1,
    0,
    [
      [0, [0], [1]],
      [1, [0, 2], [2, 1]],
    ],
    [1, 4, 7],
    { loss: 2 },
  );
  assert.equal(peer.take(local), undefined);
  job.send(1, 1, [[1, [0, 0], [2, 2]]], [2, 3, 5, 6], { loss: 4 });
  assert.deepEqual(peer.take(local), { steps: 5, samples: undefined, loss: 3, seconds: 1, isLast: false });
  assert.deepEqual([...local], [1, 2, 3, 4, 5, 6, 7]);
  for (const rank of [0, 1]) job.send(1, rank, [[0, [0], [1]]], [1]);
  const restarted = open();
  restarted.look();
  assert.equal(restarted.take(local), undefined);
  for (const rank of [0, 1]) job.send(2, rank, [], []);
  assert.ok(restarted.take(local));
});

test('JobFolder asks for a change only beside the newest parameters, and replaces none that are being read', (t) => {
  const { peer, local, admitted, folder } = setUp(t);
  const job = admitted('a');
  peer.offer(local, 5);
  const first = job.state().parameters.file;
  assert.equal(job.state().wants, 5);
  peer.noteMoved();
  peer.offer(local.fill(2), 5);
  assert.deepEqual([job.state().parameters.file, job.state().wants], [first, 0]);
  assert.deepEqual([...job.pull()], Array(7).fill(0));
  peer.look();
  peer.offer(local, 5);
  assert.equal(existsSync(join(folder, first)), false);
  job.send(1, 0, [[0, [0], [1]]], [1]);
  peer.take(local);
  peer.offer(local, 5);
  assert.equal(job.state().parameters.taken, 1);
  assert.deepEqual([...job.pull()], [3, 2, 2, 2, 2, 2, 2]);
  assert.equal(statSync(join(folder, job.state().parameters.file)).mode & 0o777, 0o600);
});

test('JobFolder fences off a job for a newer one that is alive, after its last whole change', (t) => {
  const { peer, local, admitted, folder, clock } = setUp(t);
  const old = admitted('old');
  jobOf(folder, 'dead').beat();
  for (const _ of [1, 2]) peer.look();
  assert.equal(peer.job.id, 'job-old');
  clock.ms = 60_000;
  assert.equal(peer.job, undefined);
  old.beat();
  old.send(1, 0, [[0, [0], [1]]], [1]);
  const next = admitted('next');
  assert.equal(peer.job.id, 'job-old');
  peer.take(local);
  peer.look();
  assert.deepEqual([peer.job.id, local[0], next.state().taken], ['job-next', 1, 0]);
  assert.throws(() => old.send(2, 0, [], []), { code: 'ENOENT' });
  peer.offer(local, 5);
  next.send(1, 0, [], [], { last: true });
  peer.take(local);
  assert.equal(peer.job, undefined);
  assert.deepEqual(readdirSync(folder), ['job-dead', 'peer.json', 'run.json']);
});

test('JobFolder reports a bad change to its job, and keeps the parameters finite', (t) => {
  const { peer, local, admitted } = setUp(t);
  const bad = [
    [[[1, [1, 0], [2, 3]]], Array(6).fill(1), /boxes inside of tensors/],
    [[[2, [0], [1]]], [1], /boxes inside of tensors/],
    [[[1, [0, 0], [1, 3]]], [1, 1], /expected \d+ bytes/],
    [[[0, [0], [1]]], [Number.NaN], /finite values, got others in scale/],
    [[[0, [-1], [1]]], [1], /header of a change/],
  ];
  for (const [at, [boxes, values, message]] of bad.entries()) {
    const job = admitted(`bad${at}`);
    job.send(1, 0, boxes, values);
    assert.throws(() => peer.take(local), message);
    assert.match(job.state().problem, message);
    assert.deepEqual([...local], Array(7).fill(0));
  }
});

test('JobFolder discards the change of a job that has diverged, also after a restart, and takes the next job', (t) => {
  const { folder, peer, local, admitted, open } = setUp(t);
  local.fill(1);
  function send(job, number, value, facts) {
    job.send(number, 0, [[1, [0, 0], [2, 3]]], Array(6).fill(value), facts);
  }
  send(admitted('huge'), 1, 1e3);
  assert.throws(() => peer.take(local), { code: 'diverged' });
  const good = admitted('good');
  // A warm-up from zero, and the many steps of a long pause.
  const changes = [[0], [0.01], [0.03], [0.05], [0.07], [2, { steps: 500 }]];
  for (const [at, [value, facts]] of changes.entries()) {
    send(good, at + 1, value, facts);
    assert.ok(peer.take(local));
  }
  const trained = [...local];
  const bad = admitted('bad');
  send(bad, 1, 1e8, { steps: 3, last: true });
  const restarted = open();
  restarted.look();
  assert.throws(() => restarted.take(local), /diverged: its last 3 steps/);
  assert.match(bad.state().problem, /Lower the learning rate/);
  assert.deepEqual([...local], trained);

  const growing = jobOf(folder, 'growing');
  for (const _ of ['seen', 'alive']) {
    growing.beat();
    restarted.look();
  }
  send(growing, 1, 1);
  assert.ok(restarted.take(local));
  send(growing, 2, 10);
  assert.throws(() => restarted.take(local), { code: 'diverged' });
});

test("JobFolder refuses a folder that is not this peer's alone", (t) => {
  const { folder, open } = setUp(t);
  assert.equal(statSync(folder).mode & 0o777, 0o700);
  assert.throws(() => open('another'), /belongs to peer ours/);
  chmodSync(folder, 0o750);
  assert.throws(open, /other users have access.*chmod 700/);
  const used = join(folder, 'used');
  mkdirSync(used, { mode: 0o700 });
  writeFileSync(join(used, 'parameters-of-ours'), 'kept');
  assert.throws(() => new JobFolder({ folder: used, peer: '', run: { tensors } }), /contains other files/);
  assert.equal(readFileSync(join(used, 'parameters-of-ours'), 'utf8'), 'kept');
});
