import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, peerIdOf, sha256 } from '@murmuration/base';
import type { Diagnosis, MachineDiagnosis, NetworkDiagnosis } from '@murmuration/run';
import { diagnosisInWords, type Finding } from '../../src/words/diagnosis-in-words.ts';

const peer = peerIdOf(sha256(Uint8Array.of(1)));
const machine: MachineDiagnosis = {
  version: { verdict: 'good', murmur: '0.1.0', node: '24.0.0' },
  disk: { verdict: 'good', freeBytes: 50e9 },
  memory: { verdict: 'good', bytes: 16e9, isLimited: false },
  device: { verdict: 'good', name: 'cpu', reason: 'as asked for' },
};
const network: NetworkDiagnosis = {
  runId: cidOf(Uint8Array.of(1), 'dag-cbor'),
  peer,
  by: 'trial',
  ageMs: 0,
  others: { verdict: 'good', connected: 1, dialled: [], isExcluded: false, isOnlyMember: false },
  reach: {
    verdict: 'poor',
    reachable: false,
    tried: [{ address: '/ip4/82.2.3.4/tcp/4321', outcome: 'silent', by: peer }],
    port: 4321,
  },
  clock: { verdict: 'good', aheadMs: 20 },
};

function finding(name: string, diagnosis: Partial<Diagnosis>): Finding {
  const found = diagnosisInWords({ ok: true, directory: 'my-peer', machine, ...diagnosis });
  return found.find((one) => one.name === name) ?? assert.fail(`no finding ${name}`);
}

const reachOf = (reach: Partial<NetworkDiagnosis['reach']>): Finding =>
  finding('reach', { network: { ...network, reach: { ...network.reach, ...reach } } });

test('diagnosisInWords says how to be reached: by the router, by its name, or through a firewall', () => {
  assert.match(reachOf({}).details[0] ?? '', /^open TCP port 4321 in the firewall$/);
  const mapping = { reason: 'the router does not let programs open ports (UPnP)', router: 'Box 7' };
  const { text, details } = reachOf({ behindRouterAt: '192.168.1.20', mapping });
  assert.match(
    text,
    /NAT or a firewall: no answer at \/ip4\/82\.2\.3\.4\/tcp\/4321\. Automatic port forwarding failed: the router does/,
  );
  assert.match(
    details[0] ?? '',
    /^set up port forwarding on your router \(Box 7\): TCP port 4321 to 192\.168\.1\.20/,
  );
  assert.ok(
    details.some((line) => /start --store my-peer --announce \/ip4\/82\.2\.3\.4\/tcp\/PORT$/.test(line)),
  );
  assert.ok(details.some((line) => /join LINK --observer --listen 4150$/.test(line)));
});

test('diagnosisInWords names a port to choose where the peer has none yet', () => {
  const { port: _, ...reach } = network.reach;
  const { details } = finding('reach', { network: { ...network, reach } });
  assert.match(details[1] ?? '', /start --store my-peer --listen 4150$/);
});

test('diagnosisInWords gives a remedy for each fault of the machine', () => {
  const on = (parts: Partial<MachineDiagnosis>, name: string): string =>
    finding(name, { machine: { ...machine, ...parts } }).text;
  const disk = { verdict: 'bad', freeBytes: 1e6 } as const;
  assert.match(on({ disk }, 'disk'), /^1\.00 MB free on the disk of my-peer: free up space/);
  assert.match(on({ disk: { ...disk, networkDrive: 'NFS' } }, 'disk'), /network drive \(NFS\).*--store/);
  const memory = { verdict: 'bad', bytes: 2e9, isLimited: true, neededBytes: 8e9 } as const;
  assert.match(on({ memory }, 'memory'), /^2\.00 GB, the limit of this container.*8\.00 GB: raise the limit/);
});

test('diagnosisInWords says which way the clock is wrong', () => {
  const clock = { verdict: 'poor', aheadMs: -120_000 } as const;
  assert.match(finding('clock', { network: { ...network, clock } }).text, /^2 min behind another peer's/);
});

test('diagnosisInWords says what PyTorch sees, and what to do where it lacks', () => {
  const wordsOf = (pytorch: NonNullable<MachineDiagnosis['pytorch']>): string =>
    finding('pytorch', { machine: { ...machine, pytorch } }).text;
  const found = { verdict: 'good', kind: 'found', version: '2.13.0' } as const;
  assert.equal(wordsOf({ ...found, devices: [] }), '2.13.0; no GPU found');
  assert.equal(
    wordsOf({ ...found, devices: ['NVIDIA H200', 'NVIDIA H200'], speed: 61.4 }),
    '2.13.0; found 2 × NVIDIA H200, 61 times as fast as the CPU',
  );
  assert.match(wordsOf({ verdict: 'good', kind: 'missing', what: 'torch' }), /only needed for .*--trainer/);
  assert.match(wordsOf({ verdict: 'bad', kind: 'missing', what: 'torch' }), /this peer trains with it .*pip/);
  assert.match(wordsOf({ verdict: 'bad', kind: 'missing', what: 'python3' }), /python3 not found/);
  assert.match(wordsOf({ verdict: 'good', kind: 'failed', reason: 'no libcudart' }), /no libcudart$/);
});

test("diagnosisInWords prints a backend's error once", () => {
  const [cuda, webgpu] = ['cuda failed to start: no library; get it', 'webgpu is slow'];
  const textOf = (reason: string): string =>
    finding('device', { machine: { ...machine, device: { ...machine.device, reason, measured: [cuda] } } })
      .text;
  assert.equal(textOf(`${cuda}; ${webgpu}`), `cpu: ${webgpu}`);
  assert.equal(textOf(cuda), 'cpu: no GPU backend starts, see below');
});
