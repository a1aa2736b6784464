import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { murmur } from '../packages/cli/test/murmur-process.ts';
import { Fleet } from '../scripts/bench/chaos/fleet.ts';
import { playPartition, portsFor } from '../scripts/bench/chaos/partition.ts';
import { Lan, lanPort, whyNoNamespaces } from './harness/lan/lan.ts';

const peers = 3;
const partitionMs = 12_000;
const reason = whyNoNamespaces();
if (reason) console.log(`skipping peers in network namespaces: ${reason}`);

const ownNamespaces = (): string[] =>
  execFileSync('ip', ['netns', 'list'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.startsWith(`mm${process.pid}-`));

describe('three peers in network namespaces', { skip: reason ?? false }, () => {
  test('certify over bad links, through a partition and after it, and contradict nothing', {
    timeout: 240_000,
  }, async () => {
    const slow = { ports: [1], bitsPerSecond: 1_000_000 };
    const lan = await Lan.create({ ports: portsFor(peers), delayMs: 100, loss: 0.05, slow, seed: '1' });
    let fleet: Fleet | undefined;
    try {
      fleet = await Fleet.create({
        directory: mkdtempSync(join(tmpdir(), 'murmuration-namespaces-')),
        peers,
        rounds: 10_000,
        graceMs: 2_000,
        viewTimeoutMs: 4_000,
        roundsPerMark: 1_000,
        listen: (index) => `/ip4/${lan.address(index)}/tcp/${lanPort}`,
        murmur,
        launcher: lan.launcher,
        onNews: () => undefined,
      });
      const onNews = (): void => undefined;
      const plan = { peers, roundsBefore: 2, partitionMs, roundsAfter: 2, onNews };
      const result = await playPartition(fleet, lan, plan);
      assert.ok(result.before >= 2 && result.during.larger >= 1 && result.after >= 2, JSON.stringify(result));
      assert.ok(result.during.smaller <= 1, 'one peer of three certifies at most what was on its way');
      assert.equal(result.equalRoots, true);
      assert.deepEqual(result.lostRounds, []);
      assert.deepEqual(fleet.witness.contradictions, []);
      assert.equal(fleet.witness.counts.unverified, 0);
      assert.ok(fleet.witness.counts.votes >= 2 * result.height, JSON.stringify(fleet.witness.counts));
    } finally {
      await fleet?.stop();
      await lan.remove();
      fleet?.remove();
    }
    assert.deepEqual(ownNamespaces(), []);
  });

  test('the switch delivers a frame after its delay and the time on a slow link', () => {
    const program = `
import os, select
from switch import Port, Switch
def port(bits_per_second):
    it = Port.__new__(Port)
    it.out, it.fd = os.pipe()
    it.bits_per_second, it.group, it.free_at = bits_per_second, 0, {'up': 0.0, 'down': 0.0}
    return it
slow, fast = port(8_000), port(None)
switch = Switch([slow, fast], 0.1, 0, '1')
switch.arrived(slow, bytes(6) + bytes([1] * 44), 0)
for now in (0.149, 0.151):
    switch.perform_due(now)
    print(len(select.select([fast.out], [], [], 0)[0]))`;
    const cwd = join(import.meta.dirname, 'harness/lan');
    assert.equal(execFileSync('python3', ['-B', '-c', program], { cwd, encoding: 'utf8' }), '0\n1\n');
  });

  test('Lan removes its namespaces after a failure too', async () => {
    const slow = { ports: [], bitsPerSecond: 1 };
    const init = { ports: 2, delayMs: 1, loss: 0, slow, seed: '1' };
    const first = await Lan.create(init);
    await assert.rejects(Lan.create(init), 'the same process cannot have the same names twice');
    await first.remove();
    assert.deepEqual(ownNamespaces(), []);
  });
});
