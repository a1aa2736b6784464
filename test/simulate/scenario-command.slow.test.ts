import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { plans } from '@murmuration/simulator';

const script = join(import.meta.dirname, '../../scripts/simulate.ts');

function run(...args: string[]) {
  const words = ['--conditions=murmuration-source', script, ...args];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    encoding: 'utf8',
    timeout: 180_000,
  });
  return { code: status, stdout, stderr };
}

test('simulate --list names every scenario', () => {
  const { code, stdout } = run('--list');
  assert.equal(code, 0);
  for (const { name, about } of plans) assert.ok(stdout.includes(name) && stdout.includes(about), name);
  for (const line of stdout.split('\n')) assert.ok(line.length <= 100, line);
  assert.equal(run('--list', '--json').stdout.trim().split('\n').length, plans.length);
});

test('simulate NAME draws the peers of a scenario and what came of it', () => {
  const { code, stdout } = run('dead-proposer', '--seed', '1');
  assert.equal(code, 0);
  for (const part of ['3 member', '† fails permanently', '6 of 6 rounds certified', 'every guarantee held'])
    assert.ok(stdout.includes(part), part);
  for (const line of stdout.split('\n')) assert.ok(line.length <= 100, line);
  assert.notEqual(run('dead-proposer', '--seed', '2').stdout, stdout);
});

test('simulate --json prints the outcome', () => {
  const { code, stdout } = run('calm', '--json');
  assert.equal(code, 0);
  const outcome = JSON.parse(stdout) as { problems: string[]; peers: { height: number }[] };
  assert.deepEqual(outcome.problems, []);
  assert.deepEqual(
    outcome.peers.map(({ height }) => height),
    [6, 6, 6, 6],
  );
});

test('simulate takes JSON from the command line and from a file, and fails when something breaks', () => {
  const folder = mkdtempSync(join(tmpdir(), 'murmur-simulate-'));
  try {
    const changes = JSON.stringify({ seed: 'short', rounds: 3, limitMs: 500 });
    const file = join(folder, 'scenario.json');
    writeFileSync(file, changes);
    const inline = run(changes);
    assert.equal(inline.code, 1);
    assert.match(inline.stdout, /BROKEN G3: peer 0 has not ended/);
    assert.equal(run(file).stdout, inline.stdout);
    writeFileSync(file, '[]');
    assert.match(run(file).stderr, /^Cannot read the scenario: the JSON must be an object$/m);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('simulate says what it expected, and runs nothing that it does not understand', () => {
  for (const [source, message] of [
    ['{"loss":"much"}', /^Cannot read the scenario: loss: expected number, got "much"$/m],
    ['{"rounds":1e9}', /scenario: rounds: .*<=10000, got 1000000000$/m],
    ['{"faults":[{"kind":"away","peer":7,"fromMs":1}]}', /faults\.0: expected a peer below 4, got 7$/m],
    ['nowhere', /Pass a name from --list, a JSON file, or inline JSON/],
    ['{"los":1}', /expected keys among .*; got los/],
    ['{"loss":', /Pass a name from --list/],
  ] as const) {
    const { code, stderr } = run(source);
    assert.equal(code, 2, stderr);
    assert.match(stderr, message);
  }
});
