import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { containerLimits } from '../../src/machine/container-limits.ts';
import { machineCores } from '../../src/machine/machine-cores.ts';

/** A system's control groups, as files. */
function groupsOf(t: TestContext, own: string, files: Readonly<Record<string, string>>) {
  const folder = temporaryFolder(t);
  for (const [name, text] of Object.entries({ ...files, own })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), `${text}\n`);
  }
  return { folder, own: join(folder, 'own') };
}

test('containerLimits of version 2 takes the least of a group and those around it', (t) => {
  const groups = groupsOf(t, '0::/system.slice/murmur.service', {
    'system.slice/memory.max': '3000000000',
    'system.slice/murmur.service/memory.max': 'max',
    'system.slice/murmur.service/memory.high': '4000000000',
    'system.slice/murmur.service/cpu.max': '150000 100000',
    'system.slice/cpu.max': 'max 100000',
  });
  assert.deepEqual(containerLimits(groups), { memoryBytes: 3e9, cores: 1.5 });
});

test('containerLimits of version 1 finds those of a container that sees only its own group', (t) => {
  const own = '12:memory:/docker/4f\n5:cpu,cpuacct:/docker/4f\n1:name=systemd:/docker/4f\n0::/';
  const groups = groupsOf(t, own, {
    'memory/memory.limit_in_bytes': '2000000000',
    'cpu,cpuacct/cpu.cfs_quota_us': '50000',
    'cpu,cpuacct/cpu.cfs_period_us': '100000',
  });
  assert.deepEqual(containerLimits(groups), { memoryBytes: 2e9, cores: 0.5 });
});

test('containerLimits are none where nobody has set any, or there are no groups', (t) => {
  const groups = groupsOf(t, '4:memory:/\n3:cpu:/', {
    'memory/memory.limit_in_bytes': '9223372036854771712',
    'cpu/cpu.cfs_quota_us': '-1',
    'cpu/cpu.cfs_period_us': '100000',
  });
  const none = { memoryBytes: undefined, cores: undefined };
  assert.deepEqual(containerLimits(groups), none);
  assert.deepEqual(containerLimits({ folder: '/nowhere', own: '/nowhere/own' }), none);
});

test('machineCores are those of the machine, or what a container may take of them', () => {
  assert.equal(machineCores(8, { cores: undefined }), 8);
  assert.equal(machineCores(8, { cores: 1.5 }), 1.5);
  assert.equal(machineCores(8, { cores: 64 }), 8);
});
