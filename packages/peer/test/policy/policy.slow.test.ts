import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { cidOf, exampleRun, parseRunConfig } from '@murmuration/base';
import { gpt, writeModel } from '@murmuration/graph';
import { openStore } from '@murmuration/store';
import { checkLimits, checkPeer, checkRun, checkWay } from '../../src/policy/check-policy.ts';
import { parsePolicy, readPolicy } from '../../src/policy/policy.ts';
import { examplePolicy } from '../../src/policy/policy-keys.ts';
import { createStage } from '../stage.ts';

const runId = cidOf(Uint8Array.of(1));
const other = cidOf(Uint8Array.of(2));

function folderWith(t: TestContext, policy: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-policy-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, 'policy.toml'), policy);
  return directory;
}

const of = (text: string) => parsePolicy(text, 'my-run/policy.toml');
const trains = { data: ['texts'], role: 'guest' as 'guest' | 'observer', privacy: null };
const promise = { epsilon: 8, delta: 1e-6, unit: 'document' };

test('parsePolicy names the line of each mistake, and what helps', () => {
  for (const [text, expected] of [
    ['# fine\nruns = [', /^my-run\/policy\.toml:\d: invalid TOML/],
    ['\nrun = ["x"]', /^my-run\/policy\.toml:2: unknown key "run" \(did you mean runs\?\)/],
    ['[training]\nhours = [20, 7]', /^my-run\/policy\.toml:1: unknown key "training" \(valid keys: /],
    [
      `runs = [\n  "${runId}",\n]\nhours = "20-7"`,
      /toml:4: hours: expected two hours, as in \[20, 7\], got "20-7"/,
    ],
    ['founders = ["Jane"]', /toml:1: founders: expected a peer id, as murmur id prints it, got \["Jane"\]/],
    ['privacy = "epsilon=0"', /toml:1: privacy: .*epsilon must be above 0 and at most 100/],
    ['ways = ["train", "email"]', /toml:1: ways: .*, got \["train","email"\]/],
  ] as const)
    assert.throws(() => of(text), { name: 'PeerError', code: 'bad-policy', message: expected }, text);
});

test('the example is a policy, and approves no run yet', () => {
  const { values } = of(examplePolicy);
  assert.deepEqual([values.runs, values.hours, values.privacy], [[], [20, 7], promise]);
});

test('checkPeer refuses what a line forbids, and names whom to ask', () => {
  const policy = of(`approver = "J. Doe"\nruns = ["${runId}"]\nprivacy = "epsilon=8"`);
  const check = (id: typeof runId, privacy: typeof promise | null) => () =>
    checkPeer(policy, { runId: id, config: { ...trains, privacy } });
  assert.throws(check(other, promise), {
    code: 'forbidden',
    message: `Forbidden by policy: run ${other} is not approved. See my-run/policy.toml:2 (runs = ["${runId}"]). To change the policy, ask: J. Doe`,
  });
  assert.throws(
    check(runId, null),
    /would train with no privacy guarantee .*policy\.toml:3 \(privacy = "epsilon=8"/,
  );
  assert.throws(check(runId, { ...promise, epsilon: 9 }), /would train with only epsilon=9/);
  assert.throws(check(runId, { ...promise, unit: 'row' }), /would train with only/);
  check(runId, { ...promise, epsilon: 2 })();
  // Who trains nothing gives nothing of any data away.
  checkPeer(policy, { runId, config: { ...trains, role: 'observer' } });
});

test('checkRun knows founders, operators and licences', () => {
  const graph = writeModel(gpt({ vocabulary: 260, context: 8, width: 8, layers: 1, heads: 1 }));
  const run = parseRunConfig(exampleRun);
  const [founder] = run.founders;
  checkRun(of(`founders = ["${founder}"]\nlicences = ["mit"]`), run, graph);
  assert.throws(
    () => checkRun(of('founders = []'), run, graph),
    new RegExp(`founder ${founder} is not approved.*:1`),
  );
  assert.throws(
    () => checkRun(of('operators = ["Add"]'), run, graph),
    /the run's model uses the operator \w+\. See/,
  );
  const { seed: _, ...initial } = run.initial;
  assert.throws(() => checkRun(of('licences = ["mit"]'), { ...run, initial }, graph), /has no known license/);
});

test('limits may be stricter than the policy, not looser; ways that are not listed are closed', (t) => {
  const policy = of('hours = [20, 7]\nmegabytes_a_day = 8_640');
  checkLimits(policy, { hours: { from: 22, to: 6 }, upBytesPerSecond: 50_000 });
  checkLimits(policy, {});
  for (const change of [{ hours: { from: 19, to: 6 } }, { hours: null }])
    assert.throws(() => checkLimits(policy, change), /policy\.toml:1 \(hours/);
  for (const change of [{ upBytesPerSecond: 100_001 }, { upBytesPerSecond: null }])
    assert.throws(() => checkLimits(policy, change), /would exceed 100 kB\/s.*toml:2/);
  const directory = folderWith(t, 'ways = ["export"]');
  checkWay(directory, 'export');
  assert.throws(() => checkWay(directory, 'backup'), { code: 'forbidden' });
  assert.throws(() => checkWay(folderWith(t, 'way = 1'), 'export'), { code: 'bad-policy' });
  rmSync(join(directory, 'policy.toml'));
  assert.equal(readPolicy(directory), undefined);
  checkWay(directory, 'backup');
});

test('a file that is nearly policy.toml allows nothing, and a backup of one has no effect', (t) => {
  const directory = folderWith(t, '');
  const withFile = (name: string, check: () => void): void => {
    writeFileSync(join(directory, name), 'ways = []');
    check();
    rmSync(join(directory, name));
  };
  const isRefused = (name: string): void =>
    withFile(name, () =>
      assert.throws(
        () => checkWay(directory, 'export'),
        { code: 'bad-policy', message: /only policy\.toml is read/ },
        name,
      ),
    );
  isRefused('policy.toml.txt');
  withFile('policy.docx', () => checkWay(directory, 'export'));
  rmSync(join(directory, 'policy.toml'));
  for (const name of [
    'policy.toml.txt',
    'POLICY.TOML.TXT',
    'policy.txt',
    'policy',
    'policy (1).toml',
    'policy.yaml',
  ])
    isRefused(name);
  withFile('Policy.toml', () => assert.throws(() => checkWay(directory, 'export')));
  for (const name of ['policy.toml.bak', 'policy.toml~', '.policy.toml.swp'])
    withFile(name, () => assert.equal(readPolicy(directory), undefined));
});

test('a running peer keeps to a changed policy, notes the change, and stops where it is forbidden', async (t) => {
  const { run, start } = await createStage(t, { rounds: 100_000 });
  const { peer, until } = await start();
  const path = join(run.store(0), 'policy.toml');
  await until(() => peer.status().round > 0);
  assert.equal(peer.limits().upBytesPerSecond, undefined);
  writeFileSync(path, 'megabytes_a_day = 8_640\n');
  await until(() => peer.limits().upBytesPerSecond === 100_000);
  appendFileSync(path, `runs = ["${other}"]\n`);
  await assert.rejects(peer.finished, { code: 'forbidden', message: /policy\.toml:2 \(runs/ });
  await peer.stop();
  const store = openStore({ directory: run.store(0), readOnly: true });
  t.after(() => store.close());
  const changes = store.sent().filter(({ kind }) => kind === 'policy');
  assert.equal(changes.length, 2);
  assert.deepEqual(changes[1]?.to, []);
  assert.ok(changes[0]?.name?.startsWith(cidOf(new TextEncoder().encode('megabytes_a_day = 8_640\n'))));
});

test('readPolicy reads the same names from every encoding that editors save', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-policy-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const text = 'approver = "Klinikum Süd"\r\n';
  const utf16 = (): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
  const saved = [
    Buffer.from(text),
    Buffer.from(`\ufeff${text}`),
    Buffer.from(text, 'latin1'),
    utf16(),
    utf16().swap16(),
  ];
  for (const bytes of saved) {
    writeFileSync(join(directory, 'policy.toml'), bytes);
    assert.equal(readPolicy(directory)?.values.approver, 'Klinikum Süd');
  }
});
